import type { PeerCertificate } from 'node:tls'

/** The organizational unit in the certificate of an edge node, which is of the same CA as those of the nodes at home. */
export const edgeUnit = 'edge node'

/** For `checkServerIdentity`: any node at home will do, by whatever name or address it is reached, but no edge node that poses as one. */
export const refuseEdge = (_host: string, { subject }: PeerCertificate): Error | undefined =>
  subject.OU === edgeUnit ? new Error('the address belongs to an edge node, not a core node') : undefined
