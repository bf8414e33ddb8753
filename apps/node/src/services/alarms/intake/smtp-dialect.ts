/**
 * SMTP as devices speak it. `smtp-server` enforces RFC 5321 and has no option for most deviations, so this file overrides methods of its
 * connection class. mail.test.ts covers each of them, which guards an update of the pinned version.
 */

import type { Socket } from 'node:net'
import { SMTPServer, type SMTPServerOptions } from 'smtp-server'
import { SMTPConnection } from 'smtp-server/lib/smtp-connection.js'
import type { ErrorBoundary } from '../../../platform/error-boundary.ts'

/** The challenges of each SASL mechanism. The answers are ignored. */
const challenges: Record<string, string[]> = {
  PLAIN: [''],
  LOGIN: ['Username:', 'Password:'],
  'CRAM-MD5': ['<0.0@holdfast>'],
}

/** A dot between bare line feeds ends the mail only before a pause or a command: clients that send a Unix file do not escape it in the text. */
const endOfData = /\r?\n\.\r?\n(?=$|(?:QUIT|RSET|NOOP)\s|MAIL FROM)/gi
/** The library removes an escaping dot only after CRLF. */
const dotAfterBareLineFeed = /(?<!\r)\n\.\./g

type OnRefusal = (address: string, code: number, text: string) => void
type BoundaryOf = (socket: Socket) => ErrorBoundary

export class DeviceSmtpServer extends SMTPServer {
  readonly #onRefusal: OnRefusal
  readonly #boundaryOf: BoundaryOf

  /** @param onRefusal told of every reply with a code of 400 or more */
  constructor(options: SMTPServerOptions, onRefusal: OnRefusal, boundaryOf: BoundaryOf) {
    super({ ...options, authOptional: true, authMethods: Object.keys(challenges) })
    this.#onRefusal = onRefusal
    this.#boundaryOf = boundaryOf
  }

  override connect(socket: Socket): void {
    const boundary = this.#boundaryOf(socket)
    const connection = new DeviceConnection(this, socket, this.#onRefusal, boundary)
    this.connections.add(connection)
    connection.on('error', (error: Error) => this.emit('error', error))
    boundary.run(() => connection.init())
  }
}

class DeviceConnection extends SMTPConnection {
  readonly #onRefusal: OnRefusal
  readonly #boundary: ErrorBoundary
  /** Passes on the input that arrived before the greeting. */
  #early: (() => void) | null = null

  constructor(server: SMTPServer, socket: Socket, onRefusal: OnRefusal, boundary: ErrorBoundary) {
    super(server, socket)
    this.#boundary = boundary
    this.#onRefusal = onRefusal
  }

  override send(...reply: Parameters<SMTPConnection['send']>): void {
    const [code, data] = reply
    if (code >= 400) this.#onRefusal(this.remoteAddress, code, String(data))
    super.send(...reply)
  }

  override _createParser() {
    const parser = super._createParser()
    const write = parser._write.bind(parser)
    const writeMended: typeof write = (chunk: Buffer, encoding, next) => {
      if (!this._ready) {
        this.#early = () => parser._write(chunk, encoding, next)
        return
      }
      if (!parser._dataMode) return write(chunk, encoding, next)
      // The parser holds back 4 bytes, which may begin the end marker.
      const data = Buffer.concat([parser._lastBytes || Buffer.alloc(0), chunk]).toString('latin1')
      parser._lastBytes = false
      const isEmpty = parser._atDataStart && data === '.\n'
      const mended = data.replace(endOfData, '\r\n.\r\n').replace(dotAfterBareLineFeed, '\r\n..')
      write(Buffer.from(isEmpty ? '.\r\n' : mended, 'latin1'), encoding, next)
    }
    parser._write = (...chunk) => this.#boundary.run(() => writeMended(...chunk))
    return parser
  }

  override _sendGreeting(): void {
    super._sendGreeting()
    // The library becomes ready after this call.
    queueMicrotask(() => this.#early?.())
  }

  override _onCommand(command: Buffer, callback?: () => void): void {
    // HELO is optional, and its argument may be anything.
    this.hostNameAppearsAs ||= 'device'
    const [hello] = /^(?:HELO|EHLO)\b/i.exec(command.toString()) ?? []
    this.#boundary.run(() =>
      super._onCommand(hello === undefined ? command : Buffer.from(`${hello} device`), callback),
    )
  }

  /** Any text is an address, with or without brackets and a domain. Of the parameters, only SIZE matters. */
  override _parseAddressCommand(name: string, command: Buffer | string) {
    const argument = command.toString().replace(/^\w+\s*(?:FROM|TO)?\s*:?/i, '')
    const [, bracketed] = /<([^<>]*)>/.exec(argument) ?? []
    const address = (bracketed ?? argument.replaceAll(/\s\w+=\S*|[<>]/g, '')).trim()
    const [, size] = /\sSIZE=(\d{1,20})\b/i.exec(argument) ?? []
    return {
      address: address || (name === 'rcpt to' ? '@' : ''),
      args: size === undefined ? (false as const) : { SIZE: size },
    }
  }

  /** The address identifies the device, but some devices cannot send without signing in. */
  override handler_AUTH(command: Buffer, callback: () => void): void {
    const [, mechanism = '', initialAnswer] = command.toString().trim().toUpperCase().split(/\s+/)
    const ask = ([challenge, ...rest]: string[], done: () => void) => {
      if (challenge === undefined) this.send(235, 'Authentication successful')
      else {
        this._nextHandler = (_answer, next) => ask(rest, next)
        this.send(334, Buffer.from(challenge).toString('base64'))
      }
      done()
    }
    ask((challenges[mechanism] ?? []).slice(initialAnswer === undefined ? 0 : 1), callback)
  }
}
