import { expect, test } from 'vitest'
import { testValues } from '../../../../data/node-values-fixture.ts'
import { Alerts } from '../../../../platform/alerts.ts'
import { type DeferredMail, withChanges } from '../../../../state/alert-settings.ts'
import type { Duty } from '../notifier.ts'
import { RecipientQueue, recipientLimits } from './recipient-queue.ts'

const to = ['ann@site', 'bo@site', 'cy@site']
const mail = (id: string) => ({ id, to, subject: id, text: id })

function relay() {
  let nowMs = 0
  const clock = { now: () => nowMs, monotonic: () => nowMs }
  const [values, alerts] = [testValues(clock), new Alerts(clock)]
  const codes = new Map<string, number>()
  const attempts: string[] = []
  const delivered: string[] = []
  const log = { mails: {} as Record<string, DeferredMail>, hasQuorum: true }
  const start = (node = { values, alerts }) =>
    new RecipientQueue({
      ruleId: 'ar_1',
      ...node,
      recorded: () => log.mails,
      record: async (changes) => {
        if (!log.hasQuorum) throw new Error('no quorum')
        log.mails = withChanges(log.mails, changes)
      },
      clock,
      submit: async ({ id }, recipients) =>
        recipients.flatMap((recipient) => {
          const code = codes.get(recipient)
          attempts.push(`${id} ${recipient}`)
          if (code === undefined) delivered.push(`${id} ${recipient}`)
          return code === undefined ? [] : [{ recipient, reply: String(code), isPermanent: code >= 500 }]
        }),
    })
  const run = async (
    queue: RecipientQueue,
    steps: number,
    { stepMs = 1000, current = to, duty = 'all' as Duty } = {},
  ) => {
    for (let step = 0; step < steps; step++) {
      nowMs += stepMs
      await queue.step({ name: 'Ops', to: current }, duty)
    }
  }
  const startOther = () => start({ values: testValues(clock), alerts: new Alerts(clock) })
  return {
    log,
    startOther,
    codes,
    attempts,
    delivered,
    start,
    run,
    alerts: () => alerts.list().map(({ message }) => message),
  }
}

test('a deferred recipient is retried alone, in order and after a restart', async () => {
  const { codes, delivered, start, run, alerts } = relay()
  codes.set('bo@site', 451)
  const queue = start()
  await queue.send(mail('alert'))
  await run(queue, 30)
  expect(alerts()).toEqual([])
  await run(queue, 30)
  expect(alerts()).toEqual([expect.stringContaining('deferred bo@site ("451")')])
  codes.clear()
  await queue.send(mail('clear'))
  expect(delivered).toEqual(['alert ann@site', 'alert cy@site', 'clear ann@site', 'clear cy@site'])
  await run(start(), 600)
  expect(delivered.slice(4)).toEqual(['alert bo@site', 'clear bo@site'])
  expect(alerts()).toEqual([])
})

test('a rejected recipient is reported and not retried, until it accepts a mail or leaves the rule', async () => {
  const { codes, attempts, start, run, alerts } = relay()
  codes.set('bo@site', 550).set('cy@site', 550)
  const queue = start()
  await queue.send(mail('first'))
  await run(queue, 600)
  expect(attempts).toHaveLength(3)
  expect(alerts()).toEqual([expect.stringContaining('rejected bo@site ("550"), rejected cy@site')])
  codes.delete('bo@site')
  await queue.send(mail('second'))
  await run(queue, 1, { current: ['ann@site', 'bo@site'] })
  expect(alerts()).toEqual([])
})

test.each([
  [451, false],
  [550, true],
])('a mail that all recipients answer with %i stays with the caller', async (code, isPermanent) => {
  const { codes, attempts, start, run } = relay()
  for (const each of to) codes.set(each, code)
  const queue = start()
  await expect(queue.send(mail('alert'))).rejects.toMatchObject({ isPermanent })
  await run(queue, 60)
  expect(attempts).toHaveLength(3)
})

test('the queue is limited in length and age, and the alert outlasts it', async () => {
  const { codes, delivered, start, run, alerts } = relay()
  const queue = start()
  codes.set('bo@site', 452)
  await queue.send(mail('old'))
  await run(queue, 2, { stepMs: recipientLimits.giveUpMs / 2 })
  expect(alerts()).toHaveLength(1)
  for (let n = 0; n <= recipientLimits.queuedMails; n++) await queue.send(mail(String(n)))
  codes.clear()
  await run(queue, 600)
  const late = delivered.filter((each) => each.endsWith('bo@site'))
  expect([late.length, late[0]]).toEqual([recipientLimits.queuedMails, '1 bo@site'])
})

test.each(['all', 'own'] as const)(
  'a member with the duty "%s" takes over, and the former leader repeats nothing',
  async (duty) => {
    const { log, codes, delivered, start, startOther, run, alerts } = relay()
    const [leader, other] = [start(), startOther()]
    codes.set('bo@site', 451)
    await leader.send(mail('alert'))
    await leader.send(mail('clear'))
    await run(leader, 60)
    expect(alerts()).toHaveLength(1)
    codes.clear()
    await run(other, 600, { duty: 'none' })
    await run(other, 10, { duty: 'own' })
    expect(delivered).toHaveLength(4)
    log.hasQuorum = duty === 'all'
    await run(other, 600, { duty })
    log.hasQuorum = true
    await run(other, 10, { duty: 'none' })
    await run(start(), 600)
    expect(delivered.slice(4)).toEqual(['alert bo@site', 'clear bo@site'])
    expect([log.mails, alerts()]).toEqual([{}, []])
  },
)

test('without a quorum, the sender keeps the mail across a restart', async () => {
  const { log, codes, delivered, start, run } = relay()
  log.hasQuorum = false
  codes.set('bo@site', 451)
  const queue = start()
  await queue.send(mail('alert'))
  // A failure keeps the notifier from recording the mail as sent.
  expect(await queue.record().catch(() => 'failed')).toBe('failed')
  expect(log.mails).toEqual({})
  codes.clear()
  await run(start(), 600, { duty: 'none' })
  expect(delivered.slice(2)).toEqual(['alert bo@site'])
})
