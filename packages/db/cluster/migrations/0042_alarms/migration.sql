-- CreateTable
CREATE TABLE "alarm" (
    "id" TEXT NOT NULL PRIMARY KEY,
    "channelNo" INTEGER NOT NULL,
    "seq" INTEGER NOT NULL,
    "senderNo" INTEGER NOT NULL,
    "alarmKey" TEXT,
    "priority" INTEGER NOT NULL,
    "at" BIGINT NOT NULL,
    "withinMs" INTEGER NOT NULL,
    "ackFrom" TEXT NOT NULL,
    "escalates" TEXT,
    "step" INTEGER NOT NULL,
    "grouped" INTEGER NOT NULL,
    "isMixed" BOOLEAN NOT NULL,
    "reminders" INTEGER NOT NULL,
    "reminderId" TEXT,
    "takenBy" INTEGER,
    "takenAt" BIGINT,
    "closeReason" TEXT,
    "closedBy" INTEGER,
    "closedAt" BIGINT
);

-- CreateTable
CREATE TABLE "alarm_recipients" (
    "id" TEXT NOT NULL PRIMARY KEY,
    "people" TEXT NOT NULL
);

-- CreateTable
CREATE TABLE "acknowledgement" (
    "alarmId" TEXT NOT NULL,
    "personNo" INTEGER NOT NULL,
    "at" BIGINT NOT NULL,
    "site" TEXT,

    PRIMARY KEY ("alarmId", "personNo")
);

-- CreateIndex
CREATE INDEX "alarm_channelNo_seq_idx" ON "alarm"("channelNo", "seq");

-- CreateIndex
CREATE INDEX "alarm_closeReason_channelNo_senderNo_idx" ON "alarm"("closeReason", "channelNo", "senderNo");

-- CreateIndex
CREATE INDEX "alarm_escalates_idx" ON "alarm"("escalates");
