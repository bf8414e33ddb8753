/** The checks that a certificate from any source passes before it is served. */

import { createPrivateKey, type KeyObject, type X509Certificate } from 'node:crypto'
import { type CertificateView, certificateView } from '@holdfast/api/contract/certificate'
import { msg } from '@holdfast/api/contract/node-text'
import * as z from 'zod'
import { caCertificates } from '../../../trust/certificate-problem.ts'
import { buildChain, checkDates, commonName, isRoot, testHandshake } from './chain.ts'
import { refuseDefects } from './client-rules.ts'
import type { Material } from './formats/read-files.ts'
import { droppedNamesRisk, refuseRisks, trustAnchorRisk } from './lockout.ts'
import { chooseNames, type NameRules } from './name-rules.ts'
import { refusal } from './refusal.ts'

const serverAuth = '1.3.6.1.5.5.7.3.1'

/** `chain` and `key` are PEM. */
export const validatedSchema = z.object({ view: certificateView, chain: z.string(), key: z.string() })
export type Validated = z.output<typeof validatedSchema>

export interface Validation {
  source: CertificateView['source']
  now: number
  rules: NameRules
  names?: readonly string[] | undefined
  /** Without a key in the files, the keys of these 2 are tried. */
  request?: { names: string[]; key: string } | null
  previous?: Validated | null
  /** Of a renewal by files or ACME: PEM of the chain that it replaces. */
  inService?: string | undefined
  /** Of an import. For files and ACME, see held-certificate.ts. */
  confirm?: boolean | undefined
}

/** @throws HoldfastError `bad-request` with the cause */
export async function validate(material: Material, options: Validation): Promise<Validated> {
  return (await validatePath(material, options)).certificate
}

/** Like `validate`. The `path` is leaf first, and includes the root if the files have it. */
export async function validatePath(
  { certificates, keys }: Material,
  options: Validation,
): Promise<{ certificate: Validated; path: X509Certificate[] }> {
  const { request, previous, rules, now } = options
  if (certificates.length === 0) throw refusal(msg`The files contain a private key, but no certificate.`)
  const storedKeys = [request, previous].flatMap((each) => (each ? [createPrivateKey(each.key)] : []))
  const [pair] = (keys.length > 0 ? keys : storedKeys)
    .flatMap((key) => certificates.filter((leaf) => leaf.checkPrivateKey(key)).map((leaf) => ({ leaf, key })))
    .sort((a, b) => +a.leaf.ca - +b.leaf.ca || +b.leaf.validToDate - +a.leaf.validToDate)
  if (pair === undefined) {
    if (keys.length > 0) throw refusal(msg`The private key does not match the certificate.`)
    if (request)
      throw refusal(
        msg`The certificate does not match the key of the pending request. Provide its private key.`,
      )
    throw refusal(msg`The private key is missing. Provide the key file, or a PFX file that includes the key.`)
  }
  const { leaf } = pair
  checkUsage(leaf, pair.key)
  const installed = caCertificates(previous?.chain ?? null)
  const path = buildChain(leaf, certificates, installed)
  checkDates(path, now)
  refuseDefects(path, options.inService)
  const isRequested = request != null && pair.key === storedKeys[0]
  const names = chooseNames(
    leaf,
    rules,
    options.names ?? (isRequested ? request.names : undefined),
    previous?.view,
  )
  const anchor = path.at(-1) ?? leaf
  // Clients have the root already.
  const chain = path.filter((each) => each === leaf || !isRoot(each)).join('')
  const key = pair.key.export({ type: 'pkcs8', format: 'pem' }).toString()
  await testHandshake({ key, cert: chain }, anchor)
  if (previous && options.source === 'import' && !options.confirm)
    refuseRisks(
      await trustAnchorRisk(path, installed),
      options.names
        ? null
        : droppedNamesRisk(
            previous.view.names.filter((name) => !rules.reserved.includes(name)),
            names.names,
          ),
    )
  const view: CertificateView = {
    source: isRequested ? 'request' : options.source,
    ...names,
    subject: commonName(leaf.subject),
    issuer: commonName(leaf.issuer),
    trustAnchor: commonName(anchor.issuer),
    fingerprint: leaf.fingerprint256,
    notBefore: +leaf.validFromDate,
    notAfter: Math.min(...path.map(({ validToDate }) => +validToDate)),
  }
  return { certificate: { view, chain, key }, path }
}

function checkUsage(leaf: X509Certificate, key: KeyObject): void {
  const { modulusLength = 0, namedCurve = '' } = key.asymmetricKeyDetails ?? {}
  const isRsa = key.asymmetricKeyType === 'rsa' && modulusLength >= 2048 && modulusLength <= 4096
  if (!isRsa && !['prime256v1', 'secp384r1'].includes(namedCurve))
    throw refusal(
      msg`The key type is not supported. Use RSA with 2048 to 4096 bits, or ECDSA with P-256 or P-384.`,
    )
  if (leaf.keyUsage?.includes(serverAuth) === false)
    throw refusal(
      msg`The certificate’s extended key usage lacks server authentication. Request a web server certificate.`,
    )
}
