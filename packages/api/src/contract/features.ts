/**
 * The first version that supports each feature. Every version gate between nodes names a row of this table.
 *
 * Never change a released row: the state machine reads it, so replicas would diverge. Versions are in semver order, so a release
 * candidate lacks the features of its release, unless their rows name the candidate.
 */
export const features = {
  /** The state machine has only the rules that apply once every member runs this version. */
  currentRules: '0.5.0',

  // Every running node has these. The state machine reads them, because a log entry that an older cluster left unapplied must have
  // the same result as on the replicas that applied it.
  /** The state machine checks who proposes a command, and which history a membership change exposes. */
  accessRules: '0.2.0',
  fileRetention: '0.2.0',
  /** Erasing a user also removes the name from notices and files. */
  nameScrubbing: '0.3.0',
  scopedGrants: '0.3.0',
  totpResync: '0.3.0',

  // These identify the release that wrote a courier file or a backup.
  edgeNodes: '0.2.0',
  /** The log command that carries any operation, and entries of any kind at edge nodes. */
  genericOperations: '0.3.0',
  /** Key rotation leaves the files of a backup unchanged. */
  immutableBackupFiles: '0.3.0',

  accountLanguage: '0.4.0',
  /** The state table of alarms: revisions, requests for help and recipients who follow the channel. */
  alarmLifecycle: '0.4.0',
  /** Escalation targets are limited by their author's access, and announced in the channel. */
  escalationAccess: '0.4.0',
  /** The core forwards pages of unreplicated channels to the pagers at an edge node. */
  forwardedPages: '0.4.0',
  /** Rules that post alarms, and mutes of the newer facility-wide alerts that survive a failover. */
  alertAlarms: '0.4.0',
  /** A node hashes the backup copy that it has received. */
  backupReadBack: '0.4.0',
  backupSshKeyRotation: '0.4.0',
  bootLoaderUpdates: '0.4.0',
  /** A member accepts the failover tokens and the origins of the other members' pages. */
  browserFailover: '0.4.0',
  /** The programs that post alerts and escalations cannot be disabled. */
  builtInPrograms: '0.4.0',
  /** A cached directory password is stored with the user's names that include a domain. */
  cachedQualifiedNames: '0.4.0',
  /** The queue of alert mails for deferred recipients is replicated. */
  deferredMail: '0.4.0',
  /** Duty roles, maintenance silences, repeated escalation and alarms that ring again. */
  dutyRoles: '0.4.0',
  /** An edge node announces changes of its alerts. An older core closes the link at that frame. */
  edgeAlertReports: '0.4.0',
  /** A silent program raises an alarm. An older core closes an edge node's link at a report of beats. */
  heartbeats: '0.4.0',
  /** Messages from equipment have `data.intake`, which limits an all-clear to the reports that its node knew. */
  intakeData: '0.4.0',
  /** A repeated import updates the text of stored messages. */
  importEdits: '0.4.0',
  /** The allowed addresses of equipment can be changed. */
  equipmentAddresses: '0.4.0',
  jobListing: '0.4.0',
  /** An edge node receives the changed members of a channel or group instead of the whole list. */
  memberDeltas: '0.4.0',
  /** Devices and outgoing webhooks have assigned channels, and a channel role does not outlast a membership through a group. */
  membershipOrigins: '0.4.0',
  /** Linking or unlinking an account revokes the credentials of its previous holder. */
  linkRevocation: '0.4.0',
  /** The audit events of failed updates have the outcome `refused`. */
  failedUpdateOutcomes: '0.4.0',
  /** The card settings `backups`, `searchDomains` and `clientId`. */
  networkBonds: '0.4.0',
  /** Without a quorum, a site gets unstored alarms and a gateway gets sessions. The log records their use and closed links afterwards. */
  readOnlyLinks: '0.4.0',
  /** A relay reports its alerts, and accepts power and boot loader requests. */
  relayCalls: '0.4.0',
  restoreDrills: '0.4.0',
  /** A node reports its security state and its disk recovery key. */
  securityReport: '0.4.0',
  sharedAddress: '0.4.0',
  /** An edge node receives the ringing rules of its channels, and posts its own alerts. */
  siteAlertRules: '0.4.0',
  /** An edge node receives the names of its devices' assigned channels. */
  deviceRoutes: '0.4.0',
  siteCertificates: '0.4.0',
  /** The core sends update bundles to edge nodes and relays. */
  siteUpdates: '0.4.0',
  /** The core accepts a device's signature for both parts of a message that an edge node has split into text and files. */
  splitMessages: '0.4.0',
  /** The audit event `sso.configured` names `idTokenOnly` and `trustPromptLogin`. */
  ssoOptions: '0.4.0',
  /** Replies that appear only in their thread, and each user's unread threads. */
  threadOnlyReplies: '0.4.0',
  /** An undelivered message stores its whole operation, and staff can resend a program's. */
  undeliveredOperations: '0.4.0',
  /** The audit log records only the scheme and host of an outgoing webhook. */
  urlRedaction: '0.4.0',

  /** Notices of staff access cannot be changed, and a self-appointed manager acts by role. */
  accessNotices: '0.5.0',
  /** Handing back an alarm, escalating it early, and "seen safe" in a roll call. */
  alarmActions: '0.5.0',
  /** The 4 alarm states, shelving, and the rules of sources. */
  alarmStates: '0.5.0',
  /** A duty plan as a cycle of days, intended gaps, and overrides that name the person whom they replace. */
  dutyCycles: '0.5.0',
  /** Nodes record rings and skipped people. An older core closes an edge node's link at a batch of them. */
  alarmTimeline: '0.5.0',
  /** Running and failed backup tests are recorded. */
  backupTests: '0.5.0',
  /** The holders of duty roles are recorded, and told of every change. */
  dutyHistory: '0.5.0',
  /** Direct conversations can follow the facility's retention. */
  directRetention: '0.5.0',
  /** Escalations and undelivered messages follow the deletion, correction and retention of their originals. */
  linkedCopies: '0.5.0',
  /** A duty role records its creator, whose number of roles is limited. */
  dutyQuota: '0.5.0',
  /** A node with the join key gets an invitation without an owner. */
  joinKey: '0.5.0',
  /** Entries and alerts carry their text as an ID with values. */
  nodeTexts: '0.5.0',
  /** The alert `device-session-ending` is facility-wide. */
  sessionAlerts: '0.5.0',
  /** A browser's session records the origin at which it was opened. */
  sessionOrigins: '0.5.0',
  /** Disconnecting a source needs the right to assign it, every program has assigned channels, and escalation targets record their author. */
  sourceGuard: '0.5.0',
  /** A thread is no longer unread once its unread replies are deleted or moved to the channel. */
  threadUnreadCleanup: '0.5.0',
} as const

export type Feature = keyof typeof features
