/** SQL condition for a row of `message` that is not a thread-only reply. */
export const inChannelSql = `(data IS NULL OR instr(data, '"threadOnly":true') = 0)`

/** SQL for the `data` that survives a deletion, so that the placeholder of a thread-only reply stays in its thread. */
export const keptDataSql = `iif(${inChannelSql}, NULL, '{"threadOnly":true}')`
