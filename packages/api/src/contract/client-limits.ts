/** The part of `limits` that the SDK reads. A bundler cannot drop an object's unused fields, so the browser SDK imports only these. */
export const clientLimits = {
  /** A message's text. */
  bodyBytes: 32 * 1024,
  /** One WebSocket message from a client; holds at least one largest body with every character escaped. */
  frameBytes: 256 * 1024,
  /** Frames in one array from a client. */
  framesPerArray: 256,
  /** Sends of one connection that are not acknowledged yet; more are refused with `busy`. */
  inflightSends: 1024,
  /** Entries in one page of history or resume. */
  pageEntries: 200,
  /** Channels named in one `sync` frame. */
  syncChannels: 1000,
  /** Unread messages counted in one channel; so many stands for so many or more. */
  unreadMessages: 100,
  /** Ranges of unread messages in one channel's state. */
  unreadRanges: 200,
  /** Rows in one page of a list. */
  listRows: 500,
  /** The longest deadline for an acknowledgement: 7 days. */
  ackDeadlineMs: 604_800_000,
  alarmKeyLength: 200,
  /** One that is uploaded in one request, and needs no address to be continued at. */
  wholeFileBytes: 512 * 1024,
  nameLength: 64,
  clientIdLength: 64,
} as const
