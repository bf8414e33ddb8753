-- AlterTable
ALTER TABLE "device" ADD COLUMN "extraKeys" TEXT NOT NULL DEFAULT '';
