/** Reads one HTTP/1.1 response (RFC 9112, sections 6.3 and 7.1) without copying its body. A node sends no trailers. */
export class ResponseReader {
  /** The status line and the headers. */
  head = ''
  #state: 'head' | 'body' | 'chunks' | 'trailer' | 'done' = 'head'
  #line = ''
  #remaining = 0
  readonly #onBody: (part: Buffer) => void

  /** @param onBody must copy what it keeps */
  constructor(onBody: (part: Buffer) => void) {
    this.#onBody = onBody
  }

  get status(): number {
    return Number(this.head.slice(9, 12))
  }

  /** @returns whether the response is complete */
  read(bytes: Buffer): boolean {
    for (let at = 0; at < bytes.length;) {
      if (this.#remaining > 0) {
        const part = bytes.subarray(at, at + this.#remaining)
        this.#onBody(part)
        this.#remaining -= part.length
        at += part.length
      } else {
        const end = bytes.indexOf(0x0a, at) + 1 || bytes.length
        this.#line += bytes.toString('latin1', at, end)
        at = end
        if (this.#line.endsWith('\n')) this.#endLine()
      }
    }
    return this.#state === 'done' || (this.#state === 'body' && this.#remaining === 0)
  }

  #endLine(): void {
    const line = this.#line
    this.#line = ''
    if (line !== '\r\n') {
      if (this.#state === 'head') this.head += line
      else {
        this.#remaining = Number.parseInt(line, 16)
        if (this.#remaining === 0) this.#state = 'trailer'
      }
    } else if (this.#state === 'head') {
      this.#state = /^transfer-encoding: chunked/im.test(this.head) ? 'chunks' : 'body'
      this.#remaining = Number(/^content-length: (\d+)/im.exec(this.head)?.[1] ?? 0)
    } else if (this.#state === 'trailer') this.#state = 'done'
  }
}
