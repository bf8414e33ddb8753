import type { PeerCertificate } from 'node:tls'

/** The organizational unit that distinguishes an edge node's certificate, which has the same CA as those of the core nodes. */
export const edgeUnit = 'edge node'

/** For `checkServerIdentity`: accepts any core node under any name or address, and rejects an edge node that poses as one. */
export const refuseEdge = (_host: string, { subject }: PeerCertificate): Error | undefined =>
  subject.OU === edgeUnit ? new Error('the address belongs to an edge node, not a core node') : undefined
