-- CreateTable
CREATE TABLE "edge_person" (
    "edgeId" TEXT NOT NULL,
    "personId" TEXT NOT NULL,

    PRIMARY KEY ("edgeId", "personId")
);
