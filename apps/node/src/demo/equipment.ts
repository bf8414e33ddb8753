/** The demo's equipment: sources with rules and heartbeats, and the reports that they send. */
import type { SourceRule } from '@holdfast/api/contract/source-rules'
import { tideMetres, weatherReport } from './wording.ts'

export const equipmentChannel = 'equipment-alarms'
export const weatherChannel = 'weather-and-tide'
/** The channel in which the visitor triggers an alarm. */
export const trialChannel = 'try-an-alarm'

export const alarmAck = { withinMs: 5 * 60_000, from: 'any' } as const

export interface Fault {
  key: string
  text: string
  allClear: string
  /** Its relative frequency in the history. */
  weight: number
}

export interface Equipment {
  name: string
  displayName: string
  channel: string
  rules: SourceRule[]
  presets?: string[]
  /** Its periodic report. Without one, it only sends a heartbeat. */
  status?: (atMs: number) => string
  fault?: Fault
}

/** A value that drifts slowly by up to `spread` around `mean`. */
const reading = (atMs: number, mean: number, spread: number, digits = 0): string =>
  (mean + spread * Math.sin(atMs / 420_000 + mean)).toFixed(digits)

/** One phrase rings, another clears, and status reports only count as a heartbeat. */
function machine(
  source: Pick<Equipment, 'name' | 'displayName' | 'status'> & { channel?: string },
  fault: Fault,
  [rings, clears]: [string, string],
): Equipment & { fault: Fault } {
  const rules: SourceRule[] = [
    { when: { contains: [rings] }, do: 'ring', key: fault.key, priority: 'high', ack: alarmAck },
    { when: { contains: [clears] }, do: 'clear', key: fault.key },
    { when: { contains: ['status'] }, do: 'ignore' },
  ]
  return { channel: equipmentChannel, ...source, fault, rules }
}

const reeferRack = (rack: string, weight: number, channel = equipmentChannel) =>
  machine(
    {
      name: `reefers-${rack.toLowerCase()}`,
      displayName: `Reefer rack ${rack}`,
      channel,
      status: (at) => `Status OK. 24 reefers connected, return air ${reading(at, -18, 0.4, 1)} °C.`,
    },
    {
      key: 'temperature',
      text: `Reefer rack ${rack}: return air is 4 °C above the set point.`,
      allClear: `Reefer rack ${rack} is back at the set point.`,
      weight,
    },
    ['above the set point', 'back at the set point'],
  )

const crane = (number: number, weight: number) =>
  machine(
    {
      name: `crane-${number}`,
      displayName: `Crane ${number}`,
      status: (at) =>
        `Status OK. In service, ${reading(at, 24 + number, 4)} moves per hour, hoist brake ${reading(at, 58 + number, 6)} °C.`,
    },
    {
      key: 'hoist-brake',
      text: `Crane ${number}: hoist brake is overheating.`,
      allClear: `Crane ${number}: hoist brake has cooled down.`,
      weight,
    },
    ['overheating', 'cooled down'],
  )

/** The source of the visitor's alarm. */
export const trialSource = reeferRack('A', 0, trialChannel)

export const weatherMast: Equipment = {
  name: 'mole-weather',
  displayName: 'Weather mast',
  channel: weatherChannel,
  rules: [{ when: { contains: ['gusts'] }, do: 'post' }],
  status: weatherReport,
}

export const equipment: readonly Equipment[] = [
  crane(1, 2),
  crane(2, 6),
  trialSource,
  reeferRack('C', 10),
  machine(
    {
      name: 'gate-lane-3',
      displayName: 'Gate barrier, lane 3',
      status: () => 'Status OK. Barrier is ready.',
    },
    {
      key: 'barrier',
      text: 'Lane 3: barrier does not close.',
      allClear: 'Lane 3: barrier is closed.',
      weight: 4,
    },
    ['does not close', 'is closed'],
  ),
  machine(
    {
      name: 'pump-quay-4',
      displayName: 'Drainage pump, quay 4',
      status: (at) => `Status OK. Sump level ${reading(at, 35, 15)} %.`,
    },
    {
      key: 'sump-level',
      text: 'Quay 4: sump level is above 80 %.',
      allClear: 'Quay 4: sump level is normal.',
      weight: 3,
    },
    ['level is above', 'level is normal'],
  ),
  weatherMast,
  {
    name: 'tide-gauge',
    displayName: 'Tide gauge',
    channel: weatherChannel,
    rules: [{ when: { contains: ['status'] }, do: 'ignore' }],
    status: (at) => `Status OK. Water level ${tideMetres(at).toFixed(2)} m above chart datum.`,
  },
  {
    name: 'network-monitor',
    displayName: 'Network monitor',
    channel: equipmentChannel,
    rules: [],
    presets: ['uptime-kuma'],
  },
]

/** The sources whose faults occur by themselves, each as often as it weighs. */
export const faultySources = equipment.flatMap(({ fault, ...source }) =>
  fault ? Array.from({ length: fault.weight }, () => ({ ...source, fault })) : [],
)
