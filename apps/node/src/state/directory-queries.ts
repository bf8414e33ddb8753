import type { RecordKind } from './effects.ts'
import { identitiesColumn } from './identities/identity.ts'

/** What memory holds of each table. Columns are named where a table has others too, which only queries need. */
export const select = {
  person: `SELECT id, no, name, displayName, role, kind, status, mustChange, failedLogins, lockedUntil, createdAt, updatedAt, lastSeenAt, factorAskedAt, factorOverdue, factorResetBy, pastClosedAt, pastClosedBy, can, networks, pushTo, pushCa, (SELECT json_group_array(DISTINCT kind) FROM factor WHERE personId = person.id) AS factors, ${identitiesColumn} FROM person`,
  group: 'SELECT * FROM "group"',
  channel: 'SELECT * FROM channel',
  session: 'SELECT * FROM session',
  device: 'SELECT id, personId, name, platform, site, thumbprint, status, expiresAt, lastSeenAt FROM device',
  setting: 'SELECT key, value, version FROM setting',
  node: 'SELECT id, name, site, fingerprint, addedAt, address, httpsPort, peerPort, raftPort, memberId, version, auditKey, peerKey FROM node',
  edge: 'SELECT id, no, name, channels, groups, days, createdBy, createdAt, expiresAt, key, joinedAt, version, node, remote, metAt, awayAt, isRelay, isGateway, names, line FROM edge',
} as const satisfies Partial<Record<RecordKind, string>>
