-- AlterTable
ALTER TABLE "person" ADD COLUMN "pushCa" TEXT;
