-- CreateTable
CREATE TABLE "wording" (
    "sourceId" TEXT NOT NULL,
    "id" TEXT NOT NULL,
    "rule" TEXT NOT NULL,
    "text" TEXT NOT NULL DEFAULT '',
    "confirmedBy" TEXT NOT NULL DEFAULT '',
    "confirmedAt" BIGINT NOT NULL DEFAULT 0,

    PRIMARY KEY ("sourceId", "id")
);
