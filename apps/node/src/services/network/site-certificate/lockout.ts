/** Detects valid changes that may lock clients out, and therefore need a confirmation. */
import type { X509Certificate } from 'node:crypto'
import { confirmationRequest } from '@holdfast/api/contract/certificate'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { loadX509 } from '../../../trust/ca.ts'
import { commonName, isRoot } from './chain.ts'
import { refusal } from './refusal.ts'

/** Reports all risks at once, because 1 confirmation accepts them all. */
export function refuseRisks(...risks: (NodeText | null)[]): void {
  const found = risks.filter((risk) => risk !== null)
  if (found.length > 0) throw refusal(joinTexts([...found, confirmationRequest]))
}

export function droppedNamesRisk(served: readonly string[], next: readonly string[]): NodeText | null {
  const names = served.filter((name) => !next.includes(name)).join(', ')
  return names === '' ? null : msg`The site certificate would no longer be served for these names: ${names}.`
}

export async function issuerKeyId({ raw }: X509Certificate): Promise<string | undefined> {
  const x509 = await loadX509()
  return new x509.X509Certificate(new Uint8Array(raw)).getExtension(x509.AuthorityKeyIdentifierExtension)
    ?.keyId
}

/** Both chains are leaf first. The installed one lacks its root, which is known only by its signature and key identifier. */
export async function trustAnchorRisk(
  chain: readonly X509Certificate[],
  installed: readonly X509Certificate[],
): Promise<NodeText | null> {
  const [leaf, ...issuers] = chain
  const top = installed.at(-1)
  if (leaf === undefined || top === undefined || chain.some(({ raw }) => raw.equals(top.raw))) return null
  if (isRoot(leaf))
    return msg`The certificate is self-signed, so clients would reject it until they trust it.`
  if (issuers.some(({ subject, publicKey }) => subject === top.issuer && top.verify(publicKey))) return null
  const keyId = await issuerKeyId(top)
  const keyIds = await Promise.all(chain.filter(({ issuer }) => issuer === top.issuer).map(issuerKeyId))
  if (keyId && keyIds.includes(keyId)) return null
  const before = commonName(top.issuer)
  const after = commonName((issuers.at(-1) ?? leaf).issuer)
  return before === after
    ? msg`The chain ends at a CA named "${after}", but its key cannot be matched to the CA that clients trust now. Clients may reject it. Add any missing CA certificates.`
    : msg`The chain ends at "${after}", but clients now trust "${before}". Clients may reject it. Add any missing CA certificates.`
}
