/** Every preset. Sources store their names, so a name never changes. */
import type { Preset } from '@holdfast/api/contract/source-rules'
import { apc } from './apc.ts'
import { checkmk } from './checkmk.ts'
import { icinga } from './icinga.ts'
import { alertmanager, grafanaLegacy, uptimeKuma } from './monitors.ts'
import { nut } from './nut.ts'
import { prtg } from './prtg.ts'
import { linkTraps, upsMib } from './snmp.ts'
import { zabbix } from './zabbix.ts'

export const presets: readonly Preset[] = [
  alertmanager,
  grafanaLegacy,
  uptimeKuma,
  icinga,
  checkmk,
  zabbix,
  prtg,
  upsMib,
  nut,
  apc,
  linkTraps,
]
