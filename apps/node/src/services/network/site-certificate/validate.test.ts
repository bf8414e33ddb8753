import { readFileSync } from 'node:fs'
import { afterAll, expect, test } from 'vitest'
import { caExtension, SitePki } from '../../../../test/site-pki.ts'
import type { EdgeRecord } from '../../../state/directory.ts'
import { TestMachine } from '../../../state/machine-fixture.ts'
import { expiryFindings, renewalTime } from './expiry.ts'
import { readFiles } from './formats/read-files.ts'
import { type NameContext, nameRules } from './name-rules.ts'
import { createKey, createRequest } from './signing-request.ts'
import { type Validated, type Validation, validate } from './validate.ts'

const dayMs = 86_400_000
const name = 'chat.example.org'
const rules = { reserved: ['localhost'], facility: ['hall.internal'], forbidden: [] }
const pki = new SitePki()
afterAll(() => pki[Symbol.dispose]())
pki.issue('ec', [name, 'hall.internal', 'localhost'])
pki.issue('rsa', [name], { key: 'rsa:2048' })

async function check(paths: string, options: Partial<Validation> & { passphrase?: string } = {}) {
  const files = paths.split(' ').map((path) => ({ name: path, bytes: readFileSync(pki.path(path)) }))
  return await validate(await readFiles(files, options.passphrase), {
    source: 'import',
    now: Date.now(),
    rules,
    ...options,
  })
}

const pfx = 'pkcs12 -export -in ID.crt -inkey ID.key -passout pass:blåbær'

test.each([
  [pfx, 'out'],
  [`${pfx} -legacy`, 'out'],
  [`${pfx} -certpbe PBE-SHA1-3DES -keypbe PBE-SHA1-3DES`, 'out'],
  [`${pfx} -certpbe NONE -keypbe NONE`, 'out'],
  ['x509 -in ID.pem -outform der', 'root.pem ID.key issuing.pem out issuing.pem'],
  ['x509 -in ID.pem -text', 'out issuing.pem ID.key'],
  ['crl2pkcs7 -nocrl -certfile ID.crt', 'out ID.key'],
  ['crl2pkcs7 -nocrl -certfile root.pem -certfile ID.crt -outform der', 'out ID.key'],
  ['pkey -in ID.key -outform der', 'ID.crt out'],
  ['pkey -in ID.key -traditional', 'ID.crt out'],
  ['pkey -in ID.key -aes256 -passout pass:blåbær', 'ID.crt out'],
  ['pkey -in ID.key -traditional -aes256 -passout pass:blåbær', 'ID.crt out'],
])('reads the output of openssl %s', async (command, files) => {
  for (const id of ['ec', 'rsa']) {
    pki.openssl(`${command.replaceAll('ID', id)} -out out`)
    const { chain, view } = await check(files.replaceAll('ID', id), { passphrase: 'blåbær' })
    expect(chain).toBe(pki.text(`${id}.crt`))
    expect(view).toMatchObject({ names: [name], issuer: 'issuing', trustAnchor: 'root' })
  }
})

test('reads PEM that an editor, a form or kubectl has changed', async () => {
  const pem = pki.text('ec.key') + pki.text('ec.crt')
  const utf16 = Buffer.from(`\ufeff${pem.replaceAll('\n', '\r\n')}`, 'utf16le')
  for (const content of [utf16, pem.replaceAll('\n', ' '), pem.replaceAll('\n', '\n> '), btoa(pem)]) {
    pki.write('out', content)
    expect((await check('out')).chain).toBe(pki.text('ec.crt'))
  }
})

test('explains a missing or wrong passphrase, and accepts an empty one', async () => {
  const create = (flags: string) => pki.openssl(`pkcs12 -export -in ec.crt -inkey ec.key -out out ${flags}`)
  for (const legacy of ['', ' -legacy']) {
    create(`-passout pass:right${legacy}`)
    await expect(check('out')).rejects.toThrow('out is encrypted')
    await expect(check('out', { passphrase: 'wrong' })).rejects.toThrow('passphrase of out is wrong')
    create(`-passout pass:${legacy}`)
    expect((await check('out')).view.names).toEqual([name])
  }
  create('-passout pass: -iter 200001 -nomac')
  await expect(check('out')).rejects.toThrow('iterations')
})

