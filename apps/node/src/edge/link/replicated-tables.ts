/** Declares for every table and column of cluster.db whether edge nodes replicate it. */
import type { Feature } from '@holdfast/api/contract/features'
import type { ClusterTable, Row } from '@holdfast/db'
import { supports } from '../../state/feature-gates.ts'

interface Columns<Column> {
  columns: readonly Column[]
  excluded?: readonly Column[]
}

interface RecordTable<Column> extends Columns<Column> {
  /** Of a new table: older edge nodes receive none of its records. */
  since?: Feature
  /** Columns of later releases, oldest first. They follow `columns` on the wire, and older edge nodes do not receive them. */
  added?: readonly (readonly [Column, Feature])[]
  /**
   * The rows that an edge node receives:
   * - `signedIn`: those of users with a session there. The key must start with `personId`.
   * - `siteUsers`: also those of users who can sign in there during an outage.
   * - `custom`: `Replicator` has a rule for the table.
   */
  scope: 'all' | 'signedIn' | 'siteUsers' | 'custom'
  /** A unique column whose value can pass from one row to another. */
  unique?: Column
  /** A full copy does not empty the table first. */
  keepsRows?: true
}

/** Tables that are sent row by row, in this order. A record is an array, so released `columns` must never change. */
const records = {
  setting: { scope: 'custom', columns: ['key', 'value', 'version', 'updatedAt'] },
  node: {
    scope: 'all',
    unique: 'name',
    columns: [
      'id',
      'name',
      'site',
      'fingerprint',
      'certificate',
      'addedAt',
      'address',
      'httpsPort',
      'peerPort',
      'version',
    ],
    excluded: ['raftPort', 'memberId', 'auditKey', 'peerKey'],
  },
  former_edge: {
    scope: 'all',
    columns: ['id', 'no', 'name', 'removedAt', 'trustedAt', 'lostAt'],
  },
  person: {
    scope: 'all',
    unique: 'name',
    keepsRows: true,
    columns: [
      'id',
      'no',
      'name',
      'displayName',
      'role',
      'kind',
      'status',
      'mustChange',
      'createdAt',
      'updatedAt',
      'factorAskedAt',
      'factorOverdue',
      'can',
      'networks',
      'pastClosedAt',
    ],
    // Credentials, activity, account recovery and outgoing webhooks stay at the core.
    excluded: [
      'passwordHash',
      'failedLogins',
      'lockedUntil',
      'lastSeenAt',
      'factorResetBy',
      'pastClosedBy',
      'heldSince',
      'pushTo',
      'pushCa',
    ],
  },
  profile: { scope: 'custom', columns: ['id', 'picture', 'status'] },
  picture: { scope: 'custom', keepsRows: true, columns: ['id', 'digest', 'data'] },
  // Only for mentions: a channel arrives with its resolved members.
  group: {
    scope: 'all',
    unique: 'name',
    columns: ['id', 'name', 'createdAt'],
    excluded: ['description'],
  },
  device: {
    scope: 'custom',
    unique: 'thumbprint',
    columns: [
      'id',
      'personId',
      'name',
      'platform',
      'site',
      'thumbprint',
      'publicKey',
      'status',
      'expiresAt',
      'enrolledAt',
    ],
    excluded: ['certificate', 'serial', 'tags', 'decidedAt', 'decidedBy', 'lastSeenAt'],
  },
  session: {
    scope: 'custom',
    unique: 'tokenHash',
    columns: [
      'id',
      'personId',
      'tokenHash',
      'deviceId',
      'createdAt',
      'expiresAt',
      'provenAt',
      'shownOn',
      'usedAt',
    ],
    excluded: ['userAgent', 'remote', 'browser', 'trusts', 'origin'],
  },
  channel: {
    scope: 'custom',
    unique: 'name',
    keepsRows: true,
    columns: [
      'id',
      'no',
      'kind',
      'name',
      'topic',
      'directKey',
      'floor',
      'retentionDays',
      'fileRetentionDays',
      'archivedAt',
      'createdBy',
      'createdAt',
    ],
    // The edge node derives these from its entries.
    excluded: ['head', 'lastAt'],
  },
  set_aside: {
    scope: 'signedIn',
    columns: ['personId', 'clientId', 'channelId', 'body', 'priority', 'at', 'node', 'reason'],
    added: [
      ['format', 'undeliveredOperations'],
      ['operation', 'undeliveredOperations'],
    ],
  },
  preference: { scope: 'siteUsers', columns: ['personId', 'channelId', 'value'] },
  alarm_recipients: { scope: 'custom', columns: ['id', 'people'] },
  alarm: {
    scope: 'custom',
    columns: [
      'id',
      'channelNo',
      'seq',
      'senderNo',
      'alarmKey',
      'priority',
      'at',
      'withinMs',
      'ackFrom',
      'escalates',
      'step',
      'grouped',
      'isMixed',
      'reminders',
      'reminderId',
      'takenBy',
      'takenAt',
      'closeReason',
      'closedBy',
      'closedAt',
    ],
    added: [
      ['isRollCall', 'alarmLifecycle'],
      ['revision', 'alarmLifecycle'],
      ['revisionSeq', 'alarmLifecycle'],
      ['textSeq', 'alarmLifecycle'],
      ['digest', 'alarmLifecycle'],
      ['reportedAt', 'alarmLifecycle'],
      ['clearedAt', 'alarmLifecycle'],
      ['timer', 'alarmLifecycle'],
      ['help', 'alarmLifecycle'],
      ['isEscalationTaken', 'alarmLifecycle'],
      ['copiedRevision', 'alarmLifecycle'],
      ['escalatedHelp', 'alarmLifecycle'],
      ['firstTakenAt', 'alarmLifecycle'],
      ['wasSilenced', 'alarmLifecycle'],
      ['state', 'alarmStates'],
      ['fault', 'alarmStates'],
      ['earlier', 'alarmStates'],
      ['handedBack', 'alarmActions'],
      ['escalatedEarly', 'alarmActions'],
      ['seenSafe', 'alarmActions'],
    ],
  },
  acknowledgement: { scope: 'custom', columns: ['personNo', 'alarmId', 'at', 'site'] },
} as const satisfies { [T in ClusterTable]?: RecordTable<keyof Row<T>> }

