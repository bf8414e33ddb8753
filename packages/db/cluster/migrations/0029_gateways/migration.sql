-- AlterTable
ALTER TABLE "edge" ADD COLUMN "isGateway" BOOLEAN NOT NULL DEFAULT false;
