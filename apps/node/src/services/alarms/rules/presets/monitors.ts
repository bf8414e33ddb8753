/** The monitors whose webhook bodies http/hook-formats/monitors.ts reads. It supplies their keys and all-clears. */
import type { Preset } from '@holdfast/api/contract/source-rules'
import { having } from './condition.ts'

/** Labels identify an alert, so a change in its annotations or values is a reading. */
export const alertmanager: Preset = {
  name: 'alertmanager',
  title: 'Alertmanager and Grafana',
  protocols: ['webhook'],
  rules: [
    { when: having({ format: 'alertmanager', status: 'firing', severity: ['info', 'none'] }), do: 'post' },
    { when: having({ format: 'alertmanager' }), do: 'ring', readings: true, always: true },
  ],
}

export const grafanaLegacy: Preset = {
  name: 'grafana-legacy',
  title: 'Grafana (legacy alerting)',
  protocols: ['webhook'],
  rules: [
    { when: having({ format: 'grafana-legacy', state: ['pending', 'paused'] }), do: 'post', always: true },
    // Without `repeats`: Grafana reports no recovery during a pause, and a new fault looks like a reminder.
    { when: having({ format: 'grafana-legacy' }), do: 'ring', always: true },
  ],
}

export const uptimeKuma: Preset = {
  name: 'uptime-kuma',
  title: 'Uptime Kuma',
  protocols: ['webhook'],
  rules: [
    { when: having({ format: 'uptime-kuma', status: ['pending', 'maintenance'] }), do: 'post', always: true },
    { when: having({ format: 'uptime-kuma', status: 'down' }), do: 'ring', repeats: true, always: true },
  ],
}