test.each([
  'pkcs8 -topk8 -in ec.key -v1 PBE-MD5-DES',
  'pkey -in ec.key -traditional -des',
  'pkcs12 -export -in ec.crt -inkey ec.key -certpbe PBE-SHA1-RC4-128',
])('blames the cipher of openssl %s instead of the passphrase', async (command) => {
  pki.openssl(`${command} -provider legacy -provider default -passout pass:right -out out`)
  await expect(check('out', { passphrase: 'right' })).rejects.toThrow('unsupported cipher')
})

pki.write('cut', pki.text('ec.crt').slice(0, -100))
pki.write('empty', '')
pki.issue('limited', [], {
  by: 'root',
  extensions: [caExtension, 'nameConstraints=permitted;DNS:example.net'],
})
pki.issue('lapsed', [], { by: 'root', days: -1, extensions: [caExtension] })

test.each([
  ['ec.crt rsa.key', 'key does not match'],
  ['ec.crt', 'key is missing'],
  ['ec.key', 'no certificate'],
  ['ec.csr', 'signing request'],
  ['cut ec.key', 'cut is damaged'],
  ['empty', 'empty contains no certificate'],
  ['ec.pem root.pem ec.key', 'certificate of the issuer "issuing"'],
  ['ec.pem limited.pem ec.key', 'chain is wrong'],
])('refuses %s: %s', async (files, cause) => {
  await expect(check(files)).rejects.toThrow(cause)
})

test.each([
  ['expired at', [name], { days: -1 }],
  ['"lapsed" expired', [name], { by: 'lapsed' }],
  ['name constraints', [name], { by: 'limited' }],
  ['would reject the chain', [name], { by: 'rsa' }],
  ['SHA1', [name], { digest: 'sha1' }],
  ['key type', [name], { key: 'rsa:1024' }],
  ['key type', [name], { key: 'ed25519' }],
  ['server authentication', [name], { extensions: ['extendedKeyUsage=clientAuth'] }],
  ['no DNS name', [], {}],
  ['under the wildcard', ['*.example.org'], {}],
  ['already serves hall.internal', ['hall.internal'], {}],
  ['localhost must keep', ['localhost'], {}],
])('refuses a certificate: %s', async (cause, names, options) => {
  pki.issue('bad', names, options)
  await expect(check('bad.crt bad.key')).rejects.toThrow(cause)
})

test('tolerates a CA whose clock is 1 minute ahead, but not 1 day', async () => {
  await check('ec.crt ec.key', { now: Date.now() - 60_000 })
  await expect(check('ec.crt ec.key', { now: Date.now() - dayMs })).rejects.toThrow('not valid before')
})

test('replaces the facility’s certificate only by choice, and drops no name silently', async () => {
  expect((await check('ec.crt ec.key')).view.unusedNames).toEqual(['hall.internal', 'localhost'])
  const previous = await check('ec.crt ec.key', { names: ['hall.internal'] })
  expect(previous.view.replacedNames).toEqual(['hall.internal'])
  // A renewal keeps the key, the chain and the choice.
  expect(await check('ec.pem', { previous })).toEqual(previous)
  await expect(check('rsa.crt rsa.key', { previous })).rejects.toThrow('not for the name hall.internal')
})

test('serves a wildcard for chosen names, but not at an edge node if it covers the core', async () => {
  pki.issue('any', ['*.example.org'])
  const names = ['pier.example.org']
  expect((await check('any.crt any.key', { names })).view.names).toEqual(names)
  await expect(check('any.crt any.key', { names, rules: { ...rules, forbidden: [name] } })).rejects.toThrow(
    'core’s name',
  )
})

test('refuses a new name of the core that an edge node’s wildcard covers, but renews one in service', async () => {
  pki.issue('wild', ['*.example.org'])
  const edge = await check('wild.crt wild.key', { names: ['pier.example.org'] })
  const core = await check('rsa.crt rsa.key')
  using machine = new TestMachine().setUp()
  const { directory } = machine.machine
  directory.edges.set('e_1', { id: 'e_1', name: 'pier' } as EdgeRecord)
  const install = (scope: string, { view, chain }: Validated) =>
    machine.control('certificate.install', { scope, view, chain, sealedKey: '', acmeId: null })
  const context = { directory, folder: { trust: {} }, config: { clusterAddress: null } } as NameContext
  install('e_1', edge)
  await expect(check('rsa.crt rsa.key', { rules: nameRules(context) })).rejects.toThrow(
    'edge node pier is valid for chat.example.org',
  )
  install('core', core)
  expect((await check('rsa.crt rsa.key', { rules: nameRules(context) })).view.names).toEqual([name])
})

