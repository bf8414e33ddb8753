/** Plays the duty scenarios on the test clock, around a given night. */
import { connectNode } from '@holdfast/api/client/node'
import { followThroughScenarios } from '../duty/follow-through-scenarios.ts'
import {
  clockErrorMs,
  holderScenarios,
  plannedHandover,
  takenOnBothSides,
  wrongClock,
} from '../duty/holder-scenarios.ts'
import type { Night } from '../duty/plans.ts'
import { type Scenario, settingOf } from '../duty/scenario.ts'
import { type Actor, absentee, crew, type Stage } from '../duty/stage.ts'
import { Ledger } from '../ledger.ts'
import { recordTimelines } from '../timelines.ts'
import type { Device } from './device.ts'
import { type Account, type ModelNode, password, signIn, startFacility } from './facility.ts'
import { Phone } from './phone.ts'
import { Screen } from './screen.ts'
import { SimulatedTime } from './simulated-time.ts'

/** The scenarios start this long before the night's handover, and the facility twice as long. */
const leadMs = 120_000
/** Keeps the alarms of concurrent scenarios below a storm, whose rings are grouped. */
const staggerMs = 12_000
const reconnectMs = 5000

const actorOf = ({ node, token, ...account }: Account): Actor => ({
  ...account,
  place: node.place,
  connect: () => connectNode({ urls: [`https://127.0.0.1:${node.port}`], ca: node.ca, token }),
})

async function createStage(owner: Account, nodes: ModelNode[], devices: Device[]): Promise<Stage> {
  const ledger = new Ledger(() => Math.round(performance.now()))
  const offsetMs = Date.now() - ledger.now()
  const add = (name: string, kind: 'person' | 'service' = 'person') =>
    owner.api.people.add.mutate({ name, password, role: 'member', kind })
  let serial = 0
  const stage: Stage = {
    ledger,
    owner: actorOf(owner),
    crew: {} as Stage['crew'],
    sources: [],
    now: () => ledger.now() + offsetMs,
    newMarker: () => `F${String(++serial).padStart(4, '0')}`,
    newChannel: async () =>
      (await owner.api.channels.create.mutate({ name: `duty-${++serial}`, kind: 'group', members: [] })).id,
    sleep: (ms) => new Promise((resolve) => setTimeout(resolve, Math.max(ms, 0))),
    retry: (request) => request(),
  }
  const { version } = await owner.api.settings.get.query()
  await owner.api.settings.update.mutate({ version, deviceApproval: 'auto' })
  await add(absentee)
  for (const node of nodes) {
    const { name } = await add(`plc-${node.place ?? 'core'}`, 'service')
    stage.sources.push(actorOf(await signIn(node, name)))
  }
  for (const [index, name] of crew.entries()) {
    await add(name)
    const account = await signIn(nodes[index % nodes.length] as ModelNode, name)
    stage.crew[name] = actorOf(account)
    devices.push(
      new Phone(ledger, account, await owner.node.api(account.token).pagers.add.mutate({ name: 'Phone' })),
    )
    // A `Screen` shows no mention, which `ben` gets, and does not sign in again after a suspension.
    if (name === 'ann' || name === 'cem') devices.push(new Screen(ledger, account))
  }
  return stage
}

export interface Variant {
  /** The node of `ann` and `cem`. The others are at the other node. */
  holdersAt: 'core' | 'site'
  sourceAt: 'core' | 'site'
  /** Otherwise only the night's handover is played. */
  hasAllScenarios: boolean
}

/** `inspect` runs at the end, while the ledger's clock is still the test clock. */
export async function playDutyNight<T>(
  night: Night,
  { holdersAt, sourceAt, hasAllScenarios }: Variant,
  inspect: (ledger: Ledger, errors: string[]) => T,
): Promise<T> {
  using time = new SimulatedTime(night.handoverAt - 2 * leadMs)
  await using cleanup = new AsyncDisposableStack()
  const facility = await startFacility(time, cleanup)
  const { owner, core, site, link } = facility
  const devices: Device[] = []
  cleanup.defer(() => {
    for (const device of devices) device.disconnect()
  })
  const stage = await time.run(
    createStage(owner, holdersAt === 'core' ? [core, site] : [site, core], devices),
  )
  const source = stage.sources.find(({ place }) => place === facility[sourceAt].place) as Actor
  const errors: string[] = []

  async function advanceDuring(...plays: Promise<void>[]): Promise<void> {
    let left = plays.length
    for (const play of plays)
      void play.catch((error: Error) => errors.push(`${error.stack}`)).finally(() => left--)
    while (left > 0) {
      for (const device of devices) if (!device.isConnected) await time.run(device.connect())
      await time.sleep(reconnectMs)
    }
  }

  const scenarios: Record<string, Scenario> = {
    night: plannedHandover(night, leadMs),
    ...(hasAllScenarios && { ...holderScenarios, ...followThroughScenarios }),
  }
  const plays = []
  for (const [index, [name, scenario]] of Object.entries(scenarios).entries()) {
    const startAt = night.handoverAt - leadMs + index * staggerMs
    const play = await time.run(scenario(settingOf(stage, name, source, startAt)))
    plays.push(() => stage.sleep(startAt - stage.now()).then(play))
  }
  await advanceDuring(...plays.map((play) => play()))
  const finish = async () => {
    // The site's last rings are on their way to the core.
    await time.sleep(reconnectMs)
    await time.run(recordTimelines(stage.ledger, [owner.api]))
    return inspect(stage.ledger, errors)
  }
  if (!hasAllScenarios) return await finish()

  const playOutage = await time.run(takenOnBothSides(settingOf(stage, 'outage', source)))
  const playClock = await time.run(wrongClock(settingOf(stage, 'clock', source)))
  await advanceDuring(playClock((isWrong) => time.setClock(stage.now() + (isWrong ? clockErrorMs : 0))))
  await advanceDuring(
    playOutage(async (isDown) => {
      link[isDown ? 'cut' : 'repair']()
      stage.ledger.record('outage', { name: 'link', place: site.place, isDown })
      await stage.sleep(30_000)
    }),
  )
  return await finish()
}
