-- AlterTable
ALTER TABLE "session" ADD COLUMN "origin" TEXT;
