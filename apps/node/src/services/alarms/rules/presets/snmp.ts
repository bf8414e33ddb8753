/** The standard traps. intake/snmp-text.ts supplies the fields. */
import type { Preset, PresetRule } from '@holdfast/api/contract/source-rules'
import { having, reported } from './condition.ts'

/** SNMPv2-MIB (RFC 3418): the agent has refused a request, as it does at every network scan. */
export const refusedRequest: PresetRule = { when: having({ trap: 'authentication failure' }), do: 'post' }

/** IF-MIB (RFC 2863). */
export const linkTraps: Preset = {
  name: 'link-traps',
  title: 'Link traps (IF-MIB)',
  protocols: ['snmp'],
  rules: [
    { when: having({ trap: 'link down' }), do: 'ring', key: 'link {interface}', always: true },
    { when: having({ trap: 'link up' }), do: 'clear', key: 'link {interface}', always: true },
    refusedRequest,
  ],
}

/** RFC 1628. A UPS resends "on battery" every minute, with new counters. */
export const upsMib: Preset = {
  name: 'ups-mib',
  title: 'UPS (UPS-MIB)',
  protocols: ['snmp'],
  rules: [
    { when: having({ trap: 'UPS alarm cleared' }), do: 'clear', key: 'ups {upsAlarm}', always: true },
    { when: having({ trap: 'UPS on battery' }), ...reported.asRepeat, key: 'ups {upsAlarm}', always: true },
    { when: having({ upsAlarm: 'test in progress' }), do: 'post' },
    { when: having({ trap: 'UPS alarm' }), do: 'ring', key: 'ups {upsAlarm}', always: true },
    {
      when: having({ trap: 'UPS test completed', upsTestResultsSummary: 'donePass (1)' }),
      do: 'post',
      always: true,
    },
    { when: having({ trap: 'UPS test completed' }), do: 'ring' },
    refusedRequest,
  ],
}
