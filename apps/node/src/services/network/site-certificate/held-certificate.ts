/** A certificate from files or ACME whose CA differs from that of the certificate in service waits for an owner's confirmation. */
import { createHash } from 'node:crypto'
import { type CertificateView, heldAnchorCode } from '@holdfast/api/contract/certificate'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import { type Finding, utcValue } from '../../../platform/alerts.ts'
import type { Directory } from '../../../state/directory.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { caCertificates } from '../../../trust/certificate-problem.ts'
import { expiryState } from './expiry.ts'
import type { Material } from './formats/read-files.ts'
import { issuerKeyId, trustAnchorRisk } from './lockout.ts'
import { type Validated, type Validation, validatePath } from './validate.ts'

export interface Renewal {
  certificate: Validated
  /** Null if clients that trust the certificate in service also trust this one. */
  change: AnchorChange | null
}

interface AnchorChange {
  /** Identifies the new CA. It is the same on every node and for every renewal. */
  anchor: string
  risk: NodeText
  inService: CertificateView
}

/** `validate` for a certificate that arrives unattended. */
export async function validateRenewal(
  material: Material,
  options: Validation,
  inService: Pick<Validated, 'view' | 'chain'> | null,
): Promise<Renewal> {
  const { certificate, path } = await validatePath(material, options)
  const risk = inService && (await trustAnchorRisk(path, caCertificates(inService.chain)))
  const top = caCertificates(certificate.chain).at(-1)
  if (!risk || top === undefined) return { certificate, change: null }
  const key = (await issuerKeyId(top)) ?? top.fingerprint256
  const anchor = createHash('sha256').update(`${top.issuer} ${key}`).digest('hex').slice(0, 16)
  return { certificate, change: { anchor, risk, inService: inService.view } }
}

/**
 * The alert while a renewal has to wait, or null if it may be served. It does not wait beyond the expiry of the certificate in service,
 * which then no client accepts, nor while a core node of the previous release could not store the confirmation.
 */
export function holdOf({ certificate, change }: Renewal, directory: Directory, now: number): Finding | null {
  if (change === null || !coreSupports(directory, 'acceptedAnchors')) return null
  const { anchor, risk, inService } = change
  const state = expiryState(inService, now)
  if (state === 'expired' || directory.settings.get('certificate.anchors').includes(anchor)) return null
  const [name, time] = [certificate.view.names[0] ?? certificate.view.subject, utcValue(inService.notAfter)]
  return {
    level: state === 'expiring' ? 'alert' : 'warning',
    code: heldAnchorCode(anchor),
    message: joinTexts([
      msg`The new site certificate for ${name} is not served yet.`,
      risk,
      msg`When your clients trust the new CA, accept it under Settings > Certificates, or run "holdfast certificate accept-ca ${anchor}". Otherwise the previous certificate stays in use until it expires at ${time}, and is then replaced.`,
    ]),
  }
}