/** Tables with their own encoding. A new column needs a change there. */
export const encodedTables = {
  // entry-codec.ts
  message: {
    columns: [
      'key',
      'sender',
      'clientId',
      'at',
      'kind',
      'priority',
      'target',
      'revision',
      'body',
      'files',
      'writtenAt',
      'edge',
      'data',
    ],
  },
  // `marks` and `branches` of a `StateFrame`
  mark: { columns: ['channelNo', 'personNo', 'delivered', 'read'], excluded: ['index'] },
  branch: { columns: ['no', 'id', 'at', 'entries', 'index', 'isWhole'] },
  branch_head: { columns: ['channelNo', 'branchNo', 'head'] },
  // channel-lists.ts and group-members.ts in ../replica
  channel_member: { columns: ['channelId', 'personId', 'role'], excluded: ['addedAt', 'origin'] },
  reads_from: { columns: ['channelId', 'personId', 'seq'] },
  pin: { columns: ['key'] },
  group_member: { columns: ['groupId', 'personId'] },
} as const satisfies { [T in ClusterTable]?: Columns<keyof Row<T>> }

/** Tables that are not replicated, by reason. */
interface ExcludedTables {
  logState: 'applied' | 'change' | 'log_position' | 'origin' | 'held_batch'
  credentials: 'identity' | 'factor' | 'recovery_code' | 'browser' | 'invitation' | 'grant' | 'file_key'
  administration: 'edge' | 'edge_person' | 'device_connection' | 'offline_alert' | 'last_site'
  audit: 'audit_event' | 'checkpoint'
  checkedByCore: 'former_name' | 'settled_message' | 'file_sum'
  fetchedOnDemand: 'file' | 'notice' | 'alarm_event' | 'duty_period'
  resolvedInMemberLists: 'channel_group' | 'closed_past'
  derivedFromEntries: 'file_use' | 'reference'
}

type Declared = typeof records & typeof encodedTables
type Listed<Table, List> = NameOf<Extract<Table[List & keyof Table], readonly unknown[]>[number]>
type Undeclared<T extends ClusterTable> = T extends keyof Declared
  ? `${T}.${Exclude<keyof Row<T> & string, Listed<Declared[T], 'columns' | 'added' | 'excluded'>>}`
  : Exclude<T, ExcludedTables[keyof ExcludedTables]>
type NameOf<Item> = Item extends readonly [infer Column, Feature] ? Column : Item
type None<T extends never> = T
/** A type error here names a table or column that is neither replicated nor excluded. */
type _Complete = None<Undeclared<ClusterTable>>

export type ReplicatedKind = keyof typeof records
export const replicated: Record<ReplicatedKind, RecordTable<string>> = records
export const replicatedKinds = Object.keys(records) as ReplicatedKind[]

/** A record's columns in wire order: all of them, or those that an edge node of `version` receives. */
export function columnsOf<Kind extends ReplicatedKind>(kind: Kind, version?: string) {
  const { since, columns, added = [] } = replicated[kind]
  const has = (feature: Feature) => version === undefined || supports(version, feature)
  const later = added.flatMap(([column, feature]) => (has(feature) ? [column] : []))
  return (since === undefined || has(since) ? [...columns, ...later] : []) as Listed<
    Declared[Kind],
    'columns' | 'added'
  >[]
}
