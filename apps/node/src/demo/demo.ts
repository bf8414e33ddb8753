/**
 * The demo: an ordinary node with the history of a fictional harbour in its data folder. Simulated people, pagers and equipment
 * connect to it through its public interfaces.
 */
import { existsSync } from 'node:fs'
import { mkdir, readdir, rm } from 'node:fs/promises'
import { resolve } from 'node:path'
import { createNodeFetch, fetchUntrustedCa } from '@holdfast/api/client/node'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { acquireLock } from '@holdfast/db'
import { type ServingNode, serveNode } from '../roles/serve-node.ts'
import { fingerprint } from '../trust/certificates.ts'
import { DemoBackup, readBackupKey } from './backup.ts'
import { DemoKeys } from './demo-keys.ts'
import { guide, pagerOwners, people } from './facility.ts'
import { electricians } from './history/duty-history.ts'
import { deviceNames, fillDataFolder, forgetDowntime } from './history/fill.ts'
import { Crowd } from './live/crowd.ts'
import { Guide } from './live/guide.ts'
import { SimulatedEquipment } from './live/simulated-equipment.ts'
import { connectPager } from './live/simulated-pager.ts'
import { SimulatedPerson } from './live/simulated-person.ts'
import { Simulation, type Site } from './live/simulation.ts'
import { seededRandom } from './wording.ts'

/** Everybody's password is known, so nobody but this machine may sign in. */
const host = '127.0.0.1'
/** Overview warns when the newest copy is 48 hours old. */
const backupEveryMs = [6 * 3_600_000, 6 * 3_600_000] as const

export interface DemoOptions {
  dataDir: string
  /** 0 takes any free port. */
  port: number
  /** Continues with what is in the folder instead of emptying it. */
  keep: boolean
  /** Receives each failure of the simulation; the demo continues. */
  onTrouble: (error: Error) => void
}

export interface RunningDemo {
  url: string
  /** The address of the channel in which a visitor triggers an alarm. */
  trialUrl: string
  caFingerprint: string
  /** The secret key of the demo's backups; null if a visitor has created the only key. */
  backupKey: string | null
  stop(reason: string): Promise<void>
}

/**
 * Creates the data folder, serves it, backs it up and starts the simulation.
 * @throws HoldfastError `conflict` when the folder holds something else than a demo, LockedError when one runs on it, and
 *   what serveNode throws
 */
export async function runDemo(options: DemoOptions): Promise<RunningDemo> {
  const dataDir = resolve(options.dataDir)
  const keys = await prepareFolder(dataDir, options.keep)
  const node = await serveNode({ dataDir, port: options.port, host, logLevel: 'warn' })
  const running = new AsyncDisposableStack()
  const stop = async (reason: string): Promise<void> => {
    await running.disposeAsync()
    await node.stop(reason)
  }
  try {
    const channel = await simulate(await siteOf(node, running), keys, { ...options, dataDir }, running)
    return {
      url: node.url,
      trialUrl: `${node.url}/messages?id=${channel}`,
      caFingerprint: node.caFingerprint,
      backupKey: await readBackupKey(dataDir),
      stop,
    }
  } catch (error) {
    await stop('the demo could not start')
    throw error
  }
}

/** Leaves what is complete and to be kept; removes only what a demo made. */
async function prepareFolder(dataDir: string, keep: boolean): Promise<DemoKeys> {
  const old = await DemoKeys.load(dataDir)
  if (old?.complete && keep) {
    if (old.secrets === undefined)
      throw new HoldfastError(
        'conflict',
        `The demo in ${dataDir} is too old to continue. Start it without --keep, or open its data with 'holdfast serve --host ${host} --data ${dataDir}'.`,
      )
    await forgetDowntime(dataDir)
    return old
  }
  if (old === null && existsSync(dataDir) && (await readdir(dataDir)).length > 0)
    throw new HoldfastError(
      'conflict',
      `${dataDir} contains data that is not from a demo. Choose an empty folder with --data.`,
    )
  if (old !== null) {
    acquireLock(dataDir).release()
    await rm(dataDir, { recursive: true })
  }
  await mkdir(dataDir, { recursive: true, mode: 0o700 })
  const keys = await DemoKeys.create(dataDir, deviceNames)
  await fillDataFolder(dataDir, keys, Date.now())
  return keys
}

async function siteOf(node: ServingNode, running: AsyncDisposableStack): Promise<Site> {
  const { url } = node
  const ca = await fetchUntrustedCa(url)
  if (fingerprint(ca).colons !== node.caFingerprint)
    throw new HoldfastError('internal', `The server at ${url} is not this node.`)
  // The list of a person's sessions shows the user agent.
  const trust = { ca, userAgent: 'Holdfast demo' }
  return { url, trust, fetch: running.use(createNodeFetch(trust)) }
}

/**
 * Resolves once the site is healthy: it has a tested backup, its pagers are connected and its equipment has reported.
 * @returns the ID of the guide's channel
 */
async function simulate(
  site: Site,
  keys: DemoKeys,
  { dataDir, onTrouble }: DemoOptions,
  running: AsyncDisposableStack,
): Promise<string> {
  const { secrets = {} } = keys
  const simulation = new Simulation(seededRandom(Date.now()), onTrouble)
  const { random } = simulation
  const crew = people.flatMap(({ name, device }) =>
    device === null
      ? []
      : new SimulatedPerson({
          ...site,
          name,
          deviceName: device.name,
          deviceKey: keys.of(device.name),
          random,
        }),
  )
  const technicians = crew.filter(({ name }) => electricians.includes(name))
  const equipment = new SimulatedEquipment(site, simulation, secrets)
  const technician = crew.find(({ name }) => name === 'elin')
  const bot = new Guide({ site, simulation, equipment, technician, token: secrets[guide.name] ?? '' })
  const backup = new DemoBackup(site, dataDir)
  running.defer(async () => {
    bot.stop()
    await simulation.stop()
    await Promise.allSettled(crew.map((person) => person.signOut()))
  })
  const pagers = pagerOwners.flatMap((user) => {
    const password = secrets[user]
    return password === undefined ? [] : () => connectPager(site, simulation, { user, password })
  })
  const tasks = [() => backup.create(), () => equipment.start(technicians), () => bot.start(), ...pagers]
  await Promise.all(tasks.map((task) => simulation.attempt(task)))
  simulation.every(backupEveryMs, () => backup.create())
  // The technicians arrive first, because a visitor may trigger the alarm at once.
  new Crowd({ site, simulation, people: [...new Set([...technicians, ...crew])] }).start()
  return bot.channelId
}
