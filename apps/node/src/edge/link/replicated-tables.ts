/** Declares for every table and column of cluster.db whether edge nodes replicate it. */
import type { ClusterTable, Row } from '@holdfast/db'

interface Columns<Column> {
  columns: readonly Column[]
  excluded?: readonly Column[]
}

interface RecordTable<Column> extends Columns<Column> {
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

/** Tables that are sent row by row, in this order. A record is an array, so a new column goes last in `columns`. */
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
      'extraKeys',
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
    columns: [
      'personId',
      'clientId',
      'channelId',
      'body',
      'priority',
      'at',
      'node',
      'reason',
      'format',
      'operation',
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
      'isRollCall',
      'revision',
      'revisionSeq',
      'textSeq',
      'digest',
      'reportedAt',
      'clearedAt',
      'timer',
      'help',
      'isEscalationTaken',
      'copiedRevision',
      'escalatedHelp',
      'firstTakenAt',
      'wasSilenced',
      'state',
      'fault',
      'earlier',
      'handedBack',
      'escalatedEarly',
      'seenSafe',
    ],
  },
  acknowledgement: { scope: 'custom', columns: ['personNo', 'alarmId', 'at', 'site'] },
  source: {
    scope: 'custom',
    columns: [
      'id',
      'rules',
      'presets',
      'keysSpanTopics',
      'isLog',
      'encoding',
      'alarmRule',
      'heartbeatEveryMs',
      'heartbeatSetAt',
      'channels',
      'snmpUser',
      'routes',
    ],
    excluded: ['version', 'examples', 'hasRung'],
  },
  // The text may come from a channel that the edge node does not replicate.
  wording: {
    scope: 'custom',
    columns: ['sourceId', 'id', 'rule'],
    excluded: ['text', 'confirmedBy', 'confirmedAt'],
  },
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
type Listed<Table, List> = Extract<Table[List & keyof Table], readonly unknown[]>[number]
type Undeclared<T extends ClusterTable> = T extends keyof Declared
  ? `${T}.${Exclude<keyof Row<T> & string, Listed<Declared[T], 'columns' | 'excluded'>>}`
  : Exclude<T, ExcludedTables[keyof ExcludedTables]>
type None<T extends never> = T
/** A type error here names a table or column that is neither replicated nor excluded. */
type _Complete = None<Undeclared<ClusterTable>>

export type ReplicatedKind = keyof typeof records
export const replicated: Record<ReplicatedKind, RecordTable<string>> = records
export const replicatedKinds = Object.keys(records) as ReplicatedKind[]

/** A record's columns in wire order. */
export const columnsOf = <Kind extends ReplicatedKind>(kind: Kind) =>
  replicated[kind].columns as readonly Listed<Declared[Kind], 'columns'>[]
