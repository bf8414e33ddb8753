import type { Authority } from '../../../data/authority.ts'
import type { Part } from '../../../data/part.ts'
import { Job } from '../../../platform/jobs/job.ts'

const everyMs = 5000
/** Only its sender can settle a user's alarm, and that user may have left. */
const userAlarmMs = 7 * 24 * 3_600_000
const namedSenders = 5

type Options = Pick<Authority, 'alerts' | 'clock' | 'db'> & { leads: () => boolean }

/** On the leader, alerts staff to undelivered alarms, and to undelivered messages of programs, which read no banner. */
export function undeliveredAlertPart({ alerts, clock, db, leads }: Options): Part {
  const bySender = db.prepare<[number], { name: string; messages: number; alarms: number }>(
    `SELECT name, count(*) AS messages, count(operation ->> 'ack') AS alarms
     FROM set_aside CROSS JOIN person ON person.id = personId
     WHERE can IS NOT NULL OR (operation ->> 'ack' IS NOT NULL AND at > ?)
     GROUP BY personId ORDER BY alarms DESC, name`,
  )
  const run = () => {
    const senders = leads() ? bySender.all(clock.now() - userAlarmMs) : []
    if (senders.length === 0) return alerts.clear('undelivered')
    const named = senders.slice(0, namedSenders).map(({ name, messages }) => `${name} (${messages})`)
    if (senders.length > namedSenders) named.push(`${senders.length - namedSenders} more`)
    const hasAlarms = senders.some(({ alarms }) => alarms > 0)
    alerts.raise(
      hasAlarms ? 'alert' : 'warning',
      'undelivered',
      `Undelivered messages${hasAlarms ? ', including alarms,' : ''} are waiting from ${named.join(', ')}. Review a program's on Messages or with 'holdfast undelivered --program NAME'. Users review their own.`,
    )
  }
  return { name: 'undelivered', jobs: [new Job({ name: 'undelivered-messages', everyMs, run })] }
}
