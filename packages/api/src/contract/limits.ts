import { clientLimits } from './client-limits.ts'

/** Named bounds of everything that crosses a border. Bytes are UTF-8 bytes, counts are entries, times end in Ms. */
export const limits = {
  ...clientLimits,
  /** `sync` and `history` frames of one connection that are not answered yet; more are refused with `busy`. */
  inflightReads: 256,
  /**
   * Bytes waiting in one connection's socket before it is told to resync. While so much waits nothing more is read from
   * it, so that a client that sends requests and does not read the answers costs no more.
   */
  connectionQueueBytes: 1024 * 1024,
  /** Bytes of a page's entries after which it ends early, with `more`; at least one entry is in it. */
  pageBytes: 1024 * 1024,
  /** Characters of a channel's last message in `ready`, and the channels that get one. */
  previewCharacters: 100,
  /** The beginning of a Markdown message that is parsed for its preview. */
  previewSourceCharacters: 1000,
  previewChannels: 100,
  /** Newest entries of a channel that are searched for unread urgent messages. */
  urgentScanEntries: 50_000,
  /** Levels of objects and arrays in a frame or in the input of a call. Deeper parts of JSON from equipment are kept as text. */
  jsonDepth: 64,
  /** A tRPC request body. */
  httpBodyBytes: 1024 * 1024,
  /** Commands waiting for the log. Beyond it only people who have none waiting are taken; others get `busy`. */
  logQueue: 20_000,
  /** Those of one person. */
  logQueuePerPerson: 5000,
  /** Commands in one batch of the log, and their characters: everybody waits for the batch before. */
  batchCommands: 256,
  batchCharacters: 256 * 1024,
  /** Messages in 1 request for receipt counts. */
  receiptMessages: 50,
  /** People in one part of an import: each password costs some 25 ms, and the answer has to be there in time. */
  importPeople: 25,
  /** People in one call of an import's dry run. */
  checkPeople: 100,
  /** A CSV file or workbook with people to import. */
  importFileBytes: 16 * 1024 * 1024,
  /** Non-empty rows of such a file. */
  importRows: 50_000,
  /** Annotations, such as reactions and their removals, of one message: in total, and by one user. */
  annotationsPerMessage: 2000,
  annotationsPerPerson: 40,
  /** People and groups that one message mentions; further names stay text. */
  messageMentions: 100,
  /** Saved messages of one user, in all channels together. */
  savedMessages: 200,
  /** Unread threads of one user in one channel; the oldest mark is dropped. */
  unreadThreads: 20,
  /** Files of one message. */
  messageFiles: 20,
  /** One file, unless the facility's policy says less. */
  fileBytes: 16 * 1024 ** 3,
  /** One file that an edge node queues during an outage. */
  queuedFileBytes: 100 * 1024 ** 2,
  /** Later messages of a channel wait this long for the upload of a queued file, and then overtake its message. */
  queuedFileOrderMs: 60_000,
  /** Files in an edge node's cache. */
  cachedFiles: 20_000,
  /** One file that an edge node prefetches. */
  prefetchFileBytes: 5 * 1024 ** 2,
  /** Age of a message whose files an edge node prefetches. */
  prefetchAgeMs: 7 * 86_400_000,
  /** People in a direct conversation, including its creator. */
  directPeople: 8,
  /** Channels that new people join. */
  defaultChannels: 20,
  /** Channels that a user with the role `member` creates, including archived ones. */
  memberChannels: 100,
  /** A profile picture. */
  profilePictureBytes: 16 * 1024,
  statusLength: 100,
  displayNameLength: 120,
  topicLength: 500,
  passwordLength: 256,
  passwordMinLength: 10,
  branchLength: 128,
  searchLength: 200,
  /** Connections of one node. */
  connections: 20_000,
  /** Connections of one person. */
  connectionsPerPerson: 64,
  /** Time for a new connection to authenticate. */
  authTimeoutMs: 10_000,
  /** A connection that sends nothing for so long is pinged, and closed when it stays silent as long again. */
  silenceMs: 45_000,
  sessionMs: 30 * 24 * 3600_000,
  /** The default of the facility setting `offlineSignInHours`. */
  siteSignInMs: 72 * 3600_000,
  retentionDaysMax: 3650,
  /** A signed checkpoint of the audit log with all its lines. */
  checkpointBytes: 16 * 1024,
} as const

/** Of queries on the client protocol. */
export const queryLimits = {
  /** Subscriptions and unanswered queries of one connection. */
  openQueries: 256,
  /** The input of a `query` frame, as JSON. */
  queryInputBytes: 16 * 1024,
  /** The data of a `result` frame. A larger one would delay the messages behind it. */
  resultBytes: 32 * 1024,
  /** The people in one lookup of profiles or presence. */
  lookupPeople: 100,
} as const
