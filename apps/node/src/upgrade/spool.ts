/**
 * Converts the alarm spool's journal of 0.4.0 while it is loaded. The conversion happens in memory, so the alarms are posted even if
 * the disk is too full to rewrite the file.
 */
import { priorities } from '@holdfast/api/contract/names'
import * as z from 'zod'
import type { Directory } from '../state/directory.ts'
import { extendedKey } from './alarm-keys.ts'

/** A null value deletes the row. */
type Change = [table: string, key: string, value: unknown]

/** `alert` had the alerts about dropped input, which are now incidents. The other 2 served to recognise repeats. */
const retiredTables = new Set(['alert', 'timer', 'posted'])

const alertSchema = z.object({
  level: z.enum(['alert', 'warning']),
  message: z.string(),
  count: z.number(),
  at: z.number(),
  keepMs: z.number(),
})
type Incident = Omit<z.infer<typeof alertSchema>, 'at'> & { since: number; latestAt: number }

const alarmSchema = z.looseObject({
  programId: z.string(),
  kind: z.string(),
  key: z.string(),
  text: z.string(),
  priority: z.enum(priorities),
})

export interface SpoolUpgradeOptions {
  directory: Pick<Directory, 'sources'>
  incidents: { adopt(incidents: readonly [code: string, Incident][]): void }
}

/** @returns the same list if it has today's format */
export function upgradeSpool(changes: Change[], { directory, incidents }: SpoolUpgradeOptions): Change[] {
  const alerts = new Map(changes.filter(([table]) => table === 'alert').map(([, code, row]) => [code, row]))
  const adopted = [...alerts].flatMap(([code, row]): [string, Incident][] => {
    const { data } = alertSchema.safeParse(row)
    if (data === undefined) return []
    const { at, ...rest } = data
    return [[code, { ...rest, since: at, latestAt: at }]]
  })
  if (adopted.length > 0) incidents.adopt(adopted)
  const upgraded = changes
    .filter(([table]) => !retiredTables.has(table))
    .map((change): Change => {
      const [table, id, row] = change
      return table === 'alarm' && isOutdated(row) ? [table, id, upgradeAlarm(row, directory)] : change
    })
  return changes.every((change, index) => change === upgraded[index]) ? changes : upgraded
}

const isOutdated = (row: unknown): boolean =>
  typeof row === 'object' && row !== null && (!('terms' in row) || ('run' in row && row.run === 'periodic'))

/** A record without terms gets them from its source's alarm rule, as 0.4.0 would have done when it posted the alarm. */
function upgradeAlarm(row: unknown, { sources }: SpoolUpgradeOptions['directory']): unknown {
  const { data } = alarmSchema.safeParse(row)
  // The journal counts it as damaged.
  if (data === undefined) return row
  // A periodic report followed other input, so it must not be dropped as a repeat.
  const alarm = { ...data, run: data.run === 'periodic' ? 'begins' : data.run }
  if (data.terms !== undefined) return alarm
  const { programId, kind, key, text, priority } = data
  const rule = sources.get(programId).alarmRule
  const isFault = kind === 'fault' || kind === 'condition'
  const rings = rule && isFault && priorities.indexOf(priority) >= priorities.indexOf(rule.minPriority)
  const former = { key, alarmKey: kind === 'fault' ? extendedKey(key, text) : key }
  const terms = {
    ...(rings && { ack: rule.ack }),
    ...(kind !== 'attachments' && { alarmKey: former.alarmKey, former }),
    fault: kind === 'fault' ? { event: true } : {},
    isAlarmSource: rule !== null,
  }
  return { ...alarm, terms, priority: rings ? 'urgent' : priority }
}
