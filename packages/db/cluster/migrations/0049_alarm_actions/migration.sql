-- AlterTable
ALTER TABLE "alarm" ADD COLUMN "escalatedEarly" TEXT;
ALTER TABLE "alarm" ADD COLUMN "handedBack" TEXT;
ALTER TABLE "alarm" ADD COLUMN "seenSafe" TEXT;
