/** The generated token for /metrics. A node stores only its hash, in node.db. */
import { createHash } from 'node:crypto'
import * as z from 'zod'
import type { NodeValues } from '../../../data/node-values.ts'

const key = 'metrics-token'

export const storedTokenSchema = z.object({ hash: z.hex().length(64), createdAt: z.number() })
export type StoredToken = z.infer<typeof storedTokenSchema>

export const hashOfToken = (token: string): string => createHash('sha256').update(token).digest('hex')

export function readMetricsToken(values: Pick<NodeValues, 'read'>): StoredToken | null {
  return storedTokenSchema.safeParse(values.read(key)?.value).data ?? null
}

/** @returns the previous token */
export function replaceMetricsToken(values: NodeValues, token: StoredToken | null): StoredToken | null {
  const previous = readMetricsToken(values)
  if (token === null) values.remove(key)
  else values.write(key, token)
  return previous
}

/** Hashes are compared, so the timing reveals nothing about the token. */
export const isMetricsToken = (values: Pick<NodeValues, 'read'>, token: string): boolean =>
  readMetricsToken(values)?.hash === hashOfToken(token)
