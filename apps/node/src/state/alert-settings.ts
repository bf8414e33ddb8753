/** Notification rules, mutes and sent notifications are replicated settings. Edge nodes do not receive them. */
import type { AlertRule, MailRelay } from '@holdfast/api/contract/alerts'
import type { Alert } from '@holdfast/api/contract/overview'
import type { Directory } from './directory.ts'

export interface StoredRelay extends MailRelay {
  /** Encrypted; null without sign-in. */
  sealedPassword: string | null
}

export interface StoredAlertConfig {
  rules: AlertRule[]
  relay: StoredRelay | null
  /** The program that posts to channels; null until the first such rule. */
  senderId: string | null
}

/** An alert for which a rule still owes an all-clear. */
export interface Notified extends Alert {
  node: string
  /** False: the delivery has failed so far. */
  isSent: boolean
}

/** By `alertKey`; null removes the entry. */
export type NotifiedChanges = Record<string, Notified | null>

export const maxNotifiedPerRule = 500

export const alertConfigKey = 'alerts.config'
export const alertMutesKey = 'alerts.mutes'
export const notifiedKey = (ruleId: string): string => `alerts.notified.${ruleId}`

type Settings = Pick<Directory, 'setting'>

export const alertConfigOf = (directory: Settings): StoredAlertConfig =>
  directory.setting<StoredAlertConfig>(alertConfigKey, { rules: [], relay: null, senderId: null })

export const alertConfigVersion = ({ settings }: Pick<Directory, 'settings'>): number =>
  settings.get(alertConfigKey)?.version ?? 0

/** The end of each mute, by `alertKey`. */
export const mutesOf = (directory: Settings): Record<string, number> => directory.setting(alertMutesKey, {})

export const notifiedOf = (directory: Settings, ruleId: string): Record<string, Notified> =>
  directory.setting(notifiedKey(ruleId), {})

export const withChanges = (
  notified: Record<string, Notified>,
  changes: NotifiedChanges,
): Record<string, Notified> =>
  Object.fromEntries(
    Object.entries({ ...notified, ...changes }).filter(
      (entry): entry is [string, Notified] => entry[1] !== null,
    ),
  )
