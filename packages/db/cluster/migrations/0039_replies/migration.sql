-- A partial index, which the Prisma schema cannot express: only replies pay for it.
CREATE INDEX "message_reply" ON "message"("target") WHERE "kind" = 0 AND "target" IS NOT NULL;
