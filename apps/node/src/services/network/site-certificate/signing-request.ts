/** Creates keys and certificate signing requests (RFC 2986). */
import { createPrivateKey, createPublicKey, generateKeyPair } from 'node:crypto'
import { promisify } from 'node:util'
import type { KeyType } from '@holdfast/api/contract/certificate'
import { loadX509 } from '../../../trust/ca.ts'
import { refusal } from './refusal.ts'

/** RFC 5280, appendix A.1 */
const maxCommonNameChars = 64

/** @returns PEM */
export async function createKey(type: KeyType): Promise<string> {
  const size = Number(type.replace(/\D+/, ''))
  const generate = promisify(generateKeyPair)
  const { privateKey } = await (type.startsWith('rsa')
    ? generate('rsa', { modulusLength: size })
    : generate('ec', { namedCurve: `P-${size}` }))
  return privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()
}

/** A PEM key in the form that the X.509 generators take. */
export function signerOf(pem: string) {
  const key = createPrivateKey(pem)
  const { crv } = key.export({ format: 'jwk' })
  const signingAlgorithm = crv
    ? { name: 'ECDSA', namedCurve: crv, hash: crv.replace('P', 'SHA') }
    : { name: 'RSASSA-PKCS1-v1_5', hash: 'SHA-256' }
  const keys = {
    privateKey: key.toCryptoKey(signingAlgorithm, false, ['sign']),
    publicKey: createPublicKey(pem).toCryptoKey(signingAlgorithm, true, ['verify']),
  } as CryptoKeyPair
  return { keys, signingAlgorithm }
}

/** @returns PEM */
export async function createRequest(key: string, names: readonly string[], subject = ''): Promise<string> {
  const x509 = await loadX509()
  const commonName = names.find(({ length }) => length <= maxCommonNameChars)
  const request = await x509.Pkcs10CertificateRequestGenerator.create({
    ...signerOf(key),
    name: [...attributesOf(subject), ...(commonName === undefined ? [] : [{ CN: [commonName] }])],
    extensions: [
      new x509.SubjectAlternativeNameExtension(names.map((value) => ({ type: 'dns' as const, value }))),
      new x509.ExtendedKeyUsageExtension([x509.ExtendedKeyUsage.serverAuth]),
    ],
  })
  return `${request.toString('pem').trimEnd()}\n`
}

/** Accepts `O=Harbour, C=NO` and OpenSSL's `/O=Harbour/C=NO`. */
function attributesOf(subject: string): Record<string, string[]>[] {
  return subject
    .split(/[,/]\s*(?=\w+\s*=)/)
    .filter((part) => part !== '')
    .map((part) => {
      const [, type, value] = /^(C|ST|L|O|OU)\s*=\s*([^#\s].*)$/i.exec(part.trim()) ?? []
      if (type === undefined || value === undefined)
        throw refusal('subject: use the attributes O, OU, L, ST and C, such as O=Kaldvik Harbour, C=NO')
      return { [type.toUpperCase()]: [value] }
    })
}
