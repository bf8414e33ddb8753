-- AlterTable
ALTER TABLE "set_aside" ADD COLUMN "format" TEXT;
