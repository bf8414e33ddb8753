/** The faults. Those of the facility follow each other, and those of devices run beside them. */
import { clockErrorMs } from '../guarantees/duty/holder-scenarios.ts'
import type { Entry } from '../guarantees/ledger.ts'
import type { TestNode } from '../harness.ts'
import type { Duty } from './duty.ts'
import type { Random } from './random.ts'
import type { RunContext } from './run-context.ts'
import { raiseWithoutQuorum } from './scenarios.ts'
import type { Senders } from './senders.ts'
import { type Setup, type SetupName, site } from './setups.ts'
import type { Staff } from './staff.ts'

export interface Facility {
  run: RunContext
  setup: Setup
  senders: Senders[]
  staff: Staff
  duty: Duty
}

/** Outside the lab, every endpoint is a single node. */
const nodeOf = ({ endpoint }: Senders) => endpoint.node as TestNode

type Fault = (facility: Facility, random: Random, durationMs: number) => Promise<unknown>

/** Beyond the 2 minutes in which an alert is due. Only a run of more than twice this length has such an outage. */
const longOutageMs = 130_000

/** @returns a function that records the end */
function recordOutage({ ledger }: RunContext, outage: Omit<Entry<'outage'>, 'at' | 'isDown'>) {
  ledger.record('outage', { ...outage, isDown: true })
  return () => ledger.record('outage', { ...outage, isDown: false })
}

/** Waits until a call through the edge node reaches the core. */
const untilLinked = ({ run, setup }: Facility) =>
  run.retry(async () => setup.endpoints.at(-1)?.owner.api.edges.list.query())

/** @returns a function that restarts the node */
async function kill(facility: Facility, victim: Senders) {
  const { run, setup } = facility
  const { name, place } = victim.endpoint
  const node = nodeOf(victim)
  await victim.rsyslog.pauseFor(() => node.kill('SIGKILL'))
  const end = recordOutage(run, { name, place, isCrash: true })
  return async () => {
    await node.startAgain()
    await setup.cluster?.whole()
    if (setup.link) await untilLinked(facility)
    end()
  }
}

const killNode =
  (index: number): Fault =>
  async (facility, _, durationMs) => {
    if (index === 0) await facility.duty.beforeNodeFailure()
    const restart = await kill(facility, facility.senders[index] as Senders)
    await facility.run.sleep(durationMs)
    await restart()
  }

const killMember =
  (role: 'leader' | 'follower'): Fault =>
  async (facility, random, durationMs) => {
    const { run, setup, senders } = facility
    if (role === 'leader') await facility.duty.beforeNodeFailure()
    const { members } = await run.retry(() => setup.endpoints[0].owner.api.cluster.status.query())
    const { name } = random.pick(members.filter(({ leader }) => leader === (role === 'leader')))
    const victim = senders.find(({ endpoint }) => endpoint.name === name) as Senders
    const restart = await kill(facility, victim)
    if (role === 'leader') {
      const end = recordOutage(run, { name: 'election' })
      await setup.cluster?.writesWithout(nodeOf(victim))
      end()
    }
    await run.sleep(durationMs)
    await restart()
  }

const faults = {
  'node kill': killNode(0),
  'edge node kill': killNode(1),
  'leader kill': killMember('leader'),
  'follower kill': killMember('follower'),
  async 'loss of quorum'(facility, random, durationMs) {
    const { run, senders } = facility
    const survivor = random.pick(senders)
    const restarts = await Promise.all(
      senders.filter((each) => each !== survivor).map((each) => kill(facility, each)),
    )
    const end = recordOutage(run, { name: 'quorum', alert: 'quorum', survivor: survivor.endpoint.name })
    const [{ stored }] = await Promise.all([
      raiseWithoutQuorum(facility, survivor, random),
      run.sleep(durationMs),
    ])
    await Promise.all(restarts.map((restart) => restart()))
    end()
    await stored
  },
  async 'link outage'(facility, random, durationMs) {
    const { run, setup } = facility
    const end = recordOutage(run, { name: 'link', place: site, alert: 'site-disconnected' })
    setup.link?.[random.pick(['cut', 'pull'] as const)]()
    await run.sleep(durationMs)
    setup.link?.repair()
    await untilLinked(facility)
    end()
  },
  'role taken on both sides': (facility) =>
    facility.duty.takenOnBothSides(async (isDown) => {
      facility.setup.link?.[isDown ? 'cut' : 'repair']()
      if (!isDown) await untilLinked(facility)
      facility.run.ledger.record('outage', { name: 'link', place: site, alert: 'site-disconnected', isDown })
    }),
  'wrong clock': ({ duty, setup }) =>
    duty.wrongClock((isWrong) => setup.clock?.jump(isWrong ? clockErrorMs : 0)),
  'shift change': ({ staff }) => staff.changeShift(),
  suspension: ({ staff }, random, durationMs) => staff.suspend(random.pick(staff.onDuty), durationMs),
  'pager outage': ({ staff }, random, durationMs) => random.pick(staff.pagers).goOffline(durationMs),
  'outage of all pagers': ({ staff }, _, durationMs) =>
    Promise.all(staff.pagers.map((each) => each.goOffline(durationMs))),
  'browser offline with reload': ({ staff }, _, durationMs) => staff.screen.goOffline(durationMs),
} satisfies Record<string, Fault>
type FaultName = keyof typeof faults

const nodeFaults: Record<Exclude<SetupName, 'failover'>, FaultName[]> = {
  single: ['node kill', 'wrong clock'],
  cluster: ['leader kill', 'follower kill', 'loss of quorum'],
  edge: ['node kill', 'edge node kill', 'link outage', 'role taken on both sides'],
}

/** Applies every fault of the set-up at least once, and continues until `durationMs` has passed. */
export async function injectFaults(
  facility: Facility,
  setup: keyof typeof nodeFaults,
  seeds: Random,
  durationMs: number,
): Promise<void> {
  const { run } = facility
  const endAt = Date.now() + durationMs
  const long = new Set<FaultName>(durationMs > 2 * longOutageMs ? ['loss of quorum', 'link outage'] : [])
  const inject = async (names: FaultName[], random: Random) => {
    const deck = random.deal(names)
    for (let done = 0; ; done++) {
      await run.sleep(random.between(0, Math.min(durationMs / 8, 30_000)) + 3000)
      if (done >= names.length && Date.now() > endAt) return
      const name = deck.next().value
      run.announce(name)
      await faults[name](facility, random, long.delete(name) ? longOutageMs : random.between(3000, 20_000))
    }
  }
  await Promise.all([
    inject([...nodeFaults[setup], 'shift change', 'suspension'], seeds.fork()),
    inject(['pager outage', 'outage of all pagers', 'browser offline with reload'], seeds.fork()),
  ])
}
