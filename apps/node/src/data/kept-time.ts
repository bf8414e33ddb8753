/** What the facility's time goes on from when the node restarts: in node.db, because it is about this machine. */
import { readFileSync } from 'node:fs'
import * as z from 'zod'
import { type KeptTime, longestOffMs } from '../log/facility-time.ts'
import type { NodeValues } from './node-values.ts'

/** Row of node_setting. */
const key = 'time'
const keptSchema = z.object({ boot: z.string(), at: z.number(), certain: z.number(), upMs: z.number() })

/** Linux's id of this start of the machine; empty where it cannot be read. */
export function bootId(): string {
  try {
    return readFileSync('/proc/sys/kernel/random/boot_id', 'utf8').trim()
  } catch {
    return ''
  }
}

export const keptTime = (values: NodeValues): KeptTime | null =>
  keptSchema.safeParse(values.read(key)?.value).data ?? null

/** The clock's time, unless it is before what the node has seen, or many months after it; for certificates. */
export function timeAtStart(kept: KeptTime | null, clockMs: number): number {
  return kept !== null && (clockMs < kept.at || clockMs > kept.at + longestOffMs) ? kept.at : clockMs
}

export const keepTime = (values: NodeValues, time: KeptTime): void => values.note(key, time)
