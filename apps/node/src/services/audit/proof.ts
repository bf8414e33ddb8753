/**
 * A self-contained proof that one event is in the log: the event's text, its path in the Merkle tree, and the checkpoint
 * with its signatures. Anyone who has the public keys of the facility's nodes can check it years later, without a node.
 */
import { createHash } from 'node:crypto'
import type { AuditProof } from '@holdfast/api/contract/audit'
import * as z from 'zod'
import { hashBytes, maxEventBytes, parseEvent } from '../../state/audit/chain.ts'
import { readCheckpoint, signaturesOf } from '../../state/audit/checkpoint.ts'
import { leafHash, maxProofHashes, verifyInclusion } from '../../state/audit/merkle.ts'
import { decodeBase64, maxNoteBytes, parseKey } from '../../state/audit/signed-note.ts'

export const proofFormat = 'holdfast-audit-proof'
export const proofVersion = 1
/** Bytes of a proof as JSON, in which each byte of the event takes six at most. */
export const maxProofBytes = 6 * maxEventBytes + 2 * maxNoteBytes + 64 * 1024

const proofSchema = z.strictObject({
  format: z.literal(proofFormat),
  version: z.literal(proofVersion),
  seq: z.int().min(1),
  event: z.string().max(maxEventBytes),
  path: z.array(z.string().length(Math.ceil(hashBytes / 3) * 4)).max(maxProofHashes),
  checkpoint: z.string().max(maxNoteBytes),
  keys: z.array(z.string().max(512)).max(64),
})

/** What a proof proves. */
export interface ProvedEvent {
  event: ReturnType<typeof parseEvent>
  /** Events of the tree that it is in. */
  size: number
  origin: string
  /** SHA-256 of the event's text, hex. */
  sha256: string
  /** Key names of the nodes whose signatures verify; their last part is the node's id. */
  signedBy: string[]
}

/** @throws SyntaxError when the text is no proof of this format */
export function parseProof(text: string): AuditProof {
  if (text.length > maxProofBytes) throw new SyntaxError('it exceeds the maximum size of an inclusion proof')
  const parsed = proofSchema.safeParse(JSON.parse(text))
  if (!parsed.success) {
    const [issue] = parsed.error.issues
    throw new SyntaxError(`it is not an audit inclusion proof: ${issue?.path.join('.')} ${issue?.message}`)
  }
  return parsed.data
}

/**
 * @param keys keys that are trusted; the proof's own say only whose signatures it claims
 * @returns what is wrong, in one sentence, when it proves nothing
 */
export function checkProof(proof: AuditProof, keys: readonly string[]): ProvedEvent | string {
  try {
    const event = parseEvent(proof.event)
    if (event.seq !== proof.seq) return `The event is number ${event.seq}, not ${proof.seq}.`
    const checkpoint = readCheckpoint(proof.checkpoint)
    const path = proof.path.map((each) => decodeBase64(each) ?? Buffer.alloc(0))
    const { size, root, origin } = checkpoint
    const leaf = leafHash(proof.event)
    if (!verifyInclusion({ index: proof.seq - 1, size, leaf, proof: path, root }))
      return `Event ${proof.seq} is not in the signed tree of ${size} events: the event, path or root was modified.`
    const signatures = signaturesOf(checkpoint, new Set(keys))
    if (signatures === null) return 'A checkpoint signature is invalid: the checkpoint was modified.'
    if (signatures.length === 0) return 'The checkpoint is not signed by any of the given keys.'
    const names = signatures.map(({ key }) => parseKey(key)?.name ?? '')
    const sha256 = createHash('sha256').update(proof.event).digest('hex')
    return { event, size, origin, sha256, signedBy: [...new Set(names)] }
  } catch (error) {
    if (error instanceof SyntaxError) return `The proof cannot be read: ${error.message}.`
    throw error
  }
}
