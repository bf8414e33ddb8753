-- CreateTable
CREATE TABLE "identity" (
    "personId" TEXT NOT NULL,
    "provider" TEXT NOT NULL,
    "subject" TEXT,
    "name" TEXT NOT NULL,
    "grantedRole" TEXT,
    "suspendedBySync" BOOLEAN NOT NULL DEFAULT false,
    "linkedAt" BIGINT NOT NULL,
    "signedInAt" BIGINT,
    "cachedHash" TEXT,

    PRIMARY KEY ("personId", "provider")
);

-- CreateIndex
CREATE UNIQUE INDEX "identity_provider_subject_key" ON "identity"("provider", "subject");
