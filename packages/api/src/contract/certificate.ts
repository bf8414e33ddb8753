/** The site certificate: a certificate from the site's own PKI, which nodes serve for chosen host names. */
import * as z from 'zod'
import type { Caller } from './calls.ts'
import { asciiHostName } from './domain.ts'
import { msg } from './node-text.ts'
import { optionalTexts } from './texts-schema.ts'
import { pushCaSchema } from './tokens.ts'

export const certificateLimits = { names: 32, files: 8, fileBytes: 64 * 1024, chainLength: 8 } as const

export const siteNameSchema = z
  .string()
  .trim()
  .max(253)
  .overwrite((name) => asciiHostName(name) ?? name)
  .refine(
    (name) => asciiHostName(name) !== null,
    'must be host names, without https://, ports, wildcards or IP addresses',
  )

export const siteNamesSchema = z
  .array(siteNameSchema)
  .min(1)
  .max(certificateLimits.names)
  .overwrite((names) => [...new Set(names)])

export const keyTypes = ['rsa-2048', 'rsa-3072', 'rsa-4096', 'ecdsa-p256', 'ecdsa-p384'] as const
export type KeyType = (typeof keyTypes)[number]
/** The default templates of Windows CAs accept only RSA. */
const keyType = z.enum(keyTypes).default('rsa-2048')

/** `edge` is an edge node's name or ID. Without it, the target is the certificate that all core nodes share. */
export const certificateTarget = z.object({ edge: z.string().min(1).max(200).optional() })
export type CertificateTarget = z.output<typeof certificateTarget>

/** Accepts a change that may lock clients out: another trust anchor, or the loss of a served name. */
const confirm = z.boolean().optional()

/** The last sentence of a `bad-request` error that `confirm` overrides. */
export const confirmationRequest = msg`To continue anyway, confirm the change.`

export const needsConfirmation = (error: unknown): boolean =>
  error instanceof Error && error.message.endsWith(confirmationRequest.id)

export const certificateRequest = certificateTarget.extend({
  names: siteNamesSchema,
  keyType,
  /** Attributes besides the common name, such as `O=Kaldvik Harbour, C=NO`. */
  subject: z.string().trim().max(500).optional(),
})
export type CertificateRequest = z.output<typeof certificateRequest>

const certificateFile = z.object({
  name: z.string().max(255),
  data: z.base64().max(Math.ceil(certificateLimits.fileBytes / 3) * 4),
})

export const certificateImport = certificateTarget.extend({
  /** The certificate, its chain and its key, in any order: PEM, DER, PKCS #7 or PKCS #12. */
  files: z.array(certificateFile).min(1).max(certificateLimits.files),
  /** Of a PKCS #12 file or an encrypted key. */
  passphrase: z.string().max(1024).optional(),
  /** Default: the requested or current names, and the certificate's names that the facility's CA does not serve. */
  names: siteNamesSchema.optional(),
  confirm,
})
export type CertificateImport = z.output<typeof certificateImport>

export const acmeChallenges = ['http-01', 'tls-alpn-01'] as const

export const acmeConfig = z.object({
  directoryUrl: z
    .string()
    .trim()
    .max(500)
    .refine(
      (url) => /^https:\/\/[^\s/@]+(\/\S*)?$/.test(url) && URL.canParse(url),
      'must be an https:// URL',
    ),
  /** The CA of the ACME server's own certificate; null: the public and system CAs. */
  ca: pushCaSchema.nullable().default(null),
  names: siteNamesSchema,
  keyType,
  challenge: z.enum(acmeChallenges).default('http-01'),
  /** The TCP port that nodes open during an HTTP-01 validation. */
  httpPort: z.int().min(1).max(65_535).default(80),
  email: z.email().max(254).nullable().default(null),
  /** The key ID of the external account binding (RFC 8555, section 7.3.4). */
  eabKeyId: z.string().trim().min(1).max(500).nullable().default(null),
})
export type AcmeConfig = z.output<typeof acmeConfig>

