-- CreateTable
CREATE TABLE "duty_period" (
    "roleId" TEXT NOT NULL,
    "startedAt" BIGINT NOT NULL,
    "endedAt" BIGINT NOT NULL,
    "holders" TEXT NOT NULL,
    "head" INTEGER NOT NULL,

    PRIMARY KEY ("roleId", "endedAt")
);
