/** Bounds of the HTTP server that are not settings. Times end in Ms. */
export const httpBounds = {
  /** Request line and headers together; a tRPC query's input travels in the request line. */
  headerBytes: 16 * 1024,
  /** Headers of one request. */
  headersCount: 100,
  /** Requests that wait behind another on one connection; with more it is cut. Browsers send none so. */
  pipelinedRequests: 8,
  /** Headers and bodies of those, without the last one. */
  pipelinedBytes: 8 * 1024,
  /** Pieces of a body that are handed on as they come; later ones are joined until they have `joinedBytes`. */
  unjoinedPieces: 16,
  joinedBytes: 4096,
  /** A body may have so many pieces, and one more for each `tinyPieceBytes` of it; with more its connection is cut. */
  tinyPieces: 1024,
  tinyPieceBytes: 16,
  /** Calls in one tRPC request. Each is charged to the caller's budgets and waits for its own time slice. */
  batchCalls: 50,
  /**
   * For so long after a handshake the next one can do without certificates (RFC 8446, section 2.2). Nobody is known by it: sessions, devices and
   * edge nodes are proved on each connection.
   */
  resumeSeconds: 86_400,
  /** An idle connection is kept this long for the next request. */
  keepAliveMs: 30_000,
  /** Time in which an answer is to be taken, and what more it gets for its size: half a megabit a second. */
  answerMs: 30_000,
  answerBytesPerSecond: 64 * 1024,
  answerCheckMs: 5_000,
  /** Longest time until somebody who is over a budget is told so. */
  refusalMs: 1_000,
  /** Refused connections that are closed so late; more are closed at once. */
  refusedConnections: 1_000,
  /** A stranger whose body is not read, or whose upgrade is refused, has so long to read the answer; then the connection is cut. */
  lingerMs: 2_000,
  /** How often connections are looked over for the header and request timeouts. */
  timeoutCheckMs: 5_000,
  /** Where `maxConnectionsPerAddress` is raised, this part of them may be without a session. */
  openConnectionsPart: 0.2,
  /** How often idle connections are looked for while others of their address wait. */
  idleCheckMs: 100,
  /** TLS handshakes of one address at a time; more connections wait. */
  handshakesPerAddress: 4,
  /** The same for loopback, and the most that `maxConnectionsPerAddress` raises it to. */
  handshakesPerSharedAddress: 64,
  /** A handshake that takes longer no longer counts against its address. */
  handshakeSlotMs: 1_000,
  /** While connections keep arriving, so many are accepted between 2 handshakes. */
  acceptsPerHandshake: 64,
  /** The longest time for that. A busy node has few event loop iterations, and a connection arrives in each. */
  acceptYieldMs: 20,
  /** With so many unfinished handshakes, handshake timeouts are extended. It exceeds the `openConnections` of 1 address. */
  stormHandshakes: 256,
  /** Addresses whose handshakes have priority because they requested `/readyz`; the most recent ones are kept. */
  healthCheckers: 256,
  /** For each connection that is cut no handshake of its address begins for so long; so many such pauses add up. */
  cutPauseMs: 1_000,
  cutPauses: 30,
  /** Time between two handshakes while more wait: a hundred a second at most. */
  handshakeRestMs: 10,
  /** Connections the kernel may hold ready before the process takes them; `net.core.somaxconn` caps it. */
  backlog: 4096,
  /** How long a stopping server waits for requests and WebSockets to end before it cuts them. */
  shutdownMs: 5_000,
  /** How often a stopping server looks whether it is done. */
  shutdownStepMs: 20,
  /** A text that a client sends about itself. */
  userAgentLength: 200,
  /** A session token is far shorter; longer ones are not looked up. */
  tokenLength: 512,
  /** Of one WebSocket message: 1 MB in pieces of 4 KB, as some libraries send it, has half as many. */
  messageFragments: 512,
  /** Backups that are sent at once. */
  downloads: 16,
  downloadChunkBytes: 256 * 1024,
  /** An upload of which nothing comes for so long is cut. */
  uploadStallMs: 60_000,
  /** What still comes of a refused body of somebody with a session is taken for so long. */
  refusedBodyMs: 10_000,
  /** Content of an upload that has one checksum; it waits in memory until it is proven. */
  checkedBytes: 8 * 1024 * 1024,
  /** One file of the admin UI; a larger one is no part of a build. */
  uiFileBytes: 16 * 1024 * 1024,
  /** Files of the admin UI. */
  uiFiles: 10_000,
} as const

/** The limits per address are sized for this value of `maxConnectionsPerAddress`. */
const connectionsPerAddress = 1000

/** The factor by which the setting raises the handshake and request rates of an address; infinite for 0 (no limit). */
export function addressScale(maxConnectionsPerAddress: number): number {
  if (maxConnectionsPerAddress === 0) return Number.POSITIVE_INFINITY
  return Math.max(1, maxConnectionsPerAddress / connectionsPerAddress)
}
