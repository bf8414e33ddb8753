/**
 * Lets a program on the node's machine authorize an action that no account may perform. It writes a random token into the data folder,
 * which only root and the node's user can access, and sends the same token with its request. The token is single-use.
 */

import { rmSync } from 'node:fs'
import { lchown, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { randomToken } from '../platform/random.ts'
import { readPrivateText, writePrivately } from './private-files.ts'
import { secretsEqual } from './tokens.ts'

export const notRoot = () =>
  new HoldfastError('forbidden', "This action must be run as root on the node's machine.")

const proofBytes = 32
const proofFile = (dataDir: string) => join(dataDir, 'local-proof')

/** Called by the program. @throws TrustFileError when this user may not write into the folder */
export async function giveProof(dataDir: string): Promise<string> {
  const proof = randomToken(proofBytes)
  const file = proofFile(dataDir)
  await writePrivately(file, proof)
  const { uid, gid } = await stat(dataDir)
  // The node must be able to read root's file. `lchown` does not follow a symlink that the node may have substituted meanwhile.
  if (process.getuid?.() === 0) await lchown(file, uid, gid)
  return proof
}

/** Called by the node. */
export function takeProof(dataDir: string, given: string): boolean {
  const proof = readPrivateText(proofFile(dataDir))
  if (proof === null) return false
  rmSync(proofFile(dataDir), { force: true })
  return secretsEqual(proof, given)
}
