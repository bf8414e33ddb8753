-- AlterTable
ALTER TABLE "set_aside" ADD COLUMN "operation" TEXT;
