-- CreateTable
CREATE TABLE "preference" (
    "personId" TEXT NOT NULL,
    "channelId" TEXT NOT NULL,
    "value" TEXT NOT NULL,

    PRIMARY KEY ("personId", "channelId")
);
