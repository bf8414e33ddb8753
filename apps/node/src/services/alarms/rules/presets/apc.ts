/** The traps of APC's network management cards (PowerNet-MIB), and the syslog messages of apcupsd (src/action.c). */
import type { Priority } from '@holdfast/api/contract/names'
import type { Preset, PresetRule } from '@holdfast/api/contract/source-rules'
import { having } from './condition.ts'
import { refusedRequest } from './snmp.ts'

const apcOid = '1.3.6.1.4.1.318'
/** mtrapargsInteger. */
const contactNumber = `{${apcOid}.2.3.1.0}`

const traps = (...numbers: number[]): PresetRule['when'] =>
  having({ trap: numbers.map((number) => `${apcOid}.0.${number}`) })

const trapPairs: [fault: string, priority: Priority, begins: number[], ends: number[]][] = [
  ['on battery', 'high', [5], [9]],
  ['low battery', 'urgent', [7], [11]],
  ['battery discharged', 'urgent', [4], [38]],
  ['overload', 'urgent', [2], [33]],
  ['communication', 'high', [1], [8]],
  ['output off', 'high', [12, 13], [14, 30]],
  ['bypass', 'high', [20, 21, 22], [23]],
  ['output voltage', 'high', [49], [50]],
  ['voltage boost', 'normal', [6], [34]],
  ['voltage trim', 'normal', [31], [35]],
  ['boost or trim relay', 'high', [55], [56]],
  ['battery replacement', 'high', [17], [36]],
  ['battery missing', 'high', [80], [81]],
  ['battery temperature', 'high', [53], [54]],
  ['battery pack communication', 'high', [26], [27]],
  ['charger', 'high', [51], [52]],
  [`contact ${contactNumber}`, 'high', [18], [19]],
  ['probe 1 humidity', 'high', [57], [58]],
  ['probe 1 temperature', 'high', [59], [60]],
  ['probe 2 humidity', 'high', [61], [62]],
  ['probe 2 temperature', 'high', [63], [64]],
  ['probe communication', 'high', [66], [65]],
]

const trapRules: PresetRule[] = [
  ...trapPairs.flatMap(([fault, priority, begins, ends]): PresetRule[] => [
    { when: traps(...begins), do: 'ring', key: `apc ${fault}`, priority },
    { when: traps(...ends), do: 'clear', key: `apc ${fault}` },
  ]),
  // Shutdown; critical condition. The MIB does not say that a condition's 2 traps carry the same number, so they are events.
  { when: traps(39, 734), do: 'ring', priority: 'urgent' },
  // Failed self-test, bypass supply or fan; abnormal or warning condition.
  { when: traps(3, 24, 25, 77, 736), do: 'ring', priority: 'high' },
  // Passed self-test; start and end of a calibration; cleared and informational conditions.
  { when: traps(10, 28, 37, 78, 735, 737, 738, 739), do: 'post' },
]

const logged = (phrase: string, fault?: string): Pick<PresetRule, 'when' | 'key'> => ({
  when: having({ tag: 'apcupsd' }, phrase),
  ...(fault && { key: `apcupsd {origin} ${fault}` }),
})

const shutdownCauses = [
  'Battery power exhausted',
  'Reached run time limit',
  'Battery charge below low limit',
  'Reached remaining time percentage limit',
  'Battery failure',
  'Remote shutdown requested',
]
const routineMessages = [
  'UPS Self Test switch to battery',
  'UPS Self Test completed: Battery OK',
  'Users requested to logoff',
  'startup succeeded',
  'shutdown succeeded',
  'exiting, signal 15',
]

/** The 2 readings follow a message that has rung, seconds later. */
const apcupsdRules: PresetRule[] = [
  { ...logged('Power failure', 'power'), do: 'ring', priority: 'high' },
  { ...logged('Running on UPS batteries', 'power'), do: 'ring', priority: 'high', readings: true },
  ...shutdownCauses.map(
    (cause): PresetRule => ({ ...logged(cause, 'power'), do: 'ring', priority: 'urgent' }),
  ),
  { ...logged('Initiating system shutdown', 'power'), do: 'ring', priority: 'urgent', readings: true },
  { ...logged('Mains returned', 'power'), do: 'clear' },
  { ...logged('Power is back', 'power'), do: 'clear' },
  { ...logged('Communications with UPS lost', 'communication'), do: 'ring', priority: 'high', repeats: true },
  { ...logged('Communications with UPS restored', 'communication'), do: 'clear' },
  { ...logged('Battery disconnected', 'battery missing'), do: 'ring', priority: 'high' },
  { ...logged('Battery reattached', 'battery missing'), do: 'clear' },
  { ...logged('UPS battery must be replaced'), do: 'ring', priority: 'high' },
  ...routineMessages.map((message): PresetRule => ({ ...logged(message), do: 'post' })),
  { ...logged('UPS Self Test completed:'), do: 'ring', priority: 'high' },
]

export const apc: Preset = {
  name: 'apc',
  title: 'APC (PowerNet traps and apcupsd)',
  protocols: ['snmp', 'syslog'],
  rules: [...trapRules, ...apcupsdRules, refusedRequest],
}
