-- AlterTable
ALTER TABLE "person" ADD COLUMN "heldSince" BIGINT;
