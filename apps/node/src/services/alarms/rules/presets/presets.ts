/** Every preset. Sources store their names, so a name never changes. */
import type { Preset } from '@holdfast/api/contract/source-rules'
import { alertmanager, grafanaLegacy, uptimeKuma } from './monitors.ts'
import { linkTraps, upsMib } from './snmp.ts'

export const presets: readonly Preset[] = [alertmanager, grafanaLegacy, uptimeKuma, upsMib, linkTraps]
