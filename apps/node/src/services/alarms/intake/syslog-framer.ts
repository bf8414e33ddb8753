/**
 * Splits a TCP stream into syslog messages (RFC 6587). The framing is detected per message:
 * 1. A length before the header announces octet counting.
 * 2. Otherwise the message ends at a NUL, or at a line break before the next header. Lines without a header continue it.
 * 3. Bytes that no delimiter ends are split at their headers when the sender pauses or closes, or the buffer is full.
 *
 * The framer has no timer, and its output does not depend on how the stream is divided into chunks.
 */

export interface SyslogFrame {
  bytes: Buffer
  /** The rest exceeded the size limit or never arrived. */
  isTruncated: boolean
}

export const maxFrameBytes = 64 * 1024
/** The silence that ends a message: after a line break, without any delimiter so far, and from a sender that has used delimiters. */
export const silenceMs = { afterLine: 100, unframed: 1000, framed: 5000 } as const

/** No pattern below looks further ahead. */
const lookaheadBytes = 32
/** A full buffer with this many weak headers holds unframed messages rather than one long line. */
const weakHeadersOfBurst = 8

const pri = String.raw`<(?:1[0-8]\d|19[01]|0?\d?\d)>`
const delimiter = String.raw`\0|[\r\n] ?(?=${pri}|[1-9]\d{0,8} <\d)`
/** A priority before a version, a sequence number, a timestamp or a Cisco mnemonic. */
const strongHeader = String.raw`${pri} ?(?:1 (?:\d{4}-|- )|\d{1,10}: |[*.]?[A-Z][a-z]{2} [ \d]?\d |\d{4}-\d\d-|%[A-Z])`
/** A priority between two words, as senders without timestamps produce it. */
const weakHeader = String.raw`(?<![\s"'=(])${pri}[A-Za-z]`

const patterns = {
  padding: /^[\0\r\n ]+/,
  count: /^([1-9]\d{0,8}) (.)/s,
  partialCount: /^[1-9]\d{0,8} ?$/,
  partialHeader: /(?:^|\n)<\d{0,3}>?$/,
  startsWithPri: new RegExp(`^${pri}`),
  startsStrong: new RegExp(`^${strongHeader}`),
  messageEnd: new RegExp(delimiter, 'g'),
  lineEnd: new RegExp(String.raw`\n|${delimiter}`, 'g'),
  anyEnd: new RegExp(`${delimiter}|(?=${strongHeader})`, 'g'),
  beforeStrong: new RegExp(`(?=${strongHeader})`),
  beforeAny: new RegExp(`(?=${strongHeader}|${weakHeader})`),
}

type State =
  | { at: 'start' }
  | { at: 'counted'; length: number }
  | { at: 'delimited'; scanned: number }
  | { at: 'skip-count'; length: number }
  | { at: 'skip-line' }

export class SyslogFramer {
  readonly #emit: (frame: SyslogFrame) => void
  readonly #maxBytes: number
  /** One character per byte. */
  #pending = ''
  #state: State = { at: 'start' }
  #lastFraming: 'none' | 'counted' | 'delimited' = 'none'

  constructor(emit: (frame: SyslogFrame) => void, maxBytes = maxFrameBytes) {
    this.#emit = emit
    this.#maxBytes = maxBytes
  }

