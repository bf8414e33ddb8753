import { createPrivateKey, createPublicKey, generateKeyPairSync, type KeyObject, sign } from 'node:crypto'
import { dirname, join } from 'node:path'
import { keyBytes, type Signer } from '../../state/audit/signed-note.ts'
import { TrustFileError } from '../../trust/errors.ts'
import { ensurePrivateFolder, readPrivateText, writePrivately } from '../../trust/private-files.ts'

/** Path of the key by which a node signs checkpoints of the audit log. */
export function auditKeyFile(dataDir: string): string {
  return join(dataDir, 'secrets', 'audit.pem')
}

/**
 * The node's Ed25519 key (PKCS#8, PEM), made at the first need.
 * @throws TrustFileError when the file cannot be read or written, is open to others, or holds no such key
 */
export async function openAuditKey(dataDir: string): Promise<Signer> {
  const file = auditKeyFile(dataDir)
  const key = readKey(file, readPrivateText(file) ?? (await makeKey(file)))
  return { publicKey: publicKeyOf(file, key), sign: (message) => sign(null, message, key) }
}

/** What is wrong with a node's key file, compared with the key that the node has published; null: nothing. */
export function auditKeyFault(file: string, published: Buffer): string | null {
  try {
    const text = readPrivateText(file)
    if (text === null)
      return `this node's checkpoint signing key is missing (${file}): the node creates a new key at its next start and records that in the audit log`
    if (publicKeyOf(file, readKey(file, text)).equals(published)) return null
    return `this node's checkpoint signing key does not match its published key (${file}): the key was replaced`
  } catch (error) {
    if (!(error instanceof TrustFileError)) throw error
    return `this node's checkpoint signing key cannot be read: ${error.message}`
  }
}

function publicKeyOf(file: string, key: KeyObject): Buffer {
  const { x = '' } = createPublicKey(key).export({ format: 'jwk' })
  const publicKey = Buffer.from(x, 'base64url')
  if (publicKey.length !== keyBytes) throw damaged(file)
  return publicKey
}

async function makeKey(file: string): Promise<string> {
  const text = generateKeyPairSync('ed25519').privateKey.export({ type: 'pkcs8', format: 'pem' }).toString()
  await ensurePrivateFolder(dirname(file))
  await writePrivately(file, text)
  return text
}

function readKey(file: string, text: string): KeyObject {
  let key: KeyObject
  try {
    key = createPrivateKey(text)
  } catch (cause) {
    throw damaged(file, cause)
  }
  if (key.asymmetricKeyType !== 'ed25519') throw damaged(file)
  return key
}

function damaged(file: string, cause?: unknown): TrustFileError {
  const fix =
    'restore it from a backup, or move it away so that the node creates a new key and records that in the audit log'
  return new TrustFileError('malformed', file, `${file} contains no Ed25519 key: ${fix}`, { cause })
}
