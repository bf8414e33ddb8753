import { t } from '@lingui/core/macro'
import type { ActionWords } from './action-words.ts'

/** Duty roles, maintenance and follow-through. */
export const dutyActions: Record<string, ActionWords> = {
  'duty.created': { title: t`Duty role created`, meaning: t`The members of the channel can hold it.` },
  'duty.changed': { title: t`Duty role changed`, meaning: t`Its name, time zone or plan was changed.` },
  'duty.removed': { title: t`Duty role removed`, meaning: t`Its plan and overrides were removed too.` },
  'duty.override-added': {
    title: t`Duty override added`,
    meaning: t`The people in the details replace the planned holders for a limited time.`,
  },
  'duty.override-removed': {
    title: t`Duty override removed`,
    meaning: t`Older overrides or the plan apply again.`,
  },
  'duty.taken': {
    title: t`Duty role taken`,
    meaning: t`A member went on duty. If the details say “superseded”, a later take applied instead.`,
  },
  'duty.released': { title: t`Duty role released`, meaning: t`Older overrides or the plan apply again.` },
  'alarm.silenced': {
    title: t`Maintenance or shelving started`,
    meaning: t`The source or alarm key in the details notifies nobody for a limited time.`,
  },
  'alarm.silence-ended': {
    title: t`Maintenance or shelving ended`,
    meaning: t`Alarms that are still active ring again.`,
  },
  'alarm.reopened': {
    title: t`Alarm reopened`,
    meaning: t`The alarm was taken but not cleared, so it rang again.`,
  },
  'alarm.handed-back': {
    title: t`Alarm handed back`,
    meaning: t`A taken alarm rang again for the other recipients.`,
  },
  'alarm.escalation-requested': {
    title: t`Alarm escalated early`,
    meaning: t`The step in the details became due at once.`,
  },
  'alarm.seen-safe': {
    title: t`Person seen safe`,
    meaning: t`The leader of a roll call answered for the person in the details.`,
  },
  'alarm.seen-safe-undone': {
    title: t`“Seen safe” undone`,
    meaning: t`The person in the details is missing or needs help again.`,
  },
  'channel.alarm-rules-changed': {
    title: t`Alarm settings changed`,
    meaning: t`The details show the duty roles that ring first, the escalation repeats and the time to clear an alarm.`,
  },
}
