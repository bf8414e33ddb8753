/**
 * Splits a TCP stream into syslog messages (RFC 6587). The framing is detected per message:
 * 1. A length before the header announces octet counting.
 * 2. Otherwise the message ends at a NUL, or at a line break before the next header. Lines without a header continue it.
 * 3. Without a delimiter, the text is emitted when the sender pauses or closes, or the buffer is full. It is split at its headers
 *    (syslog-unframed.ts) only if the sender has used no framing.
 * 4. A message that continues after it was emitted is emitted again, whole.
 *
 * The framer has no timer, and its output does not depend on how the stream is divided into chunks.
 */
import {
  headerAt,
  headersIn,
  isCertain,
  maxJoinedBytes,
  pri,
  splitUnframed,
  strongHeader,
} from './syslog-unframed.ts'

export interface SyslogFrame {
  bytes: Buffer
  /** The rest exceeded the size limit or never arrived. */
  isTruncated: boolean
  /** If it may hold several messages, the highest of their severities. */
  severity?: number | undefined
}

export const maxFrameBytes = 64 * 1024
/** The silence that ends a message: after a line break, without any delimiter so far, and from a sender that has used delimiters. */
export const silenceMs = { afterLine: 100, unframed: 1000, framed: 5000 } as const

/** No pattern below looks further ahead. */
const lookaheadBytes = 32
/** Undelimited text with more headers is a burst of unframed messages rather than one line. */
const headersOfLine = 8

const delimiter = String.raw`\0|[\r\n] ?(?=${pri}|[1-9]\d{0,8} <\d)`

