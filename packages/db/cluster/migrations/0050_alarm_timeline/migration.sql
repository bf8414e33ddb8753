-- CreateTable
CREATE TABLE "alarm_event" (
    "alarmId" TEXT NOT NULL,
    "event" TEXT NOT NULL,
    "detail" TEXT NOT NULL,
    "lastAt" BIGINT NOT NULL,
    "spans" TEXT NOT NULL,

    PRIMARY KEY ("alarmId", "event", "detail")
);

-- A partial index, which the Prisma schema cannot express: the report looks up the few alarms that waited in a spool.
CREATE INDEX "alarm_event_spooled" ON "alarm_event"("lastAt") WHERE "event" = 'spooled';
