/** Finds certificates and private keys in files by their content, because extensions such as .cer and .crt have no fixed format. */

import { createPrivateKey, KeyObject, X509Certificate } from 'node:crypto'
import { decodeText } from '@holdfast/api/client/text-file'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { quote } from '../../../../trust/certificate-problem.ts'
import { refusal } from '../refusal.ts'

const maxItems = 32

export interface CertificateFile {
  name: string
  bytes: Buffer
}

export interface Material {
  certificates: X509Certificate[]
  keys: KeyObject[]
}

type Item = X509Certificate | KeyObject

/** @throws HoldfastError `bad-request` */
export async function readFiles(files: readonly CertificateFile[], passphrase = ''): Promise<Material> {
  const items: Item[] = []
  for (const file of files) {
    const name = quote(file.name)
    const found = await readFile(name, file.bytes, passphrase).catch((error: unknown) => {
      if (error instanceof HoldfastError) throw error
      throw refusal(msg`${name} is damaged, or is not a certificate or key in PEM, DER, P7B or PFX format.`)
    })
    if (found.length === 0) throw refusal(msg`${name} contains no certificate or private key.`)
    items.push(...found)
  }
  if (items.length > maxItems)
    throw refusal(msg`The files contain more than ${maxItems} certificates and keys.`)
  const certificates = items.filter((item) => item instanceof X509Certificate)
  return {
    certificates: [...new Map(certificates.map((each) => [each.fingerprint256, each])).values()],
    keys: items.filter((item) => item instanceof KeyObject),
  }
}

async function readFile(name: string, bytes: Buffer, passphrase: string): Promise<Item[]> {
  const failure = (cause: unknown) =>
    isUnsupportedCipher(cause)
      ? new HoldfastError(
          'bad-request',
          msg`${name} is encrypted with an unsupported cipher, such as DES, RC2 or RC4. Export it with AES, or convert a key with: openssl pkey -provider legacy -provider default -aes256 -in OLD -out NEW`,
        )
      : new HoldfastError(
          'bad-request',
          passphrase === ''
            ? msg`${name} is encrypted. Provide its passphrase.`
            : msg`The passphrase of ${name} is wrong.`,
        )
  const readDer = async (der: Buffer): Promise<Item[]> => {
    const item = plainItem(der)
    return item ? [item] : (await import('./containers.ts')).readContainer(der, passphrase, failure)
  }
  const { text } = decodeText(bytes)
  if (text.trim() === '') return []
  const blocks = text
    .replaceAll(/\r\n?/g, '\n')
    .split(/-----BEGIN\s/)
    .slice(1)
  if (blocks.length === 0)
    return await (/^[\w+/=\s]+$/.test(text) ? readFile(name, fromBase64(text), passphrase) : readDer(bytes))
  const items: Item[] = []
  for (const block of blocks) {
    const [label = '', body = '', end = ''] = block.split('-----')
    if (!end.startsWith('END')) throw new Error('Truncated PEM block')
    if (label.endsWith('REQUEST') && blocks.length === 1)
      throw refusal(
        msg`${name} is a certificate signing request. Import the certificate that your CA issued for it.`,
      )
    if (body.includes('DEK-Info:')) {
      // OpenSSL's traditional key encryption has its parameters in PEM headers.
      try {
        items.push(createPrivateKey({ key: `-----BEGIN ${block}`, passphrase }))
      } catch (cause) {
        throw failure(cause)
      }
    } else if (/(CERTIFICATE|PRIVATE\sKEY|PKCS7|SIGNED\sDATA|CMS)$/.test(label))
      // The label is not reliable: Windows CAs label a PKCS #7 chain as CERTIFICATE.
      items.push(...(await readDer(fromBase64(body))))
  }
  return items
}

/** OpenSSL has a code for it. node-forge's error carries the cipher's OID. */
const isUnsupportedCipher = (cause: unknown): boolean =>
  cause instanceof Error &&
  ('oid' in cause || (cause as NodeJS.ErrnoException).code === 'ERR_OSSL_EVP_UNSUPPORTED')

const fromBase64 = (text: string): Buffer => Buffer.from(text.replaceAll(/[^\w+/]/g, ''), 'base64')

function plainItem(der: Buffer): Item | null {
  const key = (type: 'pkcs8' | 'pkcs1' | 'sec1') =>
    attempt(() => createPrivateKey({ key: der, format: 'der', type }))
  return attempt(() => new X509Certificate(der)) ?? key('pkcs8') ?? key('pkcs1') ?? key('sec1')
}

function attempt<T>(read: () => T): T | null {
  try {
    return read()
  } catch {
    return null
  }
}
