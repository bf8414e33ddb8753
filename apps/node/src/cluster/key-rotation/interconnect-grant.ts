/** The certificates and keys that a member gives another node, from the cluster CA and from the facility CA. */
import { isIP } from 'node:net'
import type { Admission } from '@holdfast/api/contract/cluster'
import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import { issueNodeCertificate, type KeyedCertificate } from '../../trust/ca.ts'
import { publicKeyPem } from '../../trust/certificates.ts'
import { type FacilityAuthority, issuerOf } from '../../trust/files.ts'
import type { Interconnect } from '../../trust/interconnect.ts'
import { permittedOf } from '../../trust/name-constraints.ts'

const maxPemCharacters = 8000
const pem = z.string().max(maxPemCharacters)

export const grantSchema = z.object({
  certificate: pem,
  /** Sent only to a voter, which then issues its own certificate. */
  key: pem.nullable(),
  bridge: pem.nullable().default(null),
  former: pem.nullable().default(null),
  /** The certificate of the new node, when it is not given the key. */
  issued: pem.nullable().default(null),
})
export type InterconnectGrant = z.output<typeof grantSchema>

export interface Grantee {
  nodeId: string
  address: string
  /** SPKI, DER, base64. */
  publicKey: string
  votes: boolean
}

/** @throws HoldfastError `busy` while this node lacks the CA key */
export async function grantTo(
  { authority }: Interconnect,
  to: Grantee,
  nowMs: number,
): Promise<InterconnectGrant> {
  const { certificate, key } = authority
  if (key === null)
    throw new HoldfastError('busy', 'This node is not a voter yet and cannot issue certificates.', {
      retryAfterMs: 1000,
    })
  if (to.votes) return { ...authority, issued: null }
  const issued = await certificateFor(
    { certificate, key },
    { ...to, nodeName: to.nodeId, nowMs, isInternal: true },
  )
  return { ...authority, key: null, issued }
}

/**
 * Returns the facility CA's certificate for a node that is not a voter yet, and a node certificate for the name and address under
 * which it was invited. The node issues itself one for all its names once it has the CA key (facility-key.ts).
 */
export async function facilityGrantTo(
  authority: FacilityAuthority,
  to: { nodeName: string; address: string; publicKey: string },
  nowMs: number,
): Promise<Admission['authority']> {
  const issued = await certificateFor(issuerOf(authority), { ...to, nowMs, isInternal: false })
  return { certificate: authority.certificate, key: null, issued }
}

async function certificateFor(
  issuer: KeyedCertificate,
  to: { nodeName: string; address: string; publicKey: string; nowMs: number; isInternal: boolean },
): Promise<string> {
  const { address, publicKey, ...about } = to
  const isAddress = isIP(address) !== 0
  const names = {
    hostnames: isAddress ? ['localhost'] : ['localhost', address],
    ipAddresses: ['127.0.0.1', '::1', ...(isAddress ? [address] : [])],
  }
  const { certificate } = await issueNodeCertificate(issuer, {
    ...about,
    ...permittedOf(issuer.certificate, names),
    publicKey: publicKeyPem(publicKey),
  })
  return certificate
}
