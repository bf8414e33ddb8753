import { type Action, allowed, type Role } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'
import { CogIcon } from '@patternfly/react-icons/dist/esm/icons/cog-icon'
import { CommentsIcon } from '@patternfly/react-icons/dist/esm/icons/comments-icon'
import { DatabaseIcon } from '@patternfly/react-icons/dist/esm/icons/database-icon'
import { HashtagIcon } from '@patternfly/react-icons/dist/esm/icons/hashtag-icon'
import { HeartbeatIcon } from '@patternfly/react-icons/dist/esm/icons/heartbeat-icon'
import { HistoryIcon } from '@patternfly/react-icons/dist/esm/icons/history-icon'
import { LaptopIcon } from '@patternfly/react-icons/dist/esm/icons/laptop-icon'
import { PlugIcon } from '@patternfly/react-icons/dist/esm/icons/plug-icon'
import { ServerIcon } from '@patternfly/react-icons/dist/esm/icons/server-icon'
import { ShieldAltIcon } from '@patternfly/react-icons/dist/esm/icons/shield-alt-icon'
import { SyncAltIcon } from '@patternfly/react-icons/dist/esm/icons/sync-alt-icon'
import { TachometerAltIcon } from '@patternfly/react-icons/dist/esm/icons/tachometer-alt-icon'
import { UserCheckIcon } from '@patternfly/react-icons/dist/esm/icons/user-check-icon'
import { UsersIcon } from '@patternfly/react-icons/dist/esm/icons/users-icon'
import type { ComponentType } from 'react'
import { paths, type SettingsTab, settingsTabs } from '../lib/paths.ts'

interface Entry {
  path: string
  title: string
  icon: ComponentType
  /** The page is shown to people who may do this. */
  action: Action
}

/** The pages by task, in the order of the sidebar. */
const groups: { title: string | null; entries: Entry[] }[] = [
  {
    title: null,
    entries: [
      { path: paths.overview(), title: t`Overview`, icon: TachometerAltIcon, action: 'overview.status' },
      { path: paths.alerts(), title: t`System health`, icon: HeartbeatIcon, action: 'alerts.list' },
      { path: paths.messages(), title: t`Messages`, icon: CommentsIcon, action: 'frame.send' },
    ],
  },
  {
    title: t`People`,
    entries: [
      { path: paths.people(), title: t`People & groups`, icon: UsersIcon, action: 'people.get' },
      { path: paths.presence(), title: t`Presence`, icon: UserCheckIcon, action: 'presence.list' },
      { path: paths.devices(), title: t`User devices`, icon: LaptopIcon, action: 'devices.list' },
    ],
  },
  {
    title: t`Messaging`,
    entries: [
      { path: paths.channels(), title: t`Channels`, icon: HashtagIcon, action: 'channels.listAll' },
      { path: paths.equipment(), title: t`Equipment`, icon: PlugIcon, action: 'tokens.list' },
    ],
  },
  {
    title: t`System`,
    entries: [
      { path: paths.nodes(), title: t`Nodes`, icon: ServerIcon, action: 'cluster.status' },
      { path: paths.backups(), title: t`Backups`, icon: DatabaseIcon, action: 'backups.list' },
      { path: paths.updates(), title: t`Updates`, icon: SyncAltIcon, action: 'updates.status' },
      { path: paths.security(), title: t`Security`, icon: ShieldAltIcon, action: 'security.report' },
      { path: paths.audit(), title: t`Audit`, icon: HistoryIcon, action: 'audit.search' },
      { path: paths.settings(), title: t`Settings`, icon: CogIcon, action: 'auth.me' },
    ],
  },
]

/** The action that shows each section of Settings. */
export const settingsActions: Record<SettingsTab, Action> = {
  facility: 'settings.get',
  retention: 'settings.get',
  files: 'settings.get',
  clients: 'settings.get',
  import: 'imports.list',
  'sign-in': 'settings.get',
  'second-factor': 'settings.get',
  devices: 'settings.get',
  directory: 'ldap.get',
  'single-sign-on': 'oidc.get',
  certificates: 'auth.me',
  programs: 'settings.get',
  grants: 'grants.list',
}

/** The groups of the sidebar that `role` has anything in. */
export function navigationFor(role: Role, accountRole = role) {
  return groups
    .map((group) => ({
      ...group,
      entries: group.entries.filter(
        (entry) => allowed(entry.action, role) && allowed(entry.action, accountRole),
      ),
    }))
    .filter((group) => group.entries.length > 0)
}

/** The action that shows the page or the section of Settings at `address`; null for a page that everybody has. */
export function actionOfPage(address: string): Action | null {
  const [path, search] = address.split('?')
  const tab = new URLSearchParams(search).get('tab')
  const section = path === paths.settings() ? settingsTabs.find((each) => each === tab) : undefined
  if (section !== undefined) return settingsActions[section]
  if (address === paths.alerts('ownership')) return 'ownership.list'
  return groups.flatMap((group) => group.entries).find((entry) => entry.path === path)?.action ?? null
}

/** Where somebody of this role begins: the node's state for staff, the messages for everybody else. */
export function homeOf(role: Role): string {
  if (allowed('overview.status', role)) return paths.overview()
  return allowed('frame.send', role) ? paths.messages() : paths.account()
}
