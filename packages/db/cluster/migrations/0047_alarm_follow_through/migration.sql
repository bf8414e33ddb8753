-- AlterTable
ALTER TABLE "alarm" ADD COLUMN "firstTakenAt" BIGINT;

-- CreateIndex
CREATE INDEX "alarm_channelNo_clearedAt_closedAt_idx" ON "alarm"("channelNo", "clearedAt", "closedAt");
