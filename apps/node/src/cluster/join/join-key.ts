/**
 * An empty node and a facility show each other that they have the same join key, without sending it.
 *
 * 1. The node fetches the other side's CA certificate, and connects again with TLS that this CA verifies.
 * 2. It sends HMAC-SHA-256 (RFC 2104) of "request" and the CA's fingerprint. An impostor has another CA, so the proof that it
 *    receives is useless at the facility.
 * 3. The facility answers with a join code, and the HMAC of "answer" and the fingerprint.
 */
import { createHmac } from 'node:crypto'
import type { Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { readContainerSetup } from '../../machine/setup/container-setup.ts'
import { type Actor, systemActor } from '../../state/commands.ts'
import { secretsEqual } from '../../trust/tokens.ts'

/** @param caFingerprint of the facility, hex */
export const keyProof = (joinKey: string, step: 'request' | 'answer', caFingerprint: string): string =>
  createHmac('sha256', joinKey).update(`holdfast join key ${step} ${caFingerprint}`).digest('base64url')

/**
 * Reads the key for each request, so that a rotation needs no restart.
 * @returns the proof for the answer
 * @throws HoldfastError `wrong-code`
 */
export async function checkKeyProof(
  proof: string,
  setupFile: string | null,
  caFingerprint: string,
): Promise<string> {
  // The caller is not authenticated, and learns nothing about the file.
  const joinKey = (await readContainerSetup(setupFile).catch(() => null))?.joinKey
  if (joinKey === undefined || !secretsEqual(proof, keyProof(joinKey, 'request', caFingerprint)))
    throw new HoldfastError('wrong-code', 'The node has no valid set-up file with this join key.')
  return keyProof(joinKey, 'answer', caFingerprint)
}

/** The actor in the audit log. */
export const keyHolder = ({ remote }: Origin): Actor => ({ ...systemActor, name: 'join key', remote })