  push(chunk: Buffer): void {
    this.#pending += chunk.toString('latin1')
    while (this.#pending !== '' && this.#step());
  }

  /** The silence after which the caller must call `flush`; null: nothing waits for it. */
  get flushAfterMs(): number | null {
    const { at } = this.#state
    if (at !== 'delimited' && at !== 'skip-line') return null
    if (this.#pending.endsWith('\n')) return silenceMs.afterLine
    return this.#lastFraming === 'none' ? silenceMs.unframed : silenceMs.framed
  }

  /** The sender has paused: the buffered message is complete. */
  flush(): void {
    const next = patterns.partialHeader.exec(this.#pending.slice(-lookaheadBytes))?.[0] ?? ''
    // A header that follows the pause ends the skipped line.
    if (this.#state.at === 'skip-line') this.#pending = next || '\n'
    if (this.#state.at !== 'delimited' || next === this.#pending) return
    this.#emitRest(this.#pending.slice(0, this.#pending.length - next.length) + next.slice(0, 1))
    this.#restart(next.slice(1))
  }

  /** Emits the unframed messages that a later header has completed, for a sender that never pauses. */
  release(): void {
    if (this.#state.at === 'delimited') this.#emitAllButLast(splitUnframed(this.#pending))
  }

  /** The connection has closed. */
  end(): void {
    const { at } = this.#state
    if (at === 'counted') this.#frame(this.#pending, true)
    else if (at === 'start' || at === 'delimited') this.#emitRest(this.#pending)
    this.#restart('')
  }

  /** @returns false when it needs more bytes */
  #step(): boolean {
    const state = this.#state
    switch (state.at) {
      case 'start':
        return this.#detectFraming()
      case 'counted':
        return this.#readCounted(state.length)
      case 'delimited':
        return this.#readDelimited(state.scanned)
      case 'skip-count': {
        const length = state.length - this.#pending.length
        this.#restart(this.#pending.slice(state.length))
        if (length > 0) this.#state = { at: 'skip-count', length }
        return true
      }
      case 'skip-line':
        return this.#skipLine()
    }
  }

  #detectFraming(): boolean {
    this.#pending = this.#pending.slice(patterns.padding.exec(this.#pending)?.[0].length ?? 0)
    if (this.#pending === '' || patterns.partialCount.test(this.#pending)) return false
    const [, count, first] = patterns.count.exec(this.#pending) ?? []
    if (count !== undefined && (first === '<' || this.#lastFraming === 'counted')) {
      this.#pending = this.#pending.slice(count.length + 1)
      this.#state = { at: 'counted', length: Number(count) }
    } else this.#state = { at: 'delimited', scanned: 0 }
    return true
  }

  #readCounted(length: number): boolean {
    const kept = Math.min(length, this.#maxBytes)
    if (this.#pending.length < kept) return false
    this.#frame(this.#pending.slice(0, kept), kept < length)
    this.#lastFraming = 'counted'
    this.#state = { at: 'skip-count', length }
    return true
  }

  #readDelimited(scanned: number): boolean {
    const fullBytes = this.#maxBytes + lookaheadBytes
    const window = this.#pending.slice(0, fullBytes)
    const end = find(
      patterns.startsWithPri.test(window) ? patterns.messageEnd : patterns.lineEnd,
      window,
      scanned,
    )
    if (end !== -1 && end <= this.#maxBytes) {
      this.#frame(window.slice(0, end), false)
      this.#lastFraming = 'delimited'
      this.#restart(this.#pending.slice(end))
      return true
    }
    if (window.length < fullBytes) {
      this.#state = { at: 'delimited', scanned: Math.max(0, window.length - lookaheadBytes) }
      return false
    }
    const kept = window.slice(0, this.#maxBytes)
    if (this.#lastFraming === 'none') {
      const parts = splitUnframed(kept)
      if (this.#emitAllButLast(parts.length > weakHeadersOfBurst ? parts : kept.split(patterns.beforeStrong)))
        return true
    }
    this.#frame(kept, true)
    this.#pending = this.#pending.slice(kept.length)
    this.#state = { at: 'skip-line' }
    return true
  }

  #skipLine(): boolean {
    const end = find(this.#lastFraming === 'none' ? patterns.anyEnd : patterns.messageEnd, this.#pending, 0)
    if (end === -1) this.#pending = this.#pending.slice(-lookaheadBytes)
    else this.#restart(this.#pending.slice(end))
    return end !== -1
  }

  #emitRest(text: string): void {
    const isDelimited = text.endsWith('\n') || text.endsWith('\r')
    if (isDelimited) this.#lastFraming = 'delimited'
    for (const part of isDelimited ? [text] : splitUnframed(text)) this.#frame(part, false)
  }

  /** @returns whether there was more than one part */
  #emitAllButLast(parts: readonly string[]): boolean {
    for (const part of parts.slice(0, -1)) {
      this.#frame(part, false)
      this.#restart(this.#pending.slice(part.length))
    }
    return parts.length > 1
  }

  #restart(pending: string): void {
    this.#pending = pending
    this.#state = pending.startsWith('<') ? { at: 'delimited', scanned: 0 } : { at: 'start' }
  }

  #frame(text: string, isTruncated: boolean): void {
    let length = text.length
    while (length > 0 && '\0\r\n'.includes(text.charAt(length - 1))) length -= 1
    if (length === 0) return
    const bytes = Buffer.from(text.slice(0, Math.min(length, this.#maxBytes)), 'latin1')
    this.#emit({ bytes, isTruncated: isTruncated || length > this.#maxBytes })
  }
}

/** A sender whose first header is strong writes all of them so, and a weak one is then part of a text. */
const splitUnframed = (text: string): string[] =>
  text.split(patterns.startsStrong.test(text) ? patterns.beforeStrong : patterns.beforeAny)

function find(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from
  return pattern.exec(text)?.index ?? -1
}
