/** The CA's certificate in the forms that systems install. */
import { createHash, X509Certificate } from 'node:crypto'

export interface CaFile {
  type: string
  name: string
  body: string | Buffer
}

const files: Readonly<Record<string, (certificate: X509Certificate) => CaFile>> = {
  '/ca.pem': (certificate) => ({
    type: 'application/x-pem-file',
    name: 'holdfast-ca.pem',
    body: certificate.toString(),
  }),
  // Its SHA-256 is the fingerprint, so that every system's own tools can compare it.
  '/ca.crt': ({ raw }) => ({ type: 'application/x-x509-ca-cert', name: 'holdfast-ca.crt', body: raw }),
  '/ca.mobileconfig': (certificate) => ({
    type: 'application/x-apple-aspen-config',
    name: 'holdfast-ca.mobileconfig',
    body: appleProfile(certificate),
  }),
}

/** @returns null when the path is none of these */
export function caFile(path: string, pem: string): CaFile | null {
  return Object.hasOwn(files, path) ? (files[path]?.(new X509Certificate(pem)) ?? null) : null
}

/**
 * A configuration profile with one certificate (Apple Platform Deployment, "Certificates payload"). The same authority has the same
 * ids, so that a profile that is installed again replaces itself, and not that of another authority.
 */
function appleProfile({ raw, subject }: X509Certificate): string {
  const name = escaped(/^CN=(.+)$/m.exec(subject)?.[1] ?? 'Holdfast CA')
  const id = `holdfast.ca.${createHash('sha256').update(raw).digest('hex').slice(0, 16)}`
  return `<?xml version="1.0" encoding="UTF-8"?>
<!DOCTYPE plist PUBLIC "-//Apple//DTD PLIST 1.0//EN" "http://www.apple.com/DTDs/PropertyList-1.0.dtd">
<plist version="1.0">
<dict>
  <key>PayloadContent</key>
  <array>
    <dict>
      <key>PayloadCertificateFileName</key><string>holdfast-ca.crt</string>
      <key>PayloadContent</key><data>${raw.toString('base64')}</data>
      <key>PayloadDisplayName</key><string>${name}</string>
      <key>PayloadIdentifier</key><string>${id}.certificate</string>
      <key>PayloadType</key><string>com.apple.security.root</string>
      <key>PayloadUUID</key><string>${uuidOf(raw, 'certificate')}</string>
      <key>PayloadVersion</key><integer>1</integer>
    </dict>
  </array>
  <key>PayloadDisplayName</key><string>${name}</string>
  <key>PayloadIdentifier</key><string>${id}</string>
  <key>PayloadType</key><string>Configuration</string>
  <key>PayloadUUID</key><string>${uuidOf(raw, 'profile')}</string>
  <key>PayloadVersion</key><integer>1</integer>
</dict>
</plist>
`
}

/** A UUID made of a hash (RFC 9562, section 5.8). */
function uuidOf(raw: Buffer, use: string): string {
  const bytes = createHash('sha256').update(use).update(raw).digest().subarray(0, 16)
  bytes[6] = ((bytes[6] ?? 0) & 0x0f) | 0x80
  bytes[8] = ((bytes[8] ?? 0) & 0x3f) | 0x80
  return bytes.toString('hex').replace(/^(.{8})(.{4})(.{4})(.{4})/, '$1-$2-$3-$4-')
}

const escaped = (text: string) =>
  text.replaceAll('&', '&amp;').replaceAll('<', '&lt;').replaceAll('>', '&gt;')
