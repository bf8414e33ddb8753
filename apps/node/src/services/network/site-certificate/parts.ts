import type { Part } from '../../../data/part.ts'
import { AcmeRenewal, type RenewalOptions } from './acme/renewal.ts'
import { challengeCall } from './acme/responder.ts'
import { CertificateService } from './certificate-service.ts'
import { deliverCall, edgeDeliveryPart, receive } from './edge-delivery.ts'
import { FileSource, type FileSourceOptions } from './file-source.ts'

/** They start before the HTTPS port opens, so that the first client gets the site certificate. */
export function siteCertificateParts(
  options: FileSourceOptions & RenewalOptions,
  role: 'core' | 'edge',
): Part[] {
  const { siteCertificate: served, nodeCalls } = options
  const files = new FileSource(options)
  nodeCalls.handle(challengeCall, (challenges) => served.challenges.set(challenges))
  if (role === 'edge') {
    nodeCalls.handle(deliverCall, ({ certificate }) => receive(served, certificate))
    return [served, files]
  }
  return [
    served,
    files,
    { name: 'site-certificate-api', api: { certificate: new CertificateService(options, files) } },
    new AcmeRenewal(options, served.store),
    edgeDeliveryPart(options, served.store),
  ]
}
