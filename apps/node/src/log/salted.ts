import { randomUUID } from 'node:crypto'

/**
 * Adds a random value to a batch. The audit log publishes the state chain, which covers the batch's text. Without the value, a reader
 * of two seals could confirm a guess at the messages between them.
 */
export const salted = (batch: string): string => `${batch.slice(0, -1)},"r":"${randomUUID()}"}`
