import { createHash, X509Certificate } from 'node:crypto'
import { beforeAll, expect, test } from 'vitest'
import { createAuthority } from '../../trust/ca.ts'
import { fingerprint } from '../../trust/certificates.ts'
import { permittedWith } from '../../trust/name-constraints.ts'
import { caFile } from './ca-files.ts'

let pem = ''
beforeAll(async () => {
  const authority = await createAuthority({ facility: 'A & B <C>', permitted: permittedWith([]), nowMs: 0 })
  pem = authority.certificate
})

test('the SHA-256 of the file for most systems is the fingerprint that people compare', () => {
  const file = caFile('/ca.crt', pem)
  const sum = createHash('sha256')
    .update(file?.body ?? '')
    .digest('hex')
  expect(sum).toBe(fingerprint(pem).hex)
  expect(file).toMatchObject({ type: 'application/x-x509-ca-cert', name: 'holdfast-ca.crt' })
})

test('Linux gets PEM', () => {
  expect(new X509Certificate(caFile('/ca.pem', pem)?.body ?? '').fingerprint256).toBe(fingerprint(pem).colons)
})

test('the profile for Apple’s systems holds the certificate, and is the same for the same authority', () => {
  const profile = String(caFile('/ca.mobileconfig', pem)?.body)
  expect(profile).toContain(`<data>${new X509Certificate(pem).raw.toString('base64')}</data>`)
  expect(profile).toMatch(/<string>Holdfast CA [0-9A-F]{6}<\/string>/)
  const uuids = profile.match(/[0-9a-f]{8}-[0-9a-f]{4}-8[0-9a-f]{3}-[89ab][0-9a-f]{3}-[0-9a-f]{12}/g)
  expect(new Set(uuids).size).toBe(2)
  // Regression: it took the place of the profile of another facility, or of the CA before.
  expect(profile).toContain(`<string>holdfast.ca.${fingerprint(pem).hex.slice(0, 16)}</string>`)
  expect(caFile('/ca.mobileconfig', pem)?.body).toBe(profile)
})

test('nothing else is one of these files', () => {
  for (const path of ['/ca', '/ca.key', '/constructor']) expect(caFile(path, pem)).toBeNull()
})
