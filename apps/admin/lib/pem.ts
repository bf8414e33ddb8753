import { decodeText } from '@holdfast/api/client/text-file'

const derSequenceTag = 0x30
const certificateBlock = /-----BEGIN CERTIFICATE-----[^-]+-----END CERTIFICATE-----/g

/**
 * The certificates in a file, in PEM format; null if it has none. Windows exports DER by default. Other PEM blocks are
 * dropped, so that a private key in the same file never leaves the browser.
 */
export function certificatesAsPem(bytes: Uint8Array): string | null {
  const blocks = decodeText(bytes).text.match(certificateBlock)
  if (blocks !== null) return blocks.join('\n').replaceAll('\r', '')
  // A certificate is a SEQUENCE that starts with a SEQUENCE. Keys, PKCS #7 and PKCS #12 start with other types.
  const lengthBytes = (bytes[1] ?? 0) - 0x80
  if (bytes[0] !== derSequenceTag || lengthBytes < 1 || bytes[2 + lengthBytes] !== derSequenceTag) return null
  const base64 = btoa(Array.from(bytes, (byte) => String.fromCharCode(byte)).join(''))
  return [
    '-----BEGIN CERTIFICATE-----',
    ...(base64.match(/.{1,64}/g) ?? []),
    '-----END CERTIFICATE-----',
  ].join('\n')
}
