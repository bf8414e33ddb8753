-- CreateTable
CREATE TABLE "profile" (
    "id" TEXT NOT NULL PRIMARY KEY,
    "picture" TEXT,
    "status" TEXT
);

-- CreateTable
CREATE TABLE "picture" (
    "id" TEXT NOT NULL PRIMARY KEY,
    "digest" TEXT NOT NULL,
    "data" TEXT NOT NULL
);

-- CreateIndex
CREATE INDEX "picture_digest_idx" ON "picture"("digest");
