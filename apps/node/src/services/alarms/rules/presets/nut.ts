/**
 * The default messages of upsmon, the monitor of Network UPS Tools (clients/upsmon.h). It logs them as notices, and under systemd as
 * information, so every rule that rings has a priority. intake/syslog-format.ts supplies the fields.
 */
import type { Preset, PresetRule } from '@holdfast/api/contract/source-rules'
import { having, reported } from './condition.ts'

const aboutUps = (fault: string, ...phrases: string[]): Pick<PresetRule, 'when' | 'key'> => ({
  when: having({ ups: [] }, ...phrases),
  key: `nut {origin} {ups} ${fault}`,
})
const aboutHost = (phrase: string): Pick<PresetRule, 'when'> => ({
  when: having({ tag: ['upsmon', 'nut-monitor'] }, phrase),
})

/** upsmon logs a failure at every poll, and "is unavailable" every 5 minutes. */
const communicationFailures = [['Poll UPS', 'failed'], ['connect failed'], ['is unavailable']]

/** upsmon logs the same fault at several levels in turn, which must not count as a rise. */
const communication = { priority: 'high', level: 2 } as const

export const nut: Preset = {
  name: 'nut',
  title: 'Network UPS Tools',
  protocols: ['syslog'],
  rules: [
    // Without `repeats`: a host that has shut down reports no recovery after its boot, and the next power cut must ring.
    { ...aboutUps('power', 'on battery'), do: 'ring', priority: 'high' },
    { ...aboutUps('power', 'battery is low'), do: 'ring', priority: 'urgent' },
    { ...aboutUps('power', 'forced shutdown in progress'), do: 'ring', priority: 'urgent' },
    { ...aboutUps('power', 'on line power'), do: 'clear' },
    // upsmon logs no recovery after its own restart.
    {
      ...aboutUps('communication', 'Communications with UPS', 'lost'),
      ...reported.asBeginning,
      ...communication,
    },
    ...communicationFailures.map(
      (phrases): PresetRule => ({
        ...aboutUps('communication', ...phrases),
        ...reported.asRepeat,
        ...communication,
      }),
    ),
    { ...aboutUps('communication', 'Communications with UPS', 'established'), do: 'clear' },
    // upsmon repeats it every 12 hours.
    {
      ...aboutUps('battery', 'battery needs to be replaced'),
      do: 'ring',
      priority: 'high',
      repeats: true,
      ringAgainMs: 24 * 3_600_000,
    },
    ...['on bypass', 'overloaded', 'administratively OFF'].flatMap((state): PresetRule[] => [
      { ...aboutUps(state, `no longer ${state}`), do: 'clear' },
      { ...aboutUps(state, state), do: 'ring', priority: 'high' },
    ]),
    { ...aboutUps('alarm', 'one or more active alarms'), do: 'ring', priority: 'high' },
    { ...aboutUps('alarm', 'no longer in an alarm state'), do: 'clear' },
    { ...aboutHost('Executing automatic power-fail shutdown'), do: 'ring', priority: 'urgent' },
    { ...aboutHost('shutdown impossible'), do: 'ring', priority: 'high' },
    // It always follows "Executing automatic power-fail shutdown".
    { ...aboutHost('Auto logout and shutdown proceeding'), do: 'post' },
    { ...aboutHost('calibration in progress'), do: 'post' },
    { ...aboutHost('calibration finished'), do: 'post' },
  ],
}
