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
    unit: 'frames; each 16 KB received, or handed to the members of a channel, count as one more',
    why: 'A phone sends at once what it gathered in a day without a line; nobody types 200 messages a second.',
  },
  steps: {
    of: 'person',
    burst: 64,
    perSecond: 500,
    unit: 'frames that are carried out; a request and each call count as four. More wait, and none is refused',
    why: 'What comes at once is spread over a few seconds: at full speed it would take both cores of a small machine.',
  },
  readBytes: {
    of: 'person',
    burst: 128 * mb,
    perSecond: 4 * mb,
    unit: 'bytes of messages and presence that clients ask for',
    why: 'A new device fetches what its person may read; a client that asks without end waits.',
  },
  searching: {
    of: 'person',
    burst: 10_000,
    perSecond: 100,
    unit: 'milliseconds in which the node looks for the words of a search',
    why: 'A search takes some 10 ms of the thread that reads messages for everybody.',
  },
  storedBytes: {
    of: 'person',
    burst: 64 * mb,
    perSecond: 64 * kb,
    unit: 'bytes of messages',
    why: 'One person fills at most 5 GB of the disk in a day.',
  },
  calls: {
    of: 'person',
    burst: 1000,
    perSecond: 50,
    unit: 'calls; each 16 KB answered count as one more',
    why: 'A page of the browser makes a dozen calls; a script goes on at 50 a second.',
  },
  alarms: {
    of: 'device',
    burst: 200,
    perSecond: 2,
    unit: 'alarms that come without a token',
    why: 'People read them. The latest alarm of each device is still posted, with the number of dropped ones.',
  },
  requests: {
    of: 'address',
    burst: 2000,
    perSecond: 100,
    unit: 'requests without a session; each call of a batch counts as one',
    why: 'A page loads some 40 files; dozens of browsers may share an address.',
  },
  handshakes: {
    of: 'address',
    burst: 1000,
    perSecond: 50,
    unit: 'new connections',
    why: 'A TLS handshake costs the node a millisecond.',
  },
  lineHour: {
    of: 'address',
    burst: 50,
    perSecond: 0.014,
    unit: 'thousandths of the text that the line of an edge node may carry in an hour, for requests without a session and unknown tokens',
    why: 'One machine that has not signed in gets a tenth of an hour. A sign-in that succeeds and a token that is good count as `lineCalls`, while that lasts.',
  },
  allLineHour: {
    of: 'everybody',
    burst: 200,
    perSecond: 0.055,
    unit: 'thousandths of the same',
    why: 'Three fifths of an hour stay for those who have signed in, however many addresses ask.',
  },
  lineCalls: {
    of: 'person',
    burst: 100,
    perSecond: 0.028,
    isSameForServices: true,
    unit: 'thousandths of the same, for calls and live data, both ways together; what is under way is cut at 100 more',
    why: 'One person gets three tenths of an hour at most. Live data ends at half of it, so that an open page leaves room for calls.',
  },
  lineMessages: {
    of: 'person',
    burst: 75,
    perSecond: 0.021,
    isSameForServices: true,
    unit: 'thousandths of the same, for messages, edits and deletions; more wait at the edge node, or at home',
    why: 'Later messages of their channel wait too; other channels continue. Calls do not use it up. What is written elsewhere counts once three fifths of the hour are used.',
  },
  lineUrgent: {
    of: 'person',
    burst: 25,
    perSecond: 0.007,
    isSameForServices: true,
    unit: 'thousandths of the same, for urgent messages; more go as other messages do',
    why: 'They go before everything else, so without an end they would keep the line for one person.',
  },
  linePast: {
    of: 'everybody',
    burst: 100,
    perSecond: 0.028,
    unit: 'thousandths of the same, for the past of channels that come to one edge node; counted at home',
    why: 'A member brings a whole past to the site by joining its channel.',
  },
} as const satisfies Record<string, Rate>

export const shares = {
  openCalls: {
    of: 'person',
    atOnce: 64,
    unit: 'calls whose answer is not taken yet',
    why: 'Answers that nobody reads stay in memory.',
  },
  transfers: {
    of: 'person',
    atOnce: 64,
    unit: 'files that are being uploaded or fetched',
    why: 'Each has up to 1 MB in memory. A browser has six connections.',
  },
  searches: {
    of: 'person',
    atOnce: 4,
    unit: 'searches',
    why: 'A browser asks again while its person types.',
  },
  heldBack: {
    of: 'person',
    atOnce: 64,
    unit: 'refused calls, each of which is answered up to a second late; more get no answer',
    why: 'Who asks again at once would keep the node busy with refusals.',
  },
  unreadBytes: {
    of: 'person',
    atOnce: 8 * mb,
    unit: 'bytes of answers that are not taken yet; also of an address without a session',
    why: 'The same: few large answers cost as much as many small ones.',
  },
  receivedBytes: {
    of: 'person',
    atOnce: 8 * mb,
    unit: 'bytes of calls, and of uploads with a checksum, that are being received',
    why: 'Bodies that never end stay in memory for a minute.',
  },
  openBodyBytes: {
    of: 'address',
    atOnce: 8 * kb,
    unit: 'bytes of one call without a session',
    why: 'Signing in needs 1 KB.',
  },
  openFrames: {
    of: 'address',
    atOnce: 16,
    unit: 'frames of one connection before it has signed in',
    why: 'Signing in takes one.',
  },
  allReceivedBytes: {
    of: 'everybody',
    atOnce: 64 * mb,
    unit: 'bytes of the same',
    why: 'Many people together must not fill the memory either.',
  },
  liveSockets: {
    of: 'person',
    atOnce: 16,
    unit: 'open pages with live data',
    why: 'The node serves 512; the last 32 are kept for staff.',
  },
  openConnections: {
    of: 'address',
    atOnce: 200,
    unit: 'connections on which nobody has signed in; more wait, and idle ones are closed for them',
    why: 'One that sends fast takes 300 KB of memory. A higher `maxConnectionsPerAddress` raises it to a fifth of that.',
  },
  signedInConnections: {
    of: 'person',
    atOnce: 80,
    unit: 'connections with a session; more count as `openConnections` of their address',
    why: 'The same.',
  },
  silentConnections: {
    of: 'address',
    atOnce: 1000,
    unit: 'new connections that have not said anything yet, in a facility with relays',
    why: 'A node hears first whether a relay hands a connection on, and whose it is.',
  },
  edgeLines: {
    of: 'address',
    atOnce: 8,
    unit: 'lines of edge nodes that have not shown yet whose they are',
    why: 'A node takes 50 in all; an edge node shows it at once.',
  },
  lineQuestions: {
    of: 'address',
    atOnce: 1000,
    unit: 'requests without a session and unknown tokens that wait at an edge node for its line; 4 are under way',
    why: 'More under way would fill a narrow line.',
  },
  allLineQuestions: {
    of: 'everybody',
    atOnce: 10_000,
    unit: 'of the same; 32 are under way',
    why: 'All clients of a gateway that is gone come to another one at once.',
  },
  setAside: {
    of: 'person',
    atOnce: 1000,
    unit: 'messages from one edge node that are set aside, in the whole facility',
    why: 'An edge node could invent them. More stay there until the person has posted or discarded some.',
  },
  proofs: {
    of: 'device',
    atOnce: 16_384,
    unit: 'used proofs that are remembered, for four minutes each',
    why: 'A device that shows more than 60 proofs a second is refused, and no other.',
  },
} as const satisfies Record<string, Share>

export type RateName = keyof typeof rates
export type ShareName = keyof typeof shares
export type BudgetName = RateName | ShareName
