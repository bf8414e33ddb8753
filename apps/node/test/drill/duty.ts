/** Plays the duty scenarios (../guarantees/duty) beside the drill's other alarms and faults. */
import { followThroughScenarios } from '../guarantees/duty/follow-through-scenarios.ts'
import {
  holderScenarios,
  phaseMs,
  plannedHandover,
  takenOnBothSides,
  wrongClock,
} from '../guarantees/duty/holder-scenarios.ts'
import { nightAt } from '../guarantees/duty/plans.ts'
import { type Scenario, settingOf } from '../guarantees/duty/scenario.ts'
import { type Actor, absentee, crew, type Stage } from '../guarantees/duty/stage.ts'
import { type Person, testPassword } from '../harness.ts'
import type { Random } from './random.ts'
import type { RunContext } from './run-context.ts'
import type { Endpoint, Setup } from './setups.ts'
import type { Staff } from './staff.ts'

const staggerMs = 15_000
/** The follow-through scenarios have started their timers by then. */
const headStartMs = 15_000

const actorOf = ({ node, place }: Endpoint, person: Person): Actor => ({
  ...person,
  place,
  connect: () => node.sdk(person),
})

async function createStage(run: RunContext, setup: Setup, staff: Staff, random: Random): Promise<Stage> {
  const { endpoints } = setup
  const { owner } = endpoints[0]
  const add = (name: string, kind: 'person' | 'service') =>
    owner.api.people.add.mutate({ name, kind, role: 'member', password: testPassword })
  const signIn = async (endpoint: Endpoint, name: string) =>
    actorOf(endpoint, await run.retry(() => endpoint.node.signIn(name)))
  const stage: Stage = {
    ledger: run.ledger,
    owner: actorOf(endpoints[0], owner),
    crew: {} as Stage['crew'],
    sources: [],
    now: Date.now,
    // The scenario decides when a person answers.
    newMarker: () => staff.script.newText(random, { ignoredBy: crew }).marker,
    async newChannel() {
      const channel = setup.spareChannels.pop()
      if (channel === undefined)
        throw new Error('No spare channel is left. Raise spareChannelCount in setups.ts.')
      return channel
    },
    sleep: (ms) => run.sleep(ms),
    retry: (request) => run.retry(request),
  }
  await add(absentee, 'person')
  for (const endpoint of endpoints)
    stage.sources.push(await signIn(endpoint, (await add(`plc-${endpoint.name}`, 'service')).name))
  for (const name of crew) stage.crew[name] = await signIn(staff.endpointOf(name), name)
  return stage
}

export async function prepareDuty(run: RunContext, setup: Setup, staff: Staff, random: Random) {
  const stage = await createStage(run, setup, staff, random.fork())
  const setting = (name: string, startAt?: number) =>
    settingOf(stage, name, random.pick(stage.sources), startAt)
  const nodeFailure = Promise.withResolvers<void>()
  const plays = new Map<string, () => Promise<void>>()
  for (const [name, scenario] of Object.entries(followThroughScenarios)) {
    const play = await scenario(setting(name))
    plays.set(name, () => nodeFailure.promise.then(play))
  }
  const timed: Record<string, Scenario> = {
    'shift across midnight': (each) => plannedHandover(nightAt(each.startAt + phaseMs), 0)(each),
    ...holderScenarios,
  }
  for (const [index, [name, scenario]] of Object.entries(timed).entries()) {
    const startAt = Date.now() + (index + 1) * staggerMs
    const play = await scenario(setting(name, startAt))
    plays.set(name, () => run.sleep(startAt - Date.now()).then(play))
  }
  let headStart: Promise<void> | undefined
  return {
    takenOnBothSides: await takenOnBothSides(setting('outage')),
    wrongClock: await wrongClock(setting('clock')),
    play: () =>
      Promise.all(
        [...plays].map(([name, play]) =>
          run.task(name, () => play().then(() => run.announce(`played: ${name}`))),
        ),
      ),
    /** The first call starts the follow-through scenarios. */
    beforeNodeFailure(): Promise<void> {
      nodeFailure.resolve()
      headStart ??= run.sleep(headStartMs)
      return headStart
    },
  }
}
export type Duty = Awaited<ReturnType<typeof prepareDuty>>
