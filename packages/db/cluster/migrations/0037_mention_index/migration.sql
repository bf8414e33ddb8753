-- Partial indexes, which the Prisma schema cannot express: plain messages do not pay for them.
DROP INDEX IF EXISTS "message_annotation";
CREATE INDEX "message_annotation" ON "message"("target") WHERE "data" IS NOT NULL AND "kind" <> 0;
CREATE INDEX "message_mention" ON "message"("key") WHERE instr("data", '"mentions":') > 0;
