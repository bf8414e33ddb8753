/** The stored form of a site certificate. */
import { acmeConfig, certificateView, keyTypes } from '@holdfast/api/contract/certificate'
import { optionalNodeText } from '@holdfast/api/contract/node-text-schema'
import * as z from 'zod'

/** A certificate's scope is this, or the ID of an edge node. */
export const coreScope = 'core'

const sealed = z.string()

export const siteCertificateSchema = z.object({
  /** `chain` is PEM, leaf first. */
  installed: z
    .object({ view: certificateView, chain: z.string(), sealedKey: sealed, at: z.number() })
    .nullable(),
  request: z
    .object({ names: z.array(z.string()), keyType: z.enum(keyTypes), csr: z.string(), sealedKey: sealed })
    .nullable(),
  acme: z
    .object({
      /** Changes with each request by a user, so that the result of an outdated order is discarded. */
      id: z.string(),
      config: acmeConfig,
      sealedAccountKey: sealed,
      sealedHmacKey: sealed.nullable(),
      /** No order has succeeded under this `id`. */
      isPending: z.boolean(),
      error: z.string().nullable(),
      /** `error` as an ID with values. It has no meaning while `error` is null. */
      errorText: optionalNodeText,
      /** `error` reports no failure: the certificate waits for its CA to be accepted. It has no meaning while `error` is null. */
      isHeld: z.literal(true).optional(),
      /** Configured names that the installed certificate lacks, because their nodes were unreachable. */
      omittedNames: z.array(z.string()).default([]),
    })
    .nullable(),
  /** The `installationId` that the edge node has acknowledged. */
  delivered: z.string().nullable().default(null),
})
export type SiteCertificate = z.output<typeof siteCertificateSchema>
export type InstalledCertificate = NonNullable<SiteCertificate['installed']>
export type AcmeState = NonNullable<SiteCertificate['acme']>

export const noSiteCertificate: SiteCertificate = {
  installed: null,
  request: null,
  acme: null,
  delivered: null,
}

/** Includes the time, because a certificate may be installed again with other names or another chain. */
export const installationId = ({ installed }: SiteCertificate): string | null =>
  installed && `${installed.at} ${installed.view.fingerprint}`
