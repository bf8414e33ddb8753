import { createPrivateKey } from 'node:crypto'
import { afterAll, expect, test } from 'vitest'
import { caExtension, SitePki } from '../../../../test/site-pki.ts'
import { caCertificates } from '../../../trust/certificate-problem.ts'
import { receive } from './edge-delivery.ts'
import { type Validated, type Validation, validate } from './validate.ts'
import { clientFindings } from './warnings.ts'

const names = ['chat.example.org']
const pki = new SitePki()
afterAll(() => pki[Symbol.dispose]())

const check = (id: string, options: Partial<Validation> = {}, file = `${id}.crt`) =>
  validate(
    { certificates: caCertificates(pki.text(file)), keys: [createPrivateKey(pki.text(`${id}.key`))] },
    { source: 'import', now: Date.now(), rules: { reserved: [], facility: [], forbidden: [] }, ...options },
  )

const curve = (name: string) => `ec -pkeyopt ec_paramgen_curve:${name}`
const pss = (salt: string) => `sha256 -sigopt rsa_padding_mode:pss -sigopt rsa_pss_saltlen:${salt}`
const issuer = (id: string, key: string, digest = 'sha256') =>
  pki.issue(id, [], { by: 'root', key, digest, extensions: [caExtension] })
issuer('rsa', 'rsa:2048')
issuer('p521', curve('P-521'))
issuer('brainpool', curve('brainpoolP256r1'))
issuer('sha1', curve('P-256'), 'sha1')
issuer('ed25519', 'ed25519')
pki.issue('unmarked', [], { by: 'root', extensions: ['keyUsage=keyCertSign'] })
const noSigning = { extensions: ['keyUsage=keyAgreement'] }

// The verdicts of these 2 tables are those of Chromium 156.
test.each([
  ['lacks digitalSignature', { key: 'rsa:2048', extensions: ['keyUsage=keyEncipherment,dataEncipherment'] }],
  ['lacks digitalSignature', { extensions: ['keyUsage=critical,nonRepudiation,keyAgreement'] }],
  ['key type of the certificate "bad"', { key: `${curve('P-256')} -pkeyopt ec_param_enc:explicit` }],
  ['key type of the certificate "brainpool"', { by: 'brainpool' }],
  ['signature of the certificate "bad" (ED25519)', { by: 'ed25519' }],
  ['signature of the certificate "sha1"', { by: 'sha1' }],
  ['SHA224', { digest: 'sha224' }],
  ['SHA3-256', { by: 'rsa', digest: 'sha3-256' }],
  ['rsassaPss', { by: 'rsa', digest: pss('max') }],
  ['rsassaPss', { by: 'rsa', digest: `${pss('32')} -sigopt rsa_mgf1_md:sha384` }],
  ['"unmarked" is not marked as a CA', { by: 'unmarked' }],
])('refuses a chain that Chromium refuses: %s', async (cause, options) => {
  pki.issue('bad', names, options)
  await expect(check('bad')).rejects.toThrow(cause)
})

test.each([
  { extensions: ['keyUsage=critical,digitalSignature'] },
  { by: 'p521', digest: 'sha512' },
  { by: 'rsa', digest: pss('32') },
])('accepts a chain that Chromium accepts: %j', async (options) => {
  pki.issue('fine', names, options)
  expect(clientFindings((await check('fine')).chain)).toEqual([])
})

test('refuses SHA-1 without the issuer, but not in a root’s own signature', async () => {
  pki.issue('alone', names, { digest: 'sha1' })
  await expect(check('alone', {}, 'alone.pem')).rejects.toThrow('SHA1')
  pki.write('old.key', pki.text('rsa.key'))
  pki.openssl('req -x509 -key old.key -sha1 -subj /CN=old -days 400 -out old.pem')
  pki.issue('fine', names, { by: 'old' })
  expect((await check('fine')).view.trustAnchor).toBe('old')
})

pki.issue('good', names)
pki.issue('stored', names, noSigning)
pki.issue('renewed', names, noSigning)
pki.issue('worse', names, { ...noSigning, digest: 'sha224' })

test('an unattended renewal may keep a defect of the certificate in service, but add none', async () => {
  const replacing = (id: string) => ({ source: 'files', inService: pki.text(`${id}.crt`) }) as const
  await expect(check('renewed', replacing('good'))).rejects.toThrow('digitalSignature')
  await expect(check('worse', replacing('stored'))).rejects.toThrow('SHA224')
  const { chain } = await check('renewed', replacing('stored'))
  expect(clientFindings(chain)).toMatchObject([{ level: 'warning', code: 'site-certificate-incompatible' }])
})

test('an edge node keeps a working certificate when the core delivers a defective one', async () => {
  const good = await check('good')
  const stored = await check('stored', { inService: pki.text('stored.crt') })
  let local: Validated | null = null
  const served = {
    local: () => local,
    setLocal: (_: string, certificate: Validated | null) => {
      local = certificate
    },
  }
  receive(served, stored)
  expect(local).toBe(stored)
  receive(served, good)
  expect(() => receive(served, stored)).toThrow('digitalSignature')
  expect(local).toBe(good)
})

test.each([
  [825, []],
  [826, ['site-certificate-long-lived']],
])('accepts a lifetime of %i days, with the findings %j', async (days, codes) => {
  pki.issue('long', names, { days })
  expect(clientFindings((await check('long')).chain).map(({ code }) => code)).toEqual(codes)
})
