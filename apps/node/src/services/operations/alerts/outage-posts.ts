/**
 * Both sides of a failed link ring for `site-disconnected`, and cannot agree on its start time. They therefore number the outages
 * from the channel's history, so that the unique index on sender and client ID stores 1 alarm per outage.
 */
import { hash } from 'node:crypto'
import type { AlertRule } from '@holdfast/api/contract/alerts'
import type Database from 'better-sqlite3'
import { clientIdOf, type Notification, ruleKey } from './notification.ts'

const digits = 9
const clearSuffix = '-clear'

export interface OutagePosts {
  /** The client ID of the next alarm. Null: the numbers are used up, which only a forged ID can cause. */
  alarmId: string | null
  /** The client ID of the last alarm's all-clear; null if none is owed. */
  allClearId: string | null
  /** Whether the last post came from an edge node. */
  isFromSite: boolean
}

export function outagePosts(
  db: Database.Database,
  senderNo: number,
  rule: AlertRule,
  node: string,
): OutagePosts {
  const prefix = `outage-${hash('sha256', `${ruleKey(rule)} ${node}`).slice(0, 24)}-`
  const last = db
    .prepare<[number, string, string, string], { clientId: string; edge: number | null }>(
      'SELECT clientId, edge FROM message WHERE sender = ? AND clientId BETWEEN ? AND ? AND clientId GLOB ? ORDER BY clientId DESC LIMIT 1',
    )
    .get(senderNo, `${prefix}0`, `${prefix}:`, `${prefix}${'[0-9]'.repeat(digits)}*`)
  const idOf = (no: number) => prefix + String(no).padStart(digits, '0')
  const lastNo = Number(last?.clientId.slice(prefix.length, prefix.length + digits) ?? 0)
  return {
    alarmId: lastNo + 1 < 10 ** digits ? idOf(lastNo + 1) : null,
    allClearId: last?.clientId === idOf(lastNo) ? idOf(lastNo) + clearSuffix : null,
    isFromSite: last?.edge != null,
  }
}

/** The client ID under which the core posts a notification. */
export function coreClientId(
  db: Database.Database,
  senderNo: number,
  rule: AlertRule,
  notification: Notification,
): string {
  const { outage } = notification
  if (outage === undefined || outage.kind === 'missed') return clientIdOf(notification)
  const { alarmId, allClearId } = outagePosts(db, senderNo, rule, outage.alert.node)
  return (outage.kind === 'open' ? alarmId : allClearId) ?? clientIdOf(notification)
}
