/**
 * Up to 0.5.0, a source was stored as settings, under 6 key prefixes. This file converts them into its row of the table `source`,
 * both in a data folder and in the records that an edge node receives from a core of 0.5.0. It converts back for an edge node of 0.5.0.
 */
import type { SourceRule, SourceSettings } from '@holdfast/api/contract/source-rules'
import { prepared, type Row } from '@holdfast/db'
import type Database from 'better-sqlite3'
import { supports } from '../state/feature-gates.ts'
import { readSetting } from '../state/settings/settings.ts'
import { defaultSource, type SourceRecord, writeSource } from '../state/source-table.ts'

type Stored = Row<'setting', 'version' | 'updatedAt'>
type Conversion = {
  /** @param value null: the setting is removed */
  read(value: never, stored: Stored): Partial<SourceRecord>
  write(source: SourceRecord): unknown
}

const conversions: Record<string, Conversion> = {
  'alarms.source.': {
    read(value: SourceSettings | null, { version }) {
      const { rules, presets, keysSpanTopics } = value ?? defaultSource
      return { rules, presets, keysSpanTopics, version }
    },
    write: ({ rules, presets, keysSpanTopics }) => ({ rules: formerRules(rules), presets, keysSpanTopics }),
  },
  'alarms.rule.': { read: (alarmRule) => ({ alarmRule }), write: ({ alarmRule }) => alarmRule },
  'heartbeat.': {
    read: (value: { everyMs: number; setAt: number } | null, { updatedAt }) => ({
      heartbeatEveryMs: value?.everyMs ?? null,
      heartbeatSetAt: value?.setAt ?? updatedAt,
    }),
    write: ({ heartbeatEveryMs: everyMs, heartbeatSetAt: setAt }) =>
      everyMs === null ? null : { everyMs, setAt },
  },
  'program.channels.': { read: (channels) => ({ channels }), write: ({ channels }) => channels },
  'program.routes.': {
    read: (routes) => ({ routes }),
    write: ({ routes }) => (routes.length > 0 ? routes : null),
  },
  'snmp.user.': { read: (snmpUser) => ({ snmpUser }), write: ({ snmpUser }) => snmpUser },
}

const devicesAsLogsSql = `INSERT INTO source (id, isLog) SELECT id, 1 FROM person WHERE instr(' ' || can || ' ', ' device ') > 0`

const moveChangesSql = `INSERT INTO change (kind, id, "index") SELECT 'source', substr(id, ?), "index" FROM change WHERE kind = 'setting' AND id GLOB ?
  ON CONFLICT (kind, id) DO UPDATE SET "index" = max("index", excluded."index")`

/** The upgrade step. */
export function moveSourceSettings(db: Database.Database): void {
  // Every device that this release creates has a row, so the others were created when syslog below warning was always ignored.
  if (readSetting(db, 'followed') === null) db.exec(`${devicesAsLogsSql} ON CONFLICT DO NOTHING`)
  else markReplicatedLogs(db)
  const take = db.prepare<[string], Row<'setting'>>('DELETE FROM setting WHERE key GLOB ? RETURNING *')
  for (const prefix of Object.keys(conversions)) {
    const rows = take.all(`${prefix}*`).sort((a, b) => (a.key < b.key ? -1 : 1))
    for (const { key, value, ...stored } of rows) storeFormerSetting(db, key, value, stored)
    // An edge node that has been offline must still learn of the change.
    db.prepare(moveChangesSql).run(prefix.length + 1, `${prefix}*`)
    db.prepare("DELETE FROM change WHERE kind = 'setting' AND id GLOB ?").run(`${prefix}*`)
  }
}

/**
 * At an edge node: every device of a core of 0.5.0 is a log.
 * @returns the IDs of the changed sources
 */
export function markReplicatedLogs(db: Database.Database): string[] {
  if (supports(readSetting(db, 'followed') ?? '', 'sourceWordings')) return []
  const sql = `${devicesAsLogsSql} ON CONFLICT (id) DO UPDATE SET isLog = 1 WHERE isLog IS NULL RETURNING id`
  return (prepared(db, sql).all() as { id: string }[]).map(({ id }) => id)
}

/**
 * Stores a setting in its source's row.
 * @param json the text `null` for a removed setting
 * @returns the source's ID; null: this is not a former setting of a source
 */
export function storeFormerSetting(
  db: Database.Database,
  key: string,
  json: string,
  stored: Stored = { version: 0, updatedAt: 0 },
): string | null {
  const [prefix, conversion] = Object.entries(conversions).find(([each]) => key.startsWith(each)) ?? []
  if (prefix === undefined || conversion === undefined) return null
  const id = key.slice(prefix.length)
  writeSource(db, id, conversion.read(JSON.parse(json) as never, stored))
  return id
}

/** A source as the settings of an edge node of 0.5.0. A null value removes the setting. */
export const formerSettings = (id: string, source: SourceRecord | null): [key: string, value: unknown][] =>
  Object.entries(conversions).map(([prefix, { write }]) => [prefix + id, source && write(source)])

/**
 * 0.5.0 ignores `maxSeverity`, and would match more input, so it does not get such a rule. If that rule rings, the later rules that quiet
 * are left out too, because they would now get its input. Without the other options, an alarm rings at once, for everybody.
 */
function formerRules(rules: readonly SourceRule[]): SourceRule[] {
  const firstLost = rules.findIndex((rule) => rule.when.maxSeverity !== undefined && rule.do === 'ring')
  return rules
    .filter(
      (rule, index) =>
        rule.when.maxSeverity === undefined && (rule.do === 'ring' || firstLost < 0 || index < firstLost),
    )
    .map(({ channel: _channel, delayMs: _delayMs, ...rule }) => {
      if (rule.ack === undefined) return rule
      const { eachRole: _eachRole, onShift: _onShift, ...ack } = rule.ack
      return { ...rule, ack }
    })
}

/** Encrypted passwords are bound to this text, which was the key of their setting. Only a node that can decrypt them could change it. */
export const snmpSealLabel = (id: string): string => `snmp.user.${id}`
