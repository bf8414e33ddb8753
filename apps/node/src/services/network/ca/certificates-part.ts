import type { Parts } from '../../../data/part.ts'
import type { StateView } from '../../../data/state-view.ts'
import { knownNames } from '../../../state/ca-change.ts'
import { CertificateRenewal } from '../../../trust/certificate-renewal.ts'
import type { FactorsService } from '../../identity/factors/factors.ts'

interface CertificatesOptions
  extends Pick<StateView, 'folder' | 'directory' | 'clock' | 'alerts' | 'logger'> {
  factors: Pick<FactorsService, 'needsFormerAuthority'>
  parts: Pick<Parts, 'tell'>
  siteCertificate: { serves(name: string): boolean }
}

/** Keeps this node's certificates current. @param issuer at an edge node, which cannot issue its own */
export function certificatesPart(
  { folder, directory, factors, parts, clock, alerts, logger, siteCertificate }: CertificatesOptions,
  issuer?: { renew(nowMs: number): Promise<boolean> },
): CertificateRenewal {
  return new CertificateRenewal({
    renew: (nowMs) =>
      issuer?.renew(nowMs) ??
      folder.renewTrust(nowMs, knownNames(directory, nowMs), () => factors.needsFormerAuthority()),
    foreignNames: () => folder.foreignNames().filter((name) => !siteCertificate.serves(name)),
    use: () => void parts.tell('certificates'),
    clock,
    alerts,
    logger,
  })
}
