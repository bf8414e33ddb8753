import { createPrivateKey } from 'node:crypto'
import { join } from 'node:path'
import type { DeviceKey } from '@holdfast/api/client/device-key'
import { createKeyFile, loadKeyFile } from '@holdfast/api/client/node-key-file'
import { TrustFileError } from './errors.ts'
import { readPrivateText, writePrivately } from './private-files.ts'
import { type Prove, prover } from './relay-proof.ts'
import { sealingKeyOf } from './sealed.ts'

/** The key with which this edge node authenticates to the core. */
const fileOf = (dataFolder: string): string => join(dataFolder, 'secrets', 'edge.key')

/** The key for courier files, which the core issued to this edge node; base64url. */
const courierFileOf = (dataFolder: string): string => join(dataFolder, 'secrets', 'courier.key')

export const keepCourierKey = (dataFolder: string, key: string): Promise<void> =>
  writePrivately(courierFileOf(dataFolder), key)

/** @throws TrustFileError when it is missing */
export function readCourierKey(dataFolder: string): Buffer {
  const file = courierFileOf(dataFolder)
  const key = readPrivateText(file)
  if (key === null) throw missing(file)
  return Buffer.from(key, 'base64url')
}

/** Loads the key, or creates it if there is none, so that an interrupted join resumes with the same key. */
export const makeEdgeKey = async (dataFolder: string): Promise<DeviceKey> =>
  (await loadKeyFile(fileOf(dataFolder))) ?? (await createKeyFile(fileOf(dataFolder)))

/** @throws TrustFileError when it is missing */
export async function loadEdgeKey(dataFolder: string): Promise<DeviceKey> {
  const file = fileOf(dataFolder)
  const key = await loadKeyFile(file)
  if (key === null) throw missing(file)
  return key
}

/** Returns the function with which a relay signs its claims about connections. @throws TrustFileError if the key is missing */
export const loadProver = (dataFolder: string): Prove => prover(readJwk(dataFolder))

/** Derives a key for secrets that this edge node stores. @throws TrustFileError if its own key is missing */
export function edgeSealingKey(dataFolder: string, purpose: string): Buffer {
  const key = createPrivateKey({ key: readJwk(dataFolder), format: 'jwk' })
  return sealingKeyOf(key.export({ type: 'pkcs8', format: 'pem' }).toString(), purpose)
}

function readJwk(dataFolder: string): JsonWebKey {
  const file = fileOf(dataFolder)
  const text = readPrivateText(file)
  if (text === null) throw missing(file)
  return JSON.parse(text) as JsonWebKey
}

const missing = (file: string) =>
  new TrustFileError(
    'missing',
    file,
    `${file} is missing: join this edge node again, with an empty data folder`,
  )
