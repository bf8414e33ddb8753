-- CreateTable
CREATE TABLE "reference" (
    "key" INTEGER NOT NULL,
    "subject" TEXT NOT NULL,

    PRIMARY KEY ("key", "subject")
);

-- CreateIndex
CREATE INDEX "reference_subject_idx" ON "reference"("subject");