const patterns = {
  padding: /^[\0\r\n ]+/,
  count: /^([1-9]\d{0,8}) (.)/s,
  partialCount: /^[1-9]\d{0,8} ?$/,
  partialHeader: /(?:^|\n)<\d{0,3}>?$/,
  startsWithPri: new RegExp(`^${pri}`),
  startsMessage: new RegExp(String.raw`^ ?(?:[1-9]\d{0,8} )?${pri}`),
  messageEnd: new RegExp(delimiter, 'g'),
  lineEnd: new RegExp(String.raw`\n|${delimiter}`, 'g'),
  anyEnd: new RegExp(`${delimiter}|(?=${strongHeader})`, 'g'),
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
  /** Offsets in `#pending`: the end of the emitted text, the start of its last message, and the sender's last pause. */
  #emitted = { end: 0, lastStart: 0, pause: 0 }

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

  /** The sender has paused, so the buffered message is probably complete. */
  flush(): void {
    const fresh = this.#pending.slice(this.#emitted.pause)
    const next = patterns.partialHeader.exec(fresh.slice(-lookaheadBytes))?.[0] ?? ''
    // A header that follows the pause ends the skipped line.
    if (this.#state.at === 'skip-line') this.#pending = next || '\n'
    if (this.#state.at !== 'delimited' || next === fresh) return
    if (next !== '' || endsLine(fresh)) {
      this.#emitLine(this.#pending.length - next.length)
      this.#restart(next.slice(1))
      return
    }
    // A second message without a delimiter shows that the sender has stopped framing.
    if (this.#emitted.pause > 0 && patterns.startsWithPri.test(fresh)) {
      this.#lastFraming = 'none'
      this.#restart(fresh)
    }
    this.#emitUndelimited(this.#isFramed())
    if (patterns.startsWithPri.test(this.#pending)) this.#emitted.pause = this.#pending.length
    else this.#restart('')
  }

  /** Emits the messages that a later header may have completed, for a sender that never pauses. */
  release(): void {
    if (this.#state.at !== 'delimited' || endsLine(this.#pending)) return
    const { lastStart } = this.#emitted
    const text = this.#pending.slice(lastStart)
    const lastHeader = headersIn(text).at(-1)?.at ?? 0
    if (lastHeader === 0) return
    const parts = splitUnframed(text)
    if (this.#isFramed()) this.#emitUndelimited(true)
    else if (parts.length > 1) {
      this.#emitParts(parts.slice(0, -1))
      this.#emitted.lastStart = this.#pending.length - (parts.at(-1)?.length ?? 0)
    } else {
      this.#emitParts(parts)
      this.#emitted.lastStart = lastStart + lastHeader
    }
    if (this.#emitted.lastStart > maxJoinedBytes) this.#discardEmitted()
  }

  /** The connection has closed. */
  end(): void {
    const { at } = this.#state
    if (at === 'counted') this.#frame(this.#pending, true)
    else if (at === 'start' || at === 'delimited') {
      if (endsLine(this.#pending)) this.#emitLine(this.#pending.length)
      else this.#emitUndelimited(false)
    }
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
    if (this.#beginsAfterPause()) {
      this.#restart(this.#pending.slice(this.#emitted.pause))
      return true
    }
    const fullBytes = this.#maxBytes + lookaheadBytes
    const window = this.#pending.slice(0, fullBytes)
    const end = find(
      patterns.startsWithPri.test(window) ? patterns.messageEnd : patterns.lineEnd,
      window,
      scanned,
    )
    if (end !== -1 && end <= this.#maxBytes) {
      this.#emitLine(end)
      this.#restart(this.#pending.slice(end))
      return true
    }
    if (window.length < fullBytes) {
      this.#state = { at: 'delimited', scanned: Math.max(0, window.length - lookaheadBytes) }
      return false
    }
    const kept = window.slice(0, this.#maxBytes)
    if (this.#emitted.lastStart === 0 && this.#lastFraming === 'none' && isBurst(kept)) {
      const parts = splitUnframed(kept).slice(0, -1)
      this.#emitParts(parts)
      this.#emitted.lastStart = parts.join('').length
    }
    if (this.#emitted.lastStart > 0) {
      this.#discardEmitted()
      return true
    }
    this.#frame(kept, true, true)
    this.#restart(this.#pending.slice(kept.length))
    this.#state = { at: 'skip-line' }
    return true
  }

  #skipLine(): boolean {
    const end = find(this.#lastFraming === 'none' ? patterns.anyEnd : patterns.messageEnd, this.#pending, 0)
    if (end === -1) this.#pending = this.#pending.slice(-lookaheadBytes)
    else this.#restart(this.#pending.slice(end))
    return end !== -1
  }

  /** Whether a new message follows the pause. From a sender that frames, only its own complete header proves that. */
  #beginsAfterPause(): boolean {
    const { pause } = this.#emitted
    if (pause === 0 || !patterns.startsMessage.test(this.#pending.slice(pause, pause + lookaheadBytes)))
      return false
    if (this.#lastFraming === 'none') return true
    return isCertain(headerAt(this.#pending, 0), headerAt(this.#pending, pause))
  }

  /** An unframed sender can end a text with a line break, so a burst revises that judgement. */
  #isFramed(): boolean {
    if (headersIn(this.#pending).length > headersOfLine) this.#lastFraming = 'none'
    return this.#lastFraming !== 'none'
  }

  #emitLine(length: number): void {
    const { end, lastStart } = this.#emitted
    const isNew = lastStart > 0 || /[^\0\r\n]/.test(this.#pending.slice(end, length))
    if (isNew) this.#frame(this.#pending.slice(0, length), false, end > 0)
    this.#lastFraming = 'delimited'
  }

  #emitUndelimited(isTruncated: boolean): void {
    const text = this.#pending.slice(this.#emitted.lastStart)
    this.#emitParts(this.#isFramed() ? [text] : splitUnframed(text), isTruncated)
  }

  /** @param parts consecutive messages from `lastStart` on; those that were emitted whole are skipped */
  #emitParts(parts: readonly string[], isTruncated = false): void {
    const emitted = this.#emitted
    let end = emitted.lastStart
    for (const part of parts) {
      emitted.lastStart = end
      end += part.length
      if (end > emitted.end) this.#frame(part, isTruncated, true)
    }
    emitted.end = Math.max(end, emitted.end)
  }

  #discardEmitted(): void {
    const { end, lastStart } = this.#emitted
    this.#restart(this.#pending.slice(lastStart))
    this.#emitted.end = Math.max(0, end - lastStart)
  }

  #restart(pending: string): void {
    this.#pending = pending
    this.#emitted = { end: 0, lastStart: 0, pause: 0 }
    this.#state = pending.startsWith('<') ? { at: 'delimited', scanned: 0 } : { at: 'start' }
  }

  #frame(text: string, isTruncated: boolean, mayBeSeveral = false): void {
    let length = text.length
    while (length > 0 && '\0\r\n'.includes(text.charAt(length - 1))) length -= 1
    if (length === 0) return
    const bytes = Buffer.from(text.slice(0, Math.min(length, this.#maxBytes)), 'latin1')
    const [severity] = mayBeSeveral
      ? headersIn(text)
          .map((header) => header.severity)
          .sort()
      : []
    this.#emit({ bytes, severity, isTruncated: isTruncated || length > this.#maxBytes })
  }
}

const endsLine = (text: string): boolean => text.endsWith('\n') || text.endsWith('\r')

function isBurst(text: string): boolean {
  const [first, ...others] = headersIn(text)
  return others.length >= headersOfLine || others.some((next) => first && isCertain(first, next))
}

function find(pattern: RegExp, text: string, from: number): number {
  pattern.lastIndex = from
  return pattern.exec(text)?.index ?? -1
}
