/**
 * The first version that supports each feature. Every version gate between nodes names a row of this table.
 *
 * A gate lasts for 1 release. Once the previous release has the feature, delete its row and gates, and raise `currentRules` to that
 * release. Versions are in semver order, so a release candidate lacks the features of its release, unless their rows name the candidate.
 */
export const features = {
  /** The state machine has only the rules that apply once every member runs this version. */
  currentRules: '0.5.0',
  /** Confirmed wordings, and the settings of a source and its rules that 0.5.0 lacks. */
  sourceWordings: '0.6.0',
  /** The alarm rules read `begins`, `severity`, `wording` and `isWholeGroup`, and compare keys without case. */
  followState: '0.6.0',
  /** An alarm can wait, ask each duty role, or ask only those on shift. */
  alarmRouting: '0.6.0',
  /** A taken fault rings again when it has no owner, and does not expire. */
  faultOwners: '0.6.0',
  /** Nodes exchange the receipts of devices, timelines have `delivered`, and an all-clear can have `noFault`. */
  alarmReceipts: '0.6.0',
  /** Each listed address of a device has its own heartbeat. */
  addressHeartbeats: '0.6.0',
  /** A core node spools the alarms of a gateway's clients. */
  delegatedSpool: '0.6.0',
  /** The audit events of edits, deletions and silences have no hash of a text. */
  auditWithoutHashes: '0.6.0',
  /** Retention posts a recent notice of staff access again instead of removing it. */
  keptAccessNotices: '0.6.0',
  /** The files' keys are stored encrypted. */
  sealedFileKeys: '0.6.0',
  /** A password change, or the use of a recovery code, ends the credentials that the previous password could create. */
  passwordChange: '0.6.0',
  /** The state records since when owners and security officers need a second factor. */
  staffFactor: '0.6.0',
  /** The state machine makes a forward's quote, and keeps it current. */
  forwards: '0.6.0',
  /** A chat bot becomes a source with its first alarm. */
  rungSources: '0.6.0',
  /** Lost changes are recorded and their withdrawals applied again; a restart's audit event can have `requestedAt`. */
  lostChanges: '0.6.0',
  /** Programs, delivery rules and outgoing connections have an owner, and pause when that person loses the right to them. */
  ownership: '0.6.0',
  /** Imports and update bundles are uploaded with tus. */
  tusUploads: '0.6.0',
  /** An unread thread has `since`, can be read in part, and follows a mention or a last file that is removed. */
  exactThreads: '0.6.0',
  /** The change of a preference that was made last wins. */
  preferenceOrder: '0.6.0',
  /** Alerts reach the owners and operators without a delivery rule. */
  defaultDelivery: '0.6.0',
  /** An owner accepts a new CA of the site certificate, and its certificate waits for that. */
  acceptedAnchors: '0.6.0',
  /** An approved browser has a key for each origin. */
  extraDeviceKeys: '0.6.0',
  /** An owner can point a directory account at the user's new ID, and a held sync counts such accounts. */
  directoryReconnect: '0.6.0',
} as const

export type Feature = keyof typeof features
