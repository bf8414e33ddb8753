-- CreateTable
CREATE TABLE "settled_message" (
    "personId" TEXT NOT NULL,
    "clientId" TEXT NOT NULL,

    PRIMARY KEY ("personId", "clientId")
);

-- CreateIndex
CREATE INDEX "set_aside_personId_node_idx" ON "set_aside"("personId", "node");
