-- CreateTable
CREATE TABLE "device_connection" (
    "deviceId" TEXT NOT NULL,
    "startedAt" BIGINT NOT NULL,
    "endedAt" BIGINT,
    "address" TEXT NOT NULL,
    "node" TEXT NOT NULL,
    "site" TEXT NOT NULL,
    "client" TEXT NOT NULL,

    PRIMARY KEY ("deviceId", "startedAt")
);

-- CreateTable
CREATE TABLE "offline_alert" (
    "deviceId" TEXT NOT NULL PRIMARY KEY,
    "minutes" INTEGER NOT NULL
);

-- CreateTable
CREATE TABLE "last_site" (
    "personId" TEXT NOT NULL PRIMARY KEY,
    "site" TEXT NOT NULL
);

-- CreateIndex
CREATE INDEX "device_connection_endedAt_idx" ON "device_connection"("endedAt");
