import { joinTexts, msg, personValue } from '@holdfast/api/contract/node-text'
import type { Authority } from '../../../data/authority.ts'
import type { Part } from '../../../data/part.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { shortList } from '../../../platform/texts.ts'

const everyMs = 5000
/** Only its sender can settle a user's alarm, and that user may have left. */
const userAlarmMs = 7 * 24 * 3_600_000
const namedSenders = 5

type Options = Pick<Authority, 'alerts' | 'clock' | 'db'> & { leads: () => boolean }

/** On the leader, alerts staff to undelivered alarms, and to undelivered messages of programs, which read no banner. */
export function undeliveredAlertPart({ alerts, clock, db, leads }: Options): Part {
  const bySender = db.prepare<[number], { id: string; name: string; messages: number; alarms: number }>(
    `SELECT person.id, name, count(*) AS messages, count(operation ->> 'ack') AS alarms
     FROM set_aside CROSS JOIN person ON person.id = personId
     WHERE can IS NOT NULL OR (operation ->> 'ack' IS NOT NULL AND at > ?)
     GROUP BY personId ORDER BY alarms DESC, name`,
  )
  const run = () => {
    const senders = leads() ? bySender.all(clock.now() - userAlarmMs) : []
    if (senders.length === 0) return alerts.clear('undelivered')
    const named = shortList(
      senders.map(({ id, name, messages }) =>
        joinTexts([personValue({ id, displayName: name }), `(${messages})`]),
      ),
      namedSenders,
    )
    const hasAlarms = senders.some(({ alarms }) => alarms > 0)
    alerts.raise(
      hasAlarms ? 'alert' : 'warning',
      'undelivered',
      joinTexts([
        hasAlarms
          ? msg`Undelivered messages, including alarms, are waiting from ${named}.`
          : msg`Undelivered messages are waiting from ${named}.`,
        msg`Review a program's on Messages or with 'holdfast undelivered --program NAME'. Users review their own.`,
      ]),
    )
  }
  return { name: 'undelivered', jobs: [new Job({ name: 'undelivered-messages', everyMs, run })] }
}
