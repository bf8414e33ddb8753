import type { RecordKind } from './effects.ts'
import { identitiesColumn } from './identities/identity.ts'

/** What memory holds of each table. Columns are named where a table has others too, which only queries need. */
export const select = {
  person: `SELECT id, no, name, displayName, role, kind, status, mustChange, createdAt, updatedAt, lastSeenAt, factorAskedAt, factorOverdue, factorResetBy, pastClosedAt, pastClosedBy, can, networks, pushTo, pushCa, (SELECT json_group_array(DISTINCT kind) FROM factor WHERE personId = person.id) AS factors, ${identitiesColumn} FROM person`,
  group: 'SELECT * FROM "group"',
  channel: 'SELECT * FROM channel',
  session: 'SELECT * FROM session',
  device:
    'SELECT id, personId, name, platform, site, thumbprint, extraKeys, status, expiresAt, lastSeenAt FROM device',
  setting: 'SELECT key, value, version FROM setting',
  node: 'SELECT id, name, site, fingerprint, addedAt, address, httpsPort, peerPort, raftPort, memberId, version, auditKey, peerKey FROM node',
  edge: 'SELECT id, no, name, channels, groups, days, createdBy, createdAt, expiresAt, key, joinedAt, version, node, remote, metAt, awayAt, isRelay, isGateway, names, line FROM edge',
} as const satisfies Partial<Record<RecordKind, string>>

const firstReadable = (filter: string) =>
  ['reads_from', 'closed_past'].map(
    (table) =>
      `SELECT p.no, r.seq FROM ${table} r JOIN person p ON p.id = r.personId WHERE r.channelId = ?${filter}`,
  )
const memberQueries = (filter: string) => ({
  byGroup: `SELECT p.no, g.groupId FROM channel_group c JOIN group_member g ON g.groupId = c.groupId JOIN person p ON p.id = g.personId WHERE c.channelId = ?${filter} ORDER BY g.groupId DESC`,
  byName: `SELECT p.no, m.role, m.origin FROM channel_member m JOIN person p ON p.id = m.personId WHERE m.channelId = ?${filter}`,
  firstReadable: firstReadable(filter),
})

/** The rows that define a channel's members. Stored notices list people in the order of `all`, so it must not change. */
export const selectMembers = { all: memberQueries(''), one: memberQueries(' AND p.id = ?') }
