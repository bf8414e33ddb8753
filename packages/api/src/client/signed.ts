import type { ClientFrame } from '../contract/frames.ts'
import type { DeviceKey } from './device-key.ts'
import type { Outbox, Submission } from './outbox.ts'
import { clientProofTarget } from './urls.ts'

/** Signatures that a site has asked for. */
export class Signatures {
  /** Resolves when all have left: who closes the connection before leaves entries that the core does not take. */
  given: Promise<unknown> = Promise.resolve()
  readonly #tell: (frame: ClientFrame) => void

  constructor(tell: (frame: ClientFrame) => void) {
    this.#tell = tell
  }

  add(...asked: Parameters<typeof signed>): Promise<unknown> {
    const told = signed(...asked).then((frame) => frame && this.#tell(frame))
    this.given = Promise.allSettled([this.given, told]).then(() => {})
    return told
  }
}

/** The device's signature over an entry that waits at a site; null when there is no key, or the entry is not of this client. */
async function signed(
  { id, at: atMs }: { id: string; at: number },
  deviceKey: DeviceKey | undefined,
  outbox: Pick<Outbox, 'find'>,
): Promise<ClientFrame | null> {
  const entry = outbox.find(id)
  if (deviceKey === undefined || entry === undefined) return null
  const nonce = await writtenDigest(entry)
  // Only the path of the target counts.
  const proof = await deviceKey.proof({ htm: 'POST', htu: clientProofTarget('https://site'), nonce, atMs })
  return { t: 'sign', id, proof }
}

/** What a device signs of an entry, as the nonce of its proof: SHA-256 over all that it says, base64url. */
export async function writtenDigest({ t, channel, id, ...output }: Submission): Promise<string> {
  const {
    seq,
    body,
    priority = 'normal',
    reply,
    files,
    queued,
    // It changes with each attempt to send.
    ageMs: _,
    ...data
  } = output as { [field: string]: unknown }
  const { from, id: queuedId } = (queued ?? {}) as { from?: string; id?: string }
  // The protocol leaves the optional data of a message or an edit out of the digest.
  const signedData = t === 'send' || t === 'edit' ? {} : data
  // All other fields follow by name, so that an absent one does not change the digest.
  const later = Object.entries({ ...signedData, queued: queued && [from, queuedId] })
    .filter(([, value]) => value !== undefined)
    .sort(([a], [b]) => (a < b ? -1 : 1))
  const all = [t, channel, id, seq, body, priority, reply, files, ...later]
  const text = JSON.stringify(all.map((field) => field ?? null))
  const digest = await crypto.subtle.digest('SHA-256', new TextEncoder().encode(text))
  return btoa(String.fromCharCode(...new Uint8Array(digest)))
    .replaceAll('+', '-')
    .replaceAll('/', '_')
    .replace(/=+$/, '')
}
