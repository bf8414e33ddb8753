-- RedefineTables
PRAGMA defer_foreign_keys=ON;
PRAGMA foreign_keys=OFF;
CREATE TABLE "new_alarm" (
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
    "closedAt" BIGINT,
    "isRollCall" BOOLEAN NOT NULL DEFAULT false,
    "revision" TEXT,
    "revisionSeq" INTEGER,
    "textSeq" INTEGER,
    "digest" TEXT,
    "reportedAt" BIGINT,
    "clearedAt" BIGINT,
    "timer" TEXT,
    "help" TEXT,
    "isEscalationTaken" BOOLEAN NOT NULL DEFAULT false,
    "copiedRevision" TEXT,
    "escalatedHelp" TEXT
);
INSERT INTO "new_alarm" ("ackFrom", "alarmKey", "at", "channelNo", "closeReason", "closedAt", "closedBy", "escalates", "grouped", "id", "isMixed", "priority", "reminderId", "reminders", "senderNo", "seq", "step", "takenAt", "takenBy", "withinMs") SELECT "ackFrom", "alarmKey", "at", "channelNo", "closeReason", "closedAt", "closedBy", "escalates", "grouped", "id", "isMixed", "priority", "reminderId", "reminders", "senderNo", "seq", "step", "takenAt", "takenBy", "withinMs" FROM "alarm";
DROP TABLE "alarm";
ALTER TABLE "new_alarm" RENAME TO "alarm";
CREATE INDEX "alarm_channelNo_seq_idx" ON "alarm"("channelNo", "seq");
CREATE INDEX "alarm_closeReason_channelNo_senderNo_digest_idx" ON "alarm"("closeReason", "channelNo", "senderNo", "digest");
CREATE INDEX "alarm_channelNo_senderNo_alarmKey_seq_idx" ON "alarm"("channelNo", "senderNo", "alarmKey", "seq");
CREATE INDEX "alarm_channelNo_senderNo_clearedAt_alarmKey_idx" ON "alarm"("channelNo", "senderNo", "clearedAt", "alarmKey");
CREATE INDEX "alarm_escalates_closeReason_idx" ON "alarm"("escalates", "closeReason");
PRAGMA foreign_keys=ON;
PRAGMA defer_foreign_keys=OFF;
