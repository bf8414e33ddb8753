import { generateKeyPairSync, X509Certificate } from 'node:crypto'
import { rootCertificates } from 'node:tls'
import { expect, test } from 'vitest'
import { certificatesAsPem } from './pem.ts'

const [first = '', second = ''] = rootCertificates
const { privateKey } = generateKeyPairSync('ec', { namedCurve: 'P-256' })

test('a DER certificate is converted to PEM', () => {
  const { raw } = new X509Certificate(first)
  expect(new X509Certificate(certificatesAsPem(raw) ?? '').raw).toEqual(raw)
})

test('a bundle keeps its certificates and loses its private key', () => {
  const key = privateKey.export({ type: 'pkcs8', format: 'pem' })
  const file = `subject=CN=Example\n${first}\n${key}${second}\n`.replaceAll('\n', '\r\n')
  expect(certificatesAsPem(Buffer.from(file))).toBe(`${first}\n${second}`)
})

test('PEM in UTF-16, as PowerShell writes it, is read', () => {
  expect(certificatesAsPem(Buffer.from(`\ufeff${first}`, 'utf16le'))).toBe(first)
})

test('a file without a certificate is refused', () => {
  const der = privateKey.export({ type: 'pkcs8', format: 'der' })
  for (const bytes of [Buffer.alloc(0), Buffer.from('0 certificates'), der])
    expect(certificatesAsPem(bytes)).toBeNull()
})
