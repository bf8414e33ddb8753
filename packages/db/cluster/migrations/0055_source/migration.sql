-- CreateTable
CREATE TABLE "source" (
    "id" TEXT NOT NULL PRIMARY KEY,
    "version" INTEGER NOT NULL DEFAULT 0,
    "rules" TEXT NOT NULL DEFAULT '[]',
    "presets" TEXT NOT NULL DEFAULT '[]',
    "keysSpanTopics" BOOLEAN NOT NULL DEFAULT true,
    "isLog" BOOLEAN,
    "encoding" TEXT,
    "examples" TEXT,
    "alarmRule" TEXT,
    "heartbeatEveryMs" BIGINT,
    "heartbeatSetAt" BIGINT,
    "hasRung" BOOLEAN NOT NULL DEFAULT false,
    "channels" TEXT,
    "snmpUser" TEXT,
    "routes" TEXT
);
