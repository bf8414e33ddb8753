/**
 * Reads PKCS #7 chains (RFC 2315), encrypted PKCS #8 keys (RFC 5958) and PKCS #12 files (RFC 7292).
 *
 * Node.js cannot export a key from PKCS #12, and lacks RC2, which older Windows exports use. node-forge's own PKCS #12 reader
 * re-encodes certificates and uses 1 password encoding for all ciphers, so only its ASN.1 parser and ciphers are used.
 * The MAC is not checked: the chain's signatures and a test handshake detect any damage.
 */
import { createPrivateKey, type KeyObject, X509Certificate } from 'node:crypto'
import forge from 'node-forge'
import { refusal } from '../refusal.ts'

type Asn1 = forge.asn1.Asn1
type Item = X509Certificate | KeyObject

/** Key derivation blocks the main thread. OpenSSL, Windows and Java use 2,000 to 50,000 iterations. */
const maxIterations = 200_000

const oids = {
  data: '1.2.840.113549.1.7.1',
  pbes2: '1.2.840.113549.1.5.13',
  keyBag: '1.2.840.113549.1.12.10.1.1',
  encryptedKeyBag: '1.2.840.113549.1.12.10.1.2',
  certificateBag: '1.2.840.113549.1.12.10.1.3',
}

/** The parts of node-forge that its type declarations lack. */
const { asn1, pbe } = forge as unknown as {
  asn1: typeof forge.asn1 & { fromDer(bytes: string, options: object): Asn1 }
  pbe: { getCipher(oid: string, parameters: Asn1, password: string): forge.cipher.BlockCipher }
}

const parse = (bytes: string): Asn1 => asn1.fromDer(bytes, { decodeBitStrings: false, parseAllBytes: false })
const childrenOf = ({ value }: Asn1): Asn1[] => (Array.isArray(value) ? value : [])
/** BER may split an octet string. */
const bytesOf = ({ value }: Asn1): string => (Array.isArray(value) ? value.map(bytesOf).join('') : value)
const derOf = (node: Asn1): Buffer => Buffer.from(asn1.toDer(node).getBytes(), 'binary')
const oidOf = (node: Asn1): string => asn1.derToOid(forge.util.createBuffer(bytesOf(at(node, 0))))

function at(node: Asn1, ...path: number[]): Asn1 {
  return path.reduce((parent, index) => {
    const child = childrenOf(parent)[index]
    if (child === undefined) throw new Error('Unexpected ASN.1 structure')
    return child
  }, node)
}

/** @param failure turns the error of a failed decryption into a refusal */
export function readContainer(der: Buffer, passphrase: string, failure: (cause: unknown) => Error): Item[] {
  let iterations = 0

  function decrypt<T>(algorithm: Asn1, run: () => T): T {
    const count = oidOf(algorithm) === oids.pbes2 ? at(algorithm, 1, 0, 1, 1) : at(algorithm, 1, 1)
    iterations += Number(`0x0${Buffer.from(bytesOf(count), 'binary').toString('hex')}`)
    if (iterations > maxIterations)
      throw refusal(
        `The encryption uses more than ${maxIterations} iterations. Export the key with fewer, or as unencrypted PEM.`,
      )
    try {
      return run()
    } catch (cause) {
      throw failure(cause)
    }
  }

  const keyIn = (node: Asn1) =>
    createPrivateKey({ key: derOf(node), format: 'der', type: 'pkcs8', passphrase })
  const encryptedKeyIn = (node: Asn1) => decrypt(at(node, 0), () => keyIn(node))

  function bagsIn(content: Asn1): Asn1[] {
    if (oidOf(content) === oids.data) return childrenOf(parse(bytesOf(at(content, 1))))
    const encrypted = at(content, 1, 0, 1)
    const algorithm = at(encrypted, 1)
    const password = oidOf(algorithm) === oids.pbes2 ? forge.util.encodeUtf8(passphrase) : passphrase
    return decrypt(algorithm, () => {
      const cipher = pbe.getCipher(oidOf(algorithm), at(algorithm, 1), password)
      cipher.update(forge.util.createBuffer(bytesOf(at(encrypted, 2))))
      if (!cipher.finish()) throw new Error('Invalid padding')
      return childrenOf(parse(cipher.output.getBytes()))
    })
  }

  function itemsIn(bag: Asn1): Item[] {
    const [type, value] = [oidOf(bag), at(bag, 1, 0)]
    if (type === oids.keyBag) return [keyIn(value)]
    if (type === oids.encryptedKeyBag) return [encryptedKeyIn(value)]
    return type === oids.certificateBag
      ? [new X509Certificate(Buffer.from(bytesOf(at(value, 1)), 'binary'))]
      : []
  }

  // PKCS #7 begins with a content type, an encrypted key with an algorithm, and PKCS #12 with a version.
  const root = parse(der.toString('binary'))
  const { type } = at(root, 0)
  if (type === asn1.Type.OID)
    return childrenOf(at(root, 1, 0, 3)).map((each) => new X509Certificate(derOf(each)))
  if (type === asn1.Type.SEQUENCE) return [encryptedKeyIn(root)]
  return childrenOf(parse(bytesOf(at(root, 1, 1))))
    .flatMap(bagsIn)
    .flatMap(itemsIn)
}
