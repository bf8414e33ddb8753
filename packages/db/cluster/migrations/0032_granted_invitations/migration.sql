-- AlterTable
ALTER TABLE "edge" ADD COLUMN "grantId" TEXT;

-- AlterTable
ALTER TABLE "invitation" ADD COLUMN "grantId" TEXT;
