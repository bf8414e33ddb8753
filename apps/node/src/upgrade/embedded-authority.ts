import { loadX509, reissueAuthority } from '../trust/ca.ts'
import { nameConstraintsId } from '../trust/name-constraints.ts'

/**
 * The CA certificate in a form that Mbed TLS loads. A CA created by 0.2.0 has critical name constraints, so it is signed again. The
 * stored certificate stays as it is, because clients have pinned its fingerprint.
 * @returns null if it must be signed again and the key is missing
 */
export async function embeddedAuthority({
  certificate,
  key,
}: {
  certificate: string
  key: string | null
}): Promise<string | null> {
  const x509 = await loadX509()
  if (!new x509.X509Certificate(certificate).getExtension(nameConstraintsId)?.critical) return certificate
  return key === null ? null : await reissueAuthority({ certificate, key })
}
