/**
 * What one person, one address or one device may use of a node, so that nobody can use up what is there for all. The bounds
 * of a single message, page or list are in limits.ts. Each node counts by itself.
 */

/** Who a budget belongs to. An address is an IPv4 address or an IPv6 network of /64; loopback has none but `edgeLines`. */
export type Holder = 'person' | 'address' | 'device' | 'everybody'

/** Filled up again all the time: `burst` at once, `perSecond` on and on. */
export interface Rate {
  of: Holder
  burst: number
  perSecond: number
  /** A service gets no more of it than a person. */
  isSameForServices?: true
  unit: string
  why: string
}

/** So much at the same time. */
export interface Share {
  of: Holder
  atOnce: number
  unit: string
  why: string
}

const kb = 1024
const mb = 1024 * 1024

export const rates = {
  frames: {
    of: 'person',
    burst: 1000,
    perSecond: 200,
    unit: 'frames; each 16 KB received or delivered to channel members counts as one more',
    why: 'The burst covers the queue of a phone that was offline for a day. The rate is far above typing speed.',
  },
  steps: {
    of: 'person',
    burst: 64,
    perSecond: 500,
    unit: 'frames processed; a request and each call count as 4. Excess frames are delayed, never refused',
    why: 'Spreads a burst over a few seconds. Unthrottled, it would use both CPU cores of a small machine.',
  },
  readBytes: {
    of: 'person',
    burst: 128 * mb,
    perSecond: 4 * mb,
    unit: 'bytes of messages and presence data requested by clients',
    why: 'Allows the initial sync of a new device, and throttles a client that reads continuously.',
  },
  searching: {
    of: 'person',
    burst: 10_000,
    perSecond: 100,
    unit: 'milliseconds of search time',
    why: 'A search takes about 10 ms on the search thread, which all users share.',
  },
  storedBytes: {
    of: 'person',
    burst: 64 * mb,
    perSecond: 64 * kb,
    unit: 'bytes of messages',
    why: 'Limits one user to about 5 GB of disk space per day.',
  },
  calls: {
    of: 'person',
    burst: 1000,
    perSecond: 50,
    unit: 'API calls; each 16 KB of response counts as one more',
    why: 'A UI page needs about 12 calls. A script can sustain 50 per second.',
  },
  alarms: {
    of: 'device',
    burst: 1000,
    perSecond: 2,
    unit: 'alarms received without a token',
    why: 'Keeps channels readable. Further alarms wait in the spool. The devices of one program together get 10 times as much.',
  },
  requests: {
    of: 'address',
    burst: 2000,
    perSecond: 100,
    unit: 'unauthenticated requests; each call in a batch counts as 1',
    why: 'A page loads about 40 files, and dozens of browsers may share an address.',
  },
  handshakes: {
    of: 'address',
    burst: 1000,
    perSecond: 50,
    unit: 'new connections',
    why: 'A TLS handshake costs about 1 ms of CPU time. A higher `maxConnectionsPerAddress` raises this quota and `requests` in proportion.',
  },
  allLineHour: {
    of: 'everybody',
    burst: 200,
    perSecond: 0.055,
    unit: 'thousandths of an edge link’s hourly text quota, for sign-ins, other unauthenticated requests and unknown tokens',
    why: 'Reserves half of the text quota for signed-in users, however many addresses send requests.',
  },
  lineCalls: {
    of: 'person',
    burst: 200,
    perSecond: 0.056,
    isSameForServices: true,
    unit: 'thousandths of an edge link’s hourly text quota, for messages that are not urgent and for API calls',
    why: 'Limits one user to half of the text quota. The edge node answers reads from its replica once half of this budget is used, so that an open page leaves capacity for messages.',
  },
} as const satisfies Record<string, Rate>

export const shares = {
  openCalls: {
    of: 'person',
    atOnce: 64,
    unit: 'API calls whose response the client has not read yet',
    why: 'Unread responses stay in memory.',
  },
  transfers: {
    of: 'person',
    atOnce: 64,
    unit: 'file uploads and downloads',
    why: 'Each uses up to 1 MB of memory. A browser opens 6 connections.',
  },
  searches: {
    of: 'person',
    atOnce: 4,
    unit: 'searches',
    why: 'The UI repeats the search as the user types.',
  },
  heldBack: {
    of: 'person',
    atOnce: 64,
    unit: 'rate-limited calls whose response is delayed by up to 1 s; further calls get no response',
    why: 'A client that retries immediately would keep the node busy with error responses.',
  },
  unreadBytes: {
    of: 'person',
    atOnce: 8 * mb,
    unit: 'bytes of responses that the client has not read yet; per address for unauthenticated clients',
    why: 'A few large responses use as much memory as many small ones.',
  },
  receivedBytes: {
    of: 'person',
    atOnce: 8 * mb,
    unit: 'bytes of API calls and checksummed uploads being received',
    why: 'An incomplete request body stays in memory for 1 minute.',
  },
  openBodyBytes: {
    of: 'address',
    atOnce: 8 * kb,
    unit: 'bytes of one unauthenticated call',
    why: 'Signing in needs 1 KB.',
  },
  openFrames: {
    of: 'address',
    atOnce: 16,
    unit: 'frames on one connection before authentication',
    why: 'Authentication needs one frame.',
  },
  allReceivedBytes: {
    of: 'everybody',
    atOnce: 64 * mb,
    unit: 'bytes counted by `receivedBytes`, and of unauthenticated calls',
    why: 'Stops many users together from exhausting memory.',
  },
  openConnections: {
    of: 'address',
    atOnce: 200,
    unit: 'unauthenticated connections; further connections wait, and idle ones are closed to admit them',
    why: 'A fast sender uses 300 KB of memory. A higher `maxConnectionsPerAddress` raises this limit to 20 % of that setting.',
  },
  signedInConnections: {
    of: 'person',
    atOnce: 80,
    unit: 'authenticated connections; further ones count against the `openConnections` of their address',
    why: 'A fast sender uses 300 KB of memory.',
  },
  silentConnections: {
    of: 'address',
    atOnce: 1000,
    unit: 'new connections that have sent no data yet, in a facility with relays',
    why: 'The first bytes tell the node whether a relay forwarded the connection, and for which client.',
  },
  edgeLines: {
    of: 'address',
    atOnce: 8,
    unit: 'edge links that have not authenticated yet',
    why: 'A node accepts 50 in total. An edge node authenticates immediately.',
  },
  lineQuestions: {
    of: 'address',
    atOnce: 1000,
    unit: 'unauthenticated requests and unknown tokens queued for the link at an edge node; 4 are in flight',
    why: 'More requests in flight would saturate a slow link.',
  },
  allLineQuestions: {
    of: 'everybody',
    atOnce: 10_000,
    unit: 'requests counted by `lineQuestions`; 32 are in flight',
    why: 'When a gateway fails, all its clients fail over to another one at once.',
  },
  setAside: {
    of: 'person',
    atOnce: 1000,
    unit: 'undelivered messages from one edge node, counted across the facility',
    why: 'An edge node could forge them. Further messages stay on the edge node until the user posts or discards some.',
  },
  proofs: {
    of: 'device',
    atOnce: 16_384,
    unit: 'used DPoP proofs in the replay cache, kept for 4 minutes each',
    why: 'A device that sends more than 60 proofs per second is refused; other devices are not affected.',
  },
} as const satisfies Record<string, Share>

export type RateName = keyof typeof rates
export type ShareName = keyof typeof shares
export type BudgetName = RateName | ShareName
