/** Sequences of alarms that are easy to hide, cut or lose. */
import type { Random } from './random.ts'
import { graceMs, type RunContext } from './run-context.ts'
import type { Behaviour, Text } from './script.ts'
import type { Senders } from './senders.ts'
import { site } from './setups.ts'
import type { Staff } from './staff.ts'

interface Stage {
  run: RunContext
  random: Random
  send: Senders
  staff: Staff
  /** Unique; for use as an alarm key, host name or group. */
  key: string
  /** A channel that escalates. */
  channel: 'plant' | 'field'
  text(behaviour?: Behaviour): Text
  /** A text that only a supervisor acknowledges. */
  ignored(): Text
}

interface Scenario {
  /** The number of texts that need an acknowledgement. */
  alarms: number
  /** Its relative frequency. */
  weight: number
  play(stage: Stage): Promise<unknown>
}

const stormSize = 30
const flaps = 8
/** Longer than the longest outage. */
const patienceMs = 180_000

const displaysOf = ({ ledger }: RunContext, { marker }: Text) =>
  ledger.all('shown').flatMap(({ id, text }) => (text.includes(marker) ? id : []))

const untilShown = (run: RunContext, fault: Text) =>
  run.waitFor(() => displaysOf(run, fault).length > 0, patienceMs)

const untilPressed = (run: RunContext, fault: Text) =>
  run.waitFor(() => {
    const displays = displaysOf(run, fault)
    return run.ledger.all('pressed').some(({ shown }) => displays.includes(shown))
  }, patienceMs)

const scenarios: Record<string, Scenario> = {
  webhook: { alarms: 1, weight: 5, play: ({ send, text, channel }) => send.webhook({ ...text(), channel }) },
  person: { alarms: 1, weight: 5, play: ({ send, text, channel }) => send.person({ ...text(), channel }) },
  'screen only': {
    alarms: 1,
    weight: 10,
    play: ({ send, text }) => send.person({ ...text(), channel: 'control' }),
  },
  unanswered: {
    alarms: 1,
    weight: 4,
    play: ({ send, ignored, channel }) => send.person({ ...ignored(), channel }),
  },
  '2 faults of a device': {
    alarms: 2,
    weight: 5,
    async play({ run, random, send, key, text, ignored }) {
      await send.syslog(key, 4, random.pick([text, ignored])())
      await run.sleep(random.between(0, 2000))
      await send.syslog(key, 0, random.pick([text, ignored])())
    },
  },
  'second call': {
    alarms: 2,
    weight: 2,
    async play({ run, send, key, text }) {
      const fault = text()
      await send.syslog(key, 2, fault)
      await untilPressed(run, fault)
      await run.sleep(5000)
      await send.syslog(key, 2, fault)
    },
  },
  'Alertmanager group': {
    alarms: 2,
    weight: 3,
    async play({ run, random, send, key, text, ignored }) {
      const first = ignored()
      const resolve = await send.alertmanager(key, 'A', first)
      // Alertmanager never sends an alert that resolves before its first delivery.
      await untilShown(run, first)
      await send.alertmanager(key, 'B', random.pick([text, ignored])())
      await run.sleep(random.between(3000, 8000))
      await resolve()
    },
  },
  'key that tightens': {
    alarms: 2,
    weight: 3,
    async play({ run, random, send, key, channel, text, ignored }) {
      await send.webhook({
        ...random.pick([text, ignored])(),
        channel,
        key,
        priority: 'normal',
        withinMs: 3_600_000,
      })
      await run.sleep(random.between(500, 4000))
      await send.webhook({ ...ignored(), channel, key, withinMs: 10_000 })
    },
  },
  'unchanged repeat': {
    alarms: 1,
    weight: 2,
    async play({ run, random, send, key, channel, text }) {
      const alarm = { ...text(), channel, key }
      await send.webhook(alarm)
      await run.sleep(random.between(500, 10_000))
      await send.webhook(alarm)
    },
  },
  edit: {
    alarms: 2,
    weight: 4,
    async play({ run, random, send, channel, text, ignored }) {
      const edit = await send.person({ ...text(), channel })
      await run.sleep(random.between(500, 5000))
      await edit(random.pick([text, ignored])())
    },
  },
  flapping: {
    alarms: flaps,
    weight: 1,
    async play({ run, send, key, channel, ignored }) {
      const alarm = { ...ignored(), channel, key, withinMs: 10_000 }
      await send.webhook(alarm)
      for (let flap = 1; flap < flaps; flap++) {
        await run.sleep(5000)
        await send.allClear(channel, key)
        await run.sleep(1000)
        await send.webhook(alarm)
      }
    },
  },
  storm: {
    alarms: stormSize,
    weight: 1,
    async play({ random, send, key, channel, text }) {
      const sendOne = random.pick<(index: number) => Promise<unknown>>([
        (index) => send.webhook({ ...text(), channel, key: `${key}-${index}` }),
        () => send.webhook({ ...text(), channel }),
        () => send.syslog(key, 2, text()),
      ])
      for (let index = 0; index < stormSize; index++) await sendOne(index)
    },
  },
  'roll call': {
    alarms: 1,
    weight: 4,
    play({ random, send, staff, text }) {
      const person = random.pick(staff.onDuty)
      const behaviour = random.pick([{}, { ignoredBy: [person] }, { needsHelp: person }])
      return send.person({ ...text(behaviour), channel: 'muster', from: 'all' })
    },
  },
}

/**
 * A person raises an alarm at the only node that runs. Resolves when it is shown, or has waited so long that the checker notices.
 * @returns the sender's wait, which ends when the alarm is stored
 */
export async function raiseWithoutQuorum(
  { run, staff }: { run: RunContext; staff: Staff },
  send: Senders,
  random: Random,
): Promise<{ stored: Promise<unknown> }> {
  const text = staff.script.newText(random)
  run.note(`${text.marker}: a person without a quorum at ${send.endpoint.name}`)
  const stored = run.task(
    'alarm without a quorum',
    async () => void (await send.person({ ...text, channel: 'plant' })),
  )
  await run.waitFor(() => displaysOf(run, text).length > 0, 2 * graceMs)
  return { stored }
}

/** Starts scenarios at even intervals until they add up to `count` alarms, and waits for their end. */
export async function playScenarios(
  { run, senders, staff }: { run: RunContext; senders: Senders[]; staff: Staff },
  seeds: Random,
  { count, durationMs }: { count: number; durationMs: number },
): Promise<void> {
  const deck = seeds.deal(
    Object.entries(scenarios).flatMap((entry) => Array.from({ length: entry[1].weight }, () => entry)),
  )
  const plan: [string, Scenario][] = []
  for (let alarms = 0; alarms < count;) {
    const next = deck.next().value
    plan.push(next)
    alarms += next[1].alarms
  }
  await Promise.all(
    plan.map(([name, { play }], index) =>
      run.task(name, async () => {
        const random = seeds.fork()
        await run.sleep((durationMs * index) / plan.length)
        const send = random.pick(senders)
        const channel = send.endpoint.place === site ? 'plant' : random.pick(['plant', 'field'] as const)
        const text = (behaviour?: Behaviour) => {
          const created = staff.script.newText(random, behaviour)
          run.note(`${created.marker}: ${name} at ${send.endpoint.name} ${JSON.stringify(behaviour ?? {})}`)
          return created
        }
        const ignored = () => text({ ignoredBy: staff.recipients })
        await play({ run, random, send, staff, key: `unit-${index}`, channel, text, ignored })
      }),
    ),
  )
}
