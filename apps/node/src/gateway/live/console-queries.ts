/**
 * The dependencies of the queries that only staff hold. Broad topics cost little here, and cannot miss a record.
 * `audit` also makes the clients of an edge node fetch at an interval, which a query needs if its rows are not replicated.
 * A query that writes an audit event must not depend on `audit`.
 */
import type { Declarations } from './declaration.ts'
import { busyListMs, channelList, sessionsOf } from './panel-queries.ts'
import type { Topic } from './topics.ts'

/** The list counts a grant's open invitations, but lacks their expiry times. */
const invitationsMs = 60_000
/** The list of resolved alerts drops the oldest ones as time passes. */
const resolvedAlertsMs = 3_600_000

const on = (...topics: Topic[]) => ({ on: () => topics })

/** The health of this node and its cluster. */
const health = { ...on(), everyMs: 1_000, edgeIntervalMs: 5_000 }
const devices = on('audit', 'device', 'device_detail', 'presence', 'person')
const storedFiles = {
  ...on('files', 'file_use', 'messages', 'channel', 'person', 'setting:policy'),
  delayMs: busyListMs,
}

export const consoleQueries = {
  'overview.current': health,
  'cluster.current': health,

  'people.get': {
    on: (call) => {
      const { id } = call.input
      const own = (['person', 'presence', 'memberships', 'devices', 'device_detail'] as const).map(
        (kind) => `${kind}:${id}` as const,
      )
      return ['audit', 'group', ...own, ...sessionsOf(call, id)]
    },
    at: ({ result }) => [result?.lockedUntil],
  },
  'identities.list': on('audit', 'person', 'credential'),
  'ldap.get': on('audit'),
  'ldapSync.status': on('ldap_sync', 'setting:ldap.config', 'setting:ldap.sync', 'person'),
  'oidc.get': { ...on('audit'), at: ({ directory }) => [directory.settings.get('ca')?.endsAt] },
  'grants.list': {
    ...on('audit'),
    at: ({ result = [], now }) =>
      result.flatMap(({ expiresAt, invitations }) => [
        expiresAt,
        invitations > 0 ? now + invitationsMs : null,
      ]),
  },
  // It asks each edge node over its link, so its topics are narrow.
  'offlineSignIn.sites': on('setting:offline-users:', 'setting:policy', 'edge', 'person'),

  'devices.list': devices,
  'devices.get': devices,
  'devices.connections': on('audit', 'device_detail'),

  'channels.listAll': { on: (call) => ['audit', ...channelList(call)] },
  'tokens.list': {
    on: (call) => [
      'audit',
      'person',
      'channel',
      'setting:owner.',
      ...(call.result ?? []).flatMap(({ id, pushTo, channels }): Topic[] => [
        ...sessionsOf(call, id),
        // An outgoing webhook counts the entries that it has yet to deliver.
        ...(pushTo === null ? [] : channels).flatMap(
          (each) => [`entries:${each.id}`, `marks:${each.id} ${id}`] as const,
        ),
      ]),
    ],
  },
  'ownership.list': on('audit', 'setting:owner.', 'person', 'channel', 'session'),
  'equipment.wordings': on('audit', 'wording'),
  'equipment.rules': on('audit', 'person', 'source'),

  'storedFiles.list': storedFiles,
  'storedFiles.get': storedFiles,
  'storedFiles.usage': storedFiles,
  'storedFiles.held': on('audit', 'files'),

  'audit.search': { ...on('audit'), delayMs: busyListMs },
  'audit.checkpoint': on('checkpoint', 'setting:audit.disputes', 'node'),
  'auditForwarding.status': on('audit', 'setting:audit.forwarding.progress'),

  'ca.status': {
    ...on('audit', 'session', 'edge', 'node'),
    at: ({ result }) => [result?.former?.endsAt],
  },
  // The expiry of a certificate raises an alert.
  'certificate.status': {
    ...on('audit', 'alert', 'certificates', 'setting', 'edge', 'node'),
    edgeIntervalMs: 5_000,
  },
  'edges.former': on('audit', 'former_edge'),
  'copies.get': on('alert'),

  'settings.get': on('audit'),
  'settings.previewDirectRetention': on('setting:policy'),
  'settings.node': on('audit'),
  'alerts.config': on('audit', 'channel', 'person', 'node'),
  'alerts.resolved': { ...on('alert'), at: ({ now }) => [now + resolvedAlertsMs] },
  'backups.status': on('backup', 'alert', 'setting', 'audit'),
  'backups.list': on('backup', 'audit', 'setting:backup-proofs'),
  'backupTarget.status': on('backup', 'audit', 'node', 'edge'),
} satisfies Declarations