test.each(['rsa-2048', 'ecdsa-p256', 'ecdsa-p384'] as const)(
  'openssl signs a request with %s',
  async (type) => {
    const request = { names: [name], key: await createKey(type) }
    pki.sign('asked', await createRequest(request.key, request.names, 'C=NO, O=Kaldvik, Inc.'))
    expect(pki.openssl('x509 -in asked.pem -noout -subject -nameopt RFC2253')).toContain(
      `CN=${name},O=Kaldvik\\, Inc.,C=NO`,
    )
    expect((await check('asked.crt', { request })).view.source).toBe('request')
    await expect(check('ec.crt', { request })).rejects.toThrow('pending request')
  },
)

test('warns before expiry, but not before an automatic renewal is due', async () => {
  const { view } = await check('ec.crt ec.key')
  const levels = [31, 29, 7, 0].map((days) => expiryFindings(view, view.notAfter - days * dayMs)[0]?.level)
  expect(levels).toEqual([undefined, 'warning', 'alert', 'alert'])
  const daily = { ...view, source: 'acme', notBefore: 0, notAfter: dayMs } as const
  expect(expiryFindings(daily, renewalTime({ view: daily, at: 0, chain: '', sealedKey: '' }))).toEqual([])
  expect(expiryFindings(daily, 0.8 * dayMs)).toHaveLength(1)
})

// The issuing CA with the same name and a new key.
pki.sign('rekeyed', pki.openssl(`req -new -key rsa.key -subj /CN=issuing -addext ${caExtension}`), {
  by: 'root',
})
pki.write('rekeyed.key', pki.text('rsa.key'))
pki.issue('next', [name], { by: 'rekeyed' })

test('asks for the correct intermediate CA, although the previous chain has it', async () => {
  const previous = await check('ec.crt ec.key')
  await expect(check('ec.pem rekeyed.pem', { previous })).rejects.toThrow(
    '"issuing" has the issuer’s name, but another key',
  )
  await expect(check('ec.pem limited.pem', { previous })).rejects.toThrow('of the issuer "issuing"')
})

pki.openssl(`req -x509 -key rsa.key -subj /CN=self -addext subjectAltName=DNS:${name} -out self.pem`)

test.each([
  ['ec.crt ec.key', 'next.pem next.key', 'ends at "issuing", but clients now trust "root"'],
  ['ec.pem ec.key', 'next.pem next.key', 'its key cannot be matched'],
  ['ec.crt ec.key', 'self.pem rsa.key', 'self-signed'],
])('after %s, importing %s needs a confirmation', async (installed, files, cause) => {
  const previous = await check(installed)
  await expect(check(files, { previous })).rejects.toThrow(cause)
  await check(files, { previous, confirm: true })
  await check(files, { previous, source: 'files' })
})

test.each([
  ['ec.crt ec.key', 'next.crt next.key'],
  ['ec.crt ec.key', 'rsa.pem rsa.key'],
  ['ec.pem ec.key', 'rsa.pem rsa.key'],
  ['ec.pem ec.key', 'ec.crt'],
  ['ec.pem ec.key', 'rsa.crt root.pem rsa.key'],
])('after %s, importing %s needs no confirmation', async (installed, files) => {
  expect((await check(files, { previous: await check(installed) })).view.names).toEqual([name])
})

test('the answer to a request drops a served name only after a confirmation', async () => {
  const names = ['new.example.org']
  pki.issue('new', names)
  const options = { previous: await check('ec.crt ec.key'), request: { names, key: pki.text('new.key') } }
  await expect(check('new.crt', options)).rejects.toThrow(`these names: ${name}.`)
  expect((await check('new.crt', { ...options, confirm: true })).view.names).toEqual(names)
})
