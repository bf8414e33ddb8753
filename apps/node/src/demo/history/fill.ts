/**
 * Fills a new data folder with the weeks before now: 1 the facility, made as `holdfast init` makes it, on a clock set back
 * · 2 what happened since, in the order of time, every step a command of the log · 3 who has read what.
 */
import type { Authority } from '../../data/authority.ts'
import { openDataFolder } from '../../data/data-folder.ts'
import { NodeValues } from '../../data/node-values.ts'
import { systemClock } from '../../platform/clock.ts'
import { createLogger } from '../../platform/logger.ts'
import { version } from '../../platform/version.ts'
import { workOffline } from '../../roles/offline.ts'
import { Files } from '../../services/files/files.ts'
import { SetupService } from '../../services/identity/auth/setup.ts'
import { forgetUptime } from '../../services/operations/alerts/downtime.ts'
import { NodeSettingsFile } from '../../services/operations/settings/node-settings.ts'
import type { PublicJwk } from '../../trust/dpop.ts'
import type { DemoKeys } from '../demo-keys.ts'
import { trialChannel } from '../equipment.ts'
import {
  channels,
  demoPassword,
  facilityName,
  nodeName,
  otherDevices,
  ownerName,
  people,
} from '../facility.ts'
import { between, type Random, seededRandom } from '../wording.ts'
import { alarmHistorySteps } from './alarm-history.ts'
import { chatSteps, dayMs, historyDays, type Place } from './chat-history.ts'
import { dutySteps } from './duty-history.ts'
import { History, HistoryClock } from './history.ts'
import { deviceSteps, directName, foundingSteps, loginSteps, placeIn, staffSteps } from './people-history.ts'
import { sceneSteps, scenesMs } from './scenes.ts'
import { connectionSteps, type Secrets } from './site-history.ts'

const seed = 7443
const minuteMs = 60_000

export const deviceNames: readonly string[] = [
  ...people.flatMap((person) => (person.device ? [person.device.name] : [])),
  ...otherDevices.map((device) => device.name),
]

/** Makes the facility in an empty data folder. `now` is where its history ends, in milliseconds since 1970. */
export async function fillDataFolder(dataDir: string, keys: DemoKeys, now: number): Promise<void> {
  const startAt = now - (historyDays + 1) * dayMs
  const clock = new HistoryClock(startAt)
  const secrets: Secrets = {}
  const folder = await openDataFolder({ dataDir, facility: facilityName, nodeName, publicNames: [], clock })
  await workOffline(folder, { logger: createLogger({ level: 'error' }), clock }, async (core) => {
    const { directory, proposer, passwords, setupCode } = core
    const owner = people.find((person) => person.name === ownerName)
    await new SetupService({ folder, directory, proposer, passwords, setupCode, clock, version }).create({
      facility: facilityName,
      nodeName,
      owner: ownerName,
      displayName: owner?.displayName ?? ownerName,
      password: demoPassword,
      // `DemoBackup` creates the key, and keeps it in the owner's safe.
      backupKey: null,
    })
    // It listens on loopback only, so there is nobody on the LAN to whom it could be announced.
    const discovery = {
      enabled: false,
      mdns: false,
      beacon: false,
      interfaces: 'lan' as const,
      staticPeers: [],
    }
    await new NodeSettingsFile(new NodeValues(folder.nodeDb, clock)).change({ discovery })
    await withFiles(core, (files) => writeHistory(core, clock, { keys, files, secrets, now, startAt }))
  })
  await keys.markComplete(secrets)
}

/** The equipment stops with the demo, so a kept folder has missed no alarm and needs no alert about its downtime. */
export async function forgetDowntime(dataDir: string): Promise<void> {
  const clock = systemClock
  const folder = await openDataFolder({ dataDir, facility: facilityName, nodeName, publicNames: [], clock })
  try {
    forgetUptime(new NodeValues(folder.nodeDb, clock))
  } finally {
    folder.close()
  }
}

