import { IncomingMessage } from 'node:http'
import { cut } from '../server/cut.ts'
import { httpBounds } from './bounds.ts'

/**
 * A request whose body comes in few pieces, however it was sent. Each piece costs some 400 bytes while it is kept, and budgets count
 * content only: 1 MB in TLS records of one byte would take 400 MB. So small pieces are joined, and a flood of tiny ones is cut.
 */
export class JoinedRequest extends IncomingMessage {
  #pieces = 0
  #bytes = 0
  #joined: Buffer | null = null
  #joinedBytes = 0

  override push(piece: Buffer | null): boolean {
    if (piece === null) return this.#pushLast(piece)
    this.#pieces += 1
    this.#bytes += piece.length
    if (this.#pieces <= httpBounds.unjoinedPieces) return super.push(piece)
    if (this.#pieces > httpBounds.tinyPieces + this.#bytes / httpBounds.tinyPieceBytes) cut(this.socket)
    if (this.#joinedBytes + piece.length >= httpBounds.joinedBytes) return this.#pushLast(piece)
    this.#joined ??= Buffer.allocUnsafeSlow(httpBounds.joinedBytes)
    this.#joinedBytes += piece.copy(this.#joined, this.#joinedBytes)
    return true
  }

  /** Hands on what was joined together with `last`, which is null at the end of the body. */
  #pushLast(last: Buffer | null): boolean {
    if (this.#joined === null || this.#joinedBytes === 0) return super.push(last)
    const joined = this.#joined.subarray(0, this.#joinedBytes)
    this.#joinedBytes = 0
    if (last !== null) return super.push(Buffer.concat([joined, last]))
    super.push(joined)
    return super.push(null)
  }
}
