import type { JsonWebKey } from 'node:crypto'
import { join } from 'node:path'
import type { DeviceKey } from '@holdfast/api/client/device-key'
import { createKeyFile, loadKeyFile } from '@holdfast/api/client/node-key-file'
import { TrustFileError } from './errors.ts'
import { readPrivateText, writePrivately } from './private-files.ts'
import { type Prove, prover } from './relay-proof.ts'

/** The key by which home knows this edge node. */
const fileOf = (dataFolder: string): string => join(dataFolder, 'secrets', 'edge.key')

/** The key that home gave this edge node for what a courier carries; base64url. */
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

/** The one that is there, or a new one: a join that was cut off goes on with the same. */
export const makeEdgeKey = async (dataFolder: string): Promise<DeviceKey> =>
  (await loadKeyFile(fileOf(dataFolder))) ?? (await createKeyFile(fileOf(dataFolder)))

/** @throws TrustFileError when it is missing */
export async function loadEdgeKey(dataFolder: string): Promise<DeviceKey> {
  const file = fileOf(dataFolder)
  const key = await loadKeyFile(file)
  if (key === null) throw missing(file)
  return key
}

/** Proves by the same key what a relay says of connections. @throws TrustFileError when it is missing */
export function loadProver(dataFolder: string): Prove {
  const file = fileOf(dataFolder)
  const text = readPrivateText(file)
  if (text === null) throw missing(file)
  return prover(JSON.parse(text) as JsonWebKey)
}

const missing = (file: string) =>
  new TrustFileError(
    'missing',
    file,
    `${file} is missing: join this edge node again, with an empty data folder`,
  )
