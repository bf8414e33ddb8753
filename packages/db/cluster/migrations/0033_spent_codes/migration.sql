-- AlterTable
ALTER TABLE "factor" ADD COLUMN "spent" TEXT NOT NULL DEFAULT '[]';
