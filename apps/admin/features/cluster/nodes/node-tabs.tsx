import type { Action } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'
import type { ComponentType } from 'react'
import type { NodeRow } from '../../../live/nodes/node-rows.ts'
import { DiscoveryTab } from '../../network/discovery/discovery-tab.tsx'
import { NetworkTab } from '../../operations/machine/network-tab.tsx'
import { PowerTab } from '../../operations/machine/power-tab.tsx'
import { TimeTab } from '../../operations/machine/time-tab.tsx'
import { LogsTab } from '../../operations/node-logs/logs-tab.tsx'
import { SettingsTab } from '../../operations/node-settings/settings-tab.tsx'
import { StatusTab } from '../../operations/node-status/status-tab.tsx'
import { InputsTab } from './inputs-tab.tsx'
import { OfflineSignInTab } from './offline-sign-in-tab.tsx'

export interface NodeTab {
  /** The value of `tab` in the address. */
  key: string
  title: string
  /** The tab is shown to roles that may do this. */
  action: Action
  /** The kinds of node that have the tab; by default all. */
  kinds?: NodeRow['kind'][]
  /** Section of the manual. */
  help: string
  Content: ComponentType<{ node: string }>
}

/** The tabs of a node's page, in order. */
export const nodeTabs: NodeTab[] = [
  {
    key: 'status',
    title: t`Status`,
    action: 'nodeStatus.get',
    help: 'operating/node-logs#status',
    Content: StatusTab,
  },
  {
    key: 'settings',
    title: t`Settings`,
    action: 'nodeConfig.get',
    help: 'operating/node-settings',
    Content: SettingsTab,
  },
  {
    key: 'inputs',
    title: t`Inputs`,
    action: 'nodeConfig.inputs',
    help: 'operating/node-settings#inputs',
    Content: InputsTab,
  },
  {
    key: 'offline-sign-in',
    title: t`Offline sign-in`,
    action: 'offlineSignIn.sites',
    kinds: ['edge'],
    help: 'operating/edge-outages#offline-sign-in',
    Content: OfflineSignInTab,
  },
  {
    key: 'network',
    title: t`Network`,
    action: 'machine.network',
    help: 'operating/node-network',
    Content: NetworkTab,
  },
  {
    key: 'discovery',
    title: t`Discovery`,
    action: 'settings.node',
    kinds: ['single', 'member'],
    help: 'operating/discovery',
    Content: DiscoveryTab,
  },
  {
    key: 'time',
    title: t`Time`,
    action: 'time.read',
    help: 'operating/clock',
    Content: TimeTab,
  },
  { key: 'logs', title: t`Logs`, action: 'nodeLogs.read', help: 'operating/node-logs#log', Content: LogsTab },
  {
    key: 'power',
    title: t`Power`,
    action: 'machine.power',
    help: 'operating/node-network#reboot-and-shut-down',
    Content: PowerTab,
  },
]
