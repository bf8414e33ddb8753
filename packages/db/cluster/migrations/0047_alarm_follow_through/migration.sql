-- AlterTable
ALTER TABLE "alarm" ADD COLUMN "firstTakenAt" BIGINT;
ALTER TABLE "alarm" ADD COLUMN "wasSilenced" BOOLEAN;

-- CreateIndex
CREATE INDEX "alarm_channelNo_clearedAt_closedAt_idx" ON "alarm"("channelNo", "clearedAt", "closedAt");

-- CreateIndex
CREATE INDEX "alarm_channelNo_at_seq_idx" ON "alarm"("channelNo", "at", "seq");
