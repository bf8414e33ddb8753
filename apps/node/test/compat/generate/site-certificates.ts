/** Certificates from the site's own CA. */
import type { CertificateStatus } from '@holdfast/api/contract/certificate'
import { eventually } from '../../harness.ts'
import { SitePki } from '../../site-pki.ts'
import type { Recording } from './recording.ts'

/** Installs a certificate for the core, or for an edge node whose link is up. */
export async function addSiteCertificate(recording: Recording, name: string, edge?: string): Promise<void> {
  using pki = new SitePki()
  pki.issue('server', [name])
  await recording.mutate('certificate.import', { edge, files: pki.upload('server') })
  await eventually(
    'the delivery of the certificate',
    async () => !(await recording.query<CertificateStatus>('certificate.status', { edge })).isDeliveryPending,
  )
}