export const certificateSetAcme = acmeConfig.extend({
  ...certificateTarget.shape,
  confirm,
  /** May be omitted while `directoryUrl` and `eabKeyId` are unchanged. */
  eabHmacKey: z
    .string()
    .trim()
    .max(1024)
    .regex(/^[\w+/-]+=*$/, 'must be in Base64 format')
    .optional(),
})
export type CertificateSetAcme = z.output<typeof certificateSetAcme>

export const certificateRemove = certificateTarget.extend({ requestOnly: z.boolean().default(false) })

export const certificateAcceptCa = z.object({
  anchor: z
    .string()
    .regex(/^[0-9a-f]{16}$/)
    .describe('The ID in the alert `site-certificate-anchor`.'),
})

const heldAnchorPrefix = 'site-certificate-anchor:'
/** The code of the alert for a certificate that waits until its CA is accepted. */
export const heldAnchorCode = (anchor: string) => `${heldAnchorPrefix}${anchor}` as const
/** Null for the code of any other alert. */
export const heldAnchorOf = (code: string): string | null =>
  code.startsWith(heldAnchorPrefix) ? code.slice(heldAnchorPrefix.length) : null

export const certificateView = z.object({
  source: z.enum(['import', 'request', 'files', 'acme']),
  /** The names for which it is served. */
  names: z.array(z.string()),
  /** Its other DNS names. */
  unusedNames: z.array(z.string()),
  /** Served names that the facility's CA would serve otherwise. Clients that trust only that CA cannot use them. */
  replacedNames: z.array(z.string()),
  subject: z.string(),
  issuer: z.string(),
  /** The last issuer in the chain, which clients must trust. */
  trustAnchor: z.string(),
  /** SHA-256, with colons. */
  fingerprint: z.string(),
  notBefore: z.number(),
  /** The earliest expiry in the chain. */
  notAfter: z.number(),
})
export type CertificateView = z.output<typeof certificateView>

export const certificateStatus = z.object({
  /** Null: none is installed. */
  certificate: certificateView.extend({ state: z.enum(['valid', 'expiring', 'expired']) }).nullable(),
  /** The certificate signing request (CSR) that awaits its certificate. */
  request: z.object({ names: z.array(z.string()), csr: z.string() }).nullable(),
  acme: acmeConfig
    .extend({
      isOrdering: z.boolean(),
      /** The ordered certificate waits for its CA to be accepted, as `error` explains. */
      isHeld: z.boolean().optional(),
      renewsAt: z.number().nullable(),
      error: z.string().nullable(),
      texts: optionalTexts,
    })
    .nullable(),
  /** Present if the answering node has `tlsCertFile`. `error` is the reason why it refuses the current files. */
  files: z
    .object({ node: z.string(), path: z.string(), error: z.string().nullable(), texts: optionalTexts })
    .nullable(),
  /** About clients that reject the certificate, its lifetime, and cluster nodes that it does not name. */
  warnings: z.array(z.string()),
  texts: optionalTexts,
  /** The edge node has not received the last installation or removal. */
  isDeliveryPending: z.boolean(),
  /** The edge nodes that can have a certificate of their own. */
  edges: z.array(z.object({ id: z.string(), name: z.string(), names: z.array(z.string()) })),
})
export type CertificateStatus = z.output<typeof certificateStatus>

export interface CertificateApi {
  status(target?: CertificateTarget): CertificateStatus
  request(input: CertificateRequest, caller: Caller): Promise<{ names: string[]; csr: string }>
  /** Also turns ACME off. @throws HoldfastError `bad-request` with the cause; the previous certificate stays */
  import(input: CertificateImport, caller: Caller): Promise<CertificateStatus>
  /** Starts an order, which has ended when `acme.isOrdering` is false. */
  setAcme(input: CertificateSetAcme, caller: Caller): Promise<CertificateStatus>
  /** Starts an order with the saved ACME settings. */
  renew(target: CertificateTarget, caller: Caller): Promise<CertificateStatus>
  /** Lets every node serve the certificates from files or ACME that come from this CA. */
  acceptCa(input: z.output<typeof certificateAcceptCa>, caller: Caller): Promise<void>
  remove(input: z.output<typeof certificateRemove>, caller: Caller): Promise<CertificateStatus>
}
