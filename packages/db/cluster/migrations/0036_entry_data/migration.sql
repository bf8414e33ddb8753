-- AlterTable
ALTER TABLE "message" ADD COLUMN "data" TEXT;

-- A partial index, which the Prisma schema cannot express: ordinary messages do not pay for it.
CREATE INDEX "message_annotation" ON "message"("target") WHERE "data" IS NOT NULL;
