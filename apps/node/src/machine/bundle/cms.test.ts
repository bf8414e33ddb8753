/** Messages that openssl signed, in every way that a vendor may. */
import { execFileSync } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { SignatureError, verifiedContent } from './cms.ts'

const text = '[update]\r\nversion=0.2.0\n'
let folder: string
const at = (name: string) => join(folder, name)
const openssl = (...args: string[]) =>
  execFileSync('openssl', args, { cwd: folder, stdio: ['ignore', 'ignore', 'pipe'] })

/** A certificate below `issuer`, or a root. */
function certificate(
  name: string,
  issuer: string | null,
  options: { rsa?: boolean; ca?: boolean } = {},
): void {
  const algorithm = options.rsa
    ? ['RSA', '-pkeyopt', 'rsa_keygen_bits:2048']
    : ['EC', '-pkeyopt', 'ec_paramgen_curve:P-256']
  openssl('genpkey', '-algorithm', ...algorithm, '-out', `${name}.key`)
  const ca = issuer === null || options.ca === true
  writeFileSync(
    at(`${name}.ext`),
    `basicConstraints=critical,CA:${ca ? 'TRUE' : 'FALSE'}\nkeyUsage=critical,${ca ? 'keyCertSign' : 'digitalSignature'}\n`,
  )
  openssl('req', '-new', '-key', `${name}.key`, '-subj', `/CN=${name}`, '-out', `${name}.csr`)
  const by =
    issuer === null
      ? ['-key', `${name}.key`]
      : ['-CA', `${issuer}.pem`, '-CAkey', `${issuer}.key`, '-CAcreateserial']
  openssl(
    'x509',
    '-req',
    '-in',
    `${name}.csr`,
    ...by,
    '-days',
    '30',
    '-extfile',
    `${name}.ext`,
    '-out',
    `${name}.pem`,
  )
}

const messages = new Map<string, Buffer>()

/** A copy that the test may change. */
function sign(name: string, ...flags: string[]): Buffer {
  const key = [name, ...flags].join(' ')
  const message = messages.get(key) ?? signWithOpenssl(name, flags)
  messages.set(key, message)
  return Buffer.from(message)
}

function signWithOpenssl(name: string, flags: string[]): Buffer {
  writeFileSync(at('content'), text)
  const how = [
    '-sign',
    '-nodetach',
    '-binary',
    '-in',
    'content',
    '-outform',
    'DER',
    '-out',
    'message',
    ...flags,
  ]
  openssl('cms', ...how, '-signer', `${name}.pem`, '-inkey', `${name}.key`)
  return readFileSync(at('message'))
}
const root = (name = 'root') => readFileSync(at(`${name}.pem`), 'utf8')

