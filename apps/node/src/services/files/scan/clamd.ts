/**
 * The client of ClamAV's daemon, clamd(8). A command is `zNAME` and a zero byte over a connection of its own; so ends the answer.
 * After `INSTREAM` the content follows in parts, each behind its length in four bytes; the length 0 ends it.
 */
import { once } from 'node:events'
import { connect } from 'node:net'
import { setImmediate, setTimeout } from 'node:timers/promises'

/** Without a sign of life for so long a connection is given up, ms. clamd itself looks at one file for two minutes at most. */
const silenceMs = 180_000
/**
 * Replies for a file above `StreamMaxLength` or `MaxFileSize`. The other limits (scan time, archive depth, unpacked size) are reported as
 * findings and lead to quarantine: a small crafted file can reach them.
 */
const sizeLimitReplies = [
  'INSTREAM size limit exceeded. ERROR',
  'stream: Heuristics.Limits.Exceeded.MaxFileSize FOUND',
]
/** A reply is one short line. */
const replyCharacters = 4096
/**
 * clamd answers and closes the connection as soon as the length of a part is too much for it. Where that crosses the part, the answer is lost
 * with the connection. The question is asked again then, and from shortly before that place on a part waits behind its length for an answer.
 * Nothing is taken for unchecked without one: a file that makes clamd fail would get through.
 */
const tries = 5
const cutCodes = ['EPIPE', 'ECONNRESET']
/** More than what may be on its way when a connection is cut. */
const underwayBytes = 2 * 1024 ** 2
/** Longer with each try, for a machine that has much to do. */
const answerMs = 100

/** `found`: the name of the malware; null: nothing was found · `unchecked`: the file exceeds the size limit. */
export type Finding = { found: string | null } | { unchecked: string }

export interface ClamdVersion {
  version: string
  /** When the signatures were made, ms since 1970; null: only ones of the facility's own are loaded. */
  signaturesAt: number | null
}

/** @throws Error when clamd cannot be reached, does not answer, or answers with anything but a result */
export async function scan(socketPath: string, content: () => AsyncIterable<Uint8Array>): Promise<Finding> {
  let carefulFrom = Number.POSITIVE_INFINITY
  for (let tried = 1; ; tried += 1) {
    let sentBytes = 0
    const parts = async function* () {
      for await (const part of content()) {
        yield { part, waitMs: sentBytes < carefulFrom ? 0 : tried * answerMs }
        sentBytes += part.length
      }
    }
    try {
      return findingOf(await ask(socketPath, 'INSTREAM', parts()))
    } catch (error) {
      if (tried === tries || !cutCodes.includes((error as NodeJS.ErrnoException).code ?? '')) throw error
      carefulFrom = Math.min(carefulFrom, sentBytes - underwayBytes)
    }
  }
}

export async function clamdVersion(socketPath: string): Promise<ClamdVersion> {
  return parseVersion(await ask(socketPath, 'VERSION'))
}

/** `ClamAV 1.4.3/27700/Mon Jul 14 08:35:20 2025`; without official signatures the first part alone. */
export function parseVersion(text: string): ClamdVersion {
  const [version = '', , madeAt = ''] = text.split('/')
  const signaturesAt = Date.parse(madeAt)
  return { version, signaturesAt: Number.isNaN(signaturesAt) ? null : signaturesAt }
}

function findingOf(answer: string): Finding {
  if (answer === 'stream: OK') return { found: null }
  if (sizeLimitReplies.includes(answer)) return { unchecked: 'larger than the scanner takes' }
  const name = /^stream: (.+) FOUND$/.exec(answer)?.[1]
  if (name !== undefined) return { found: name.slice(0, 200) }
  throw new Error(`clamd replied ${JSON.stringify(answer.slice(0, 200))}`)
}

interface Part {
  part: Uint8Array
  /** How long it waits behind its length for an answer. */
  waitMs: number
}

async function ask(socketPath: string, command: string, content?: AsyncIterable<Part>): Promise<string> {
  const socket = connect(socketPath)
  socket.setTimeout(silenceMs, () => socket.destroy(new Error('clamd is not responding')))
  let answer = ''
  const ended = new Promise<void>((resolve, reject) => {
    socket.on('data', (part: Buffer) => {
      answer += part.toString()
      if (answer.endsWith('\0')) resolve()
      else if (answer.length > replyCharacters) socket.destroy(new Error('the clamd reply is too long'))
    })
    socket.on('error', reject)
    socket.on('close', resolve)
  })
  ended.catch(() => {})
  try {
    socket.write(`z${command}\0`)
    if (content !== undefined) {
      for await (const { part, waitMs } of content) {
        // An answer that is here is read before more is written.
        await setImmediate()
        if (answer !== '' || socket.destroyed) break
        const length = Buffer.alloc(4)
        length.writeUInt32BE(part.length)
        socket.write(length)
        if (waitMs > 0) await Promise.race([setTimeout(waitMs), ended])
        if (answer !== '') break
        if (!socket.write(part)) await Promise.race([once(socket, 'drain'), ended])
      }
      if (answer === '' && !socket.destroyed) socket.write(Buffer.alloc(4))
    }
    await ended
  } finally {
    socket.destroy()
  }
  if (!answer.endsWith('\0'))
    throw Object.assign(new Error('clamd closed the connection without a complete reply'), {
      code: cutCodes[0],
    })
  return answer.replace(/\0$/, '')
}
