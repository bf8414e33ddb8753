import type { CertificateStatus, CertificateView } from '@holdfast/api/contract/certificate'
import { dateTime, facts, note, print, printJson } from '../output.ts'

export function printStatus(status: CertificateStatus, { json }: { json?: boolean }): void {
  if (json) {
    printJson(status)
    return
  }
  const { certificate, request, acme, files, edges } = status
  if (certificate === null) print('No site certificate is installed.')
  if (status.isDeliveryPending)
    print(
      'This change is not delivered yet. The edge node keeps its previous certificate until it receives the change over its link.',
    )
  const rows: [string, string | null | undefined][] = [
    ['Names', certificate?.names.join(', ')],
    ['Not served for', certificate?.unusedNames.join(', ')],
    ['Source', certificate?.source],
    ['Issuer', certificate?.issuer],
    ['Clients must trust', certificate?.trustAnchor],
    ['Expires', certificate && `${dateTime(certificate.notAfter)} (${certificate.state})`],
    ['Fingerprint', certificate?.fingerprint],
    ['Pending request', request?.names.join(', ')],
    ['Node', files?.node],
    ['File', files?.path],
    ['File error', files?.error],
    ['ACME server', acme && `${acme.directoryUrl} (${acme.challenge})`],
    ['Next renewal', acme && (acme.renewsAt === null ? 'pending' : dateTime(acme.renewsAt))],
    ['ACME error', acme?.error],
    ...edges.map(({ name, names }): [string, string] => [`Edge node ${name}`, names.join(', ')]),
  ]
  for (const line of facts(rows.filter((row): row is [string, string] => Boolean(row[1])))) print(line)
  for (const warning of status.warnings) note(warning)
  if (certificate?.replacedNames.length)
    note(
      `Pagers and programs that trust only the facility’s CA cannot connect to ${certificate.replacedNames.join(', ')}.`,
    )
}

export function printRemoved({ names, replacedNames }: CertificateView): void {
  const lost = names.filter((name) => !replacedNames.includes(name))
  if (lost.length > 0) print(`These names stop working: ${lost.join(', ')}.`)
  if (replacedNames.length > 0) print(`These names return to the facility’s CA: ${replacedNames.join(', ')}.`)
}
