-- AlterTable
ALTER TABLE "alarm" ADD COLUMN "earlier" TEXT;
ALTER TABLE "alarm" ADD COLUMN "fault" TEXT;
ALTER TABLE "alarm" ADD COLUMN "state" TEXT;

-- CreateIndex
CREATE INDEX "alarm_state_channelNo_idx" ON "alarm"("state", "channelNo");