async function withFiles(core: Authority, work: (files: Files) => Promise<void>): Promise<void> {
  const files = new Files({ core, config: { clamdSocket: null, services: ['files'] }, leads: () => true })
  try {
    await work(files)
  } finally {
    await files.stop()
  }
}

async function writeHistory(
  core: Authority,
  clock: HistoryClock,
  options: { keys: DemoKeys; files: Files; secrets: Secrets; now: number; startAt: number },
): Promise<void> {
  const { keys, files, secrets, now, startAt } = options
  const random = seededRandom(seed)
  const history = new History(core, clock)
  const locations = new Map<string, Place>()
  // One hash serves all: they have the same password, and a hash for each would take as long as the history.
  const passwordHash = await core.passwords.hash(demoPassword, 'demo')
  const identityOf = (deviceName: string) => {
    const { thumbprint, publicJwk } = keys.of(deviceName)
    return { thumbprint, publicJwk: publicJwk as PublicJwk }
  }
  await history.apply([
    ...foundingSteps({ startAt, passwordHash, locations }),
    ...deviceSteps({ startAt, now, random, identityOf }),
    ...staffSteps({ startAt, locations, passwordHash }),
    ...alarmHistorySteps(now),
    ...connectionSteps(startAt + dayMs / 4, secrets),
    ...loginSteps({ now, random }),
    ...chatSteps({
      now: now - scenesMs,
      random,
      placeOf: (name) => placeIn(locations, name),
      directPlaceOf: (a, b) => placeIn(locations, directName(a, b)),
    }),
    ...dutySteps(now),
    ...sceneSteps(now, files),
  ])
  clock.at = now - minuteMs / 2
  await markWhatWasRead(history, random)
  await setLastSeen(history, random, now)
}

/** The owner's unread entries by channel. She has read all other channels. */
const ownerUnread: Readonly<Record<string, number>> = {
  traffic: 1,
  'cranes-and-yard': 2,
  'mess-room': 3,
  [trialChannel]: 2,
}

async function markWhatWasRead(history: History, random: Random): Promise<void> {
  const { directory } = history.core
  const archived = new Set(channels.filter((each) => each.archived).map(({ name }) => name))
  const unreadDirect = await history.direct('sigrid', ownerName)
  for (const channel of directory.channels.values()) {
    const rows = [...channel.members.keys()].map((personNo): [number, number, number, number] => {
      const person = directory.peopleByNo.get(personNo)
      // An unread safety alert would greet its reader with the banner for urgent messages.
      const isCurrent = channel.kind === 'announcement' || archived.has(channel.name ?? '') || random() < 0.6
      const behind =
        person?.name === ownerName
          ? (ownerUnread[channel.name ?? ''] ?? Number(channel.id === unreadDirect))
          : isCurrent
            ? 0
            : between(random, 1, 40)
      // An author has read the messages before their own.
      const read = Math.max(channel.head - behind, history.lastOwnSeq(channel.id, person?.name ?? ''))
      const delivered = Math.min(channel.head, read + between(random, 0, behind))
      return [channel.no, personNo, delivered, read]
    })
    if (channel.head > 0) await history.receipts(rows)
  }
}

/** Sets when people and devices were last seen: minutes ago, days ago, or never. */
async function setLastSeen(history: History, random: Random, now: number): Promise<void> {
  const { directory } = history.core
  const ago = (): number => {
    const kind = random()
    return kind < 0.5 ? between(random, 2, 90) * minuteMs : between(random, 2, 60) * 60 * minuteMs
  }
  const seenPeople = [...directory.people.values()].filter(
    ({ name, kind }) => kind === 'person' && name !== 'bram',
  )
  const seenDevices = [...directory.devices.values()].filter((device) => device.status !== 'pending')
  await history.seen(
    seenPeople.map((person) => [person.id, now - (person.name === 'viktor' ? 11 * dayMs : ago())]),
    seenDevices.map((device) => [device.id, now - (device.status === 'revoked' ? 12 * dayMs : ago())]),
  )
}