beforeAll(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-cms-'))
  certificate('root', null)
  certificate('stranger', null)
  certificate('release', 'root')
  certificate('rsa-root', null, { rsa: true })
  certificate('rsa-release', 'rsa-root', { rsa: true })
  certificate('middle', 'root', { ca: true })
  certificate('below', 'middle')
  certificate('no-authority', 'root')
  certificate('pretender', 'no-authority')
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

test.each([
  ['an elliptic curve', 'root', () => sign('release')],
  ['no attributes', 'root', () => sign('release', '-noattr')],
  ['the key identifier', 'root', () => sign('release', '-keyid')],
  ['SHA-512', 'root', () => sign('release', '-md', 'sha512')],
  ['RSA', 'rsa-root', () => sign('rsa-release')],
  ['RSA and no attributes', 'rsa-root', () => sign('rsa-release', '-noattr')],
  ['a certificate in between', 'root', () => sign('below', '-certfile', 'middle.pem')],
])('what was signed with %s is opened', async (_, trusted, message) => {
  expect((await verifiedContent(message(), root(trusted))).toString()).toBe(text)
})

test.each([
  ['by somebody else', () => sign('release'), 'stranger'],
  [
    'below a certificate that may not issue',
    () => sign('pretender', '-certfile', 'no-authority.pem'),
    'root',
  ],
  ['by a chain with a link missing', () => sign('below'), 'root'],
  ['without its content', () => sign('release', '-nodetach').subarray(0, 40), 'root'],
  ['with SHA-1', () => sign('release', '-md', 'sha1'), 'root'],
  ['by nobody', () => Buffer.from('3000', 'hex'), 'root'],
])('what was signed %s is refused', async (_, message, trusted) => {
  await expect(verifiedContent(message(), root(trusted))).rejects.toThrow(SignatureError)
})

test('content that was changed under its signature is refused, with and without attributes', async () => {
  for (const flags of [[], ['-noattr']]) {
    const message = sign('release', ...flags)
    const place = message.indexOf('version=0.2.0')
    message.write('version=0.9.0', place)
    await expect(verifiedContent(message, root())).rejects.toThrow(SignatureError)
  }
})

test('a message with more certificates than a chain has is refused before any of them is tried', async () => {
  const others = [
    'root',
    'stranger',
    'rsa-root',
    'rsa-release',
    'middle',
    'below',
    'no-authority',
    'pretender',
  ]
  writeFileSync(at('many.pem'), others.map(root).join(''))
  await expect(verifiedContent(sign('release', '-certfile', 'many.pem'), root())).rejects.toThrow(
    'more than 8 certificates',
  )
})

/** A value in DER; its length takes as many bytes as are asked for. */
function der(tag: number, contents: Buffer, lengthBytes = 4): Buffer {
  const head = Buffer.alloc(2 + lengthBytes)
  head.writeUInt8(tag)
  head.writeUInt8(0x80 | lengthBytes, 1)
  head.writeUIntBE(contents.length, 2, lengthBytes)
  return Buffer.concat([head, contents])
}
const nested = (depth: number) => {
  let value: Buffer = Buffer.from('0500', 'hex')
  for (let at = 0; at < depth; at += 1) value = der(0x30, value, 3)
  return value
}

test.each([
  ['with bytes after it', (message: Buffer) => Buffer.concat([message, Buffer.from('0500', 'hex')])],
  ['with a length in more bytes than it needs', (message: Buffer) => der(0x30, message.subarray(4))],
  ['with an indefinite length', () => sign('release', '-stream')],
  [
    'with an indefinite length outside alone',
    (message: Buffer) =>
      Buffer.concat([Buffer.from('3080', 'hex'), message.subarray(4), Buffer.from('0000', 'hex')]),
  ],
  ['as one of a million values', () => der(0x30, Buffer.alloc(1_000_000, Buffer.from('0500', 'hex')))],
  ['a thousand values deep', () => nested(1000)],
  ['as more than there is', () => Buffer.from('3084ffffffff0500', 'hex')],
])('a message %s is refused', async (_, change) => {
  const message = sign('release')
  // SEQUENCE with a length in two bytes.
  expect(message.subarray(0, 2).toString('hex')).toBe('3082')
  await expect(verifiedContent(change(message), root())).rejects.toThrow(SignatureError)
})

test('a message that was cut off anywhere is refused', async () => {
  const message = sign('release')
  for (let end = 0; end < message.length; end += 1)
    await expect(verifiedContent(message.subarray(0, end), root())).rejects.toThrow(SignatureError)
})

test('a message with a bit changed is refused, or says the same', async () => {
  const message = sign('release')
  // Each of them costs a signature or more; every seventh byte meets each kind of value.
  for (let at = 0; at < message.length; at += 7) {
    const changed = Buffer.from(message)
    changed[at] = (changed[at] ?? 0) ^ 0x01
    const opened = await verifiedContent(changed, root()).catch((error: unknown) => error)
    if (Buffer.isBuffer(opened)) expect(opened.toString()).toBe(text)
    else expect(opened).toBeInstanceOf(SignatureError)
  }
})
