/**
 * One TLS connection to one server, with one request at a time (RFC 4511):
 *
 * 1. Connect. For `ldap://`, request StartTLS (section 4.14).
 * 2. Verify the certificate and the host name.
 * 3. Bind and search. After any network error, every request fails.
 *
 * It uses the messages of ldapts without its `Client`, which reconnects silently (unauthenticated, and after StartTLS in clear
 * text) and treats an empty page as the last one. The first would expose passwords; both would make users look removed.
 */
import { connect, type Socket } from 'node:net'
import { connect as connectTls } from 'node:tls'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import {
  BindRequest,
  ExtendedRequest,
  type Filter,
  MessageParser,
  PagedResultsControl,
  SearchEntry,
  SearchReference,
  SearchRequest,
  UnbindRequest,
} from 'ldapts'
import type { Clock } from '../../../platform/clock.ts'
import { certificateProblem } from '../../../trust/certificate-problem.ts'
import { tlsClientOptions } from '../../../trust/tls-client.ts'
import { LdapError, ldapError } from './ldap-error.ts'
import { PasswordPolicyControl } from './password-policy.ts'
import {
  closedError,
  type LdapResult,
  type Phase,
  resultCodes,
  searchError,
  socketError,
  startTlsError,
  timeoutError,
} from './problems.ts'

const startTlsOid = '1.3.6.1.4.1.1466.20037'
/** Within the default limits of OpenLDAP (500) and Active Directory (1,000). */
const pageEntries = 500
export const maxSearchEntries = 100_000
const maxSearchPages = 10_000
const maxAnswerBytes = 32 * 1024 * 1024

export interface Timeouts {
  /** For each of the TCP connection, StartTLS and the TLS handshake. */
  connectMs: number
  /** For a bind, or one page of a search. */
  requestMs: number
}

export interface ConnectionOptions {
  url: string
  ca: string | null
  clock: Pick<Clock, 'now'>
  timeouts: Timeouts
}

export interface Entry {
  dn: string
  /** By lower-case name. */
  attributes: Map<string, Buffer[]>
}

export interface Search {
  base: string
  /** Default: the whole subtree. */
  scope?: 'base'
  filter: Filter
  attributes: string[]
  /** Returns the first entries, at most 500, instead of all. */
  limit?: number
}

export const valuesOf = (entry: Entry, attribute: string): Buffer[] =>
  entry.attributes.get(attribute.toLowerCase()) ?? []

export const textsOf = (entry: Entry, attribute: string): string[] => valuesOf(entry, attribute).map(String)

interface Response extends LdapResult {
  messageId: number
  controls?: unknown[] | undefined
}

/** Its methods throw `LdapError`. */
export class LdapConnection implements Disposable {
  readonly url: string
  readonly #o: ConnectionOptions
  readonly #host: string
  #socket: Socket | null = null
  #phase: Phase = 'connect'
  #failure: LdapError | null = null
  #reject: (error: LdapError) => void = () => {}
  #onResponse: (response: Response) => void = () => {}
  /** By message ID. The parser recognises a response control only by its request. */
  readonly #pending: Parameters<MessageParser['read']>[1] = new Map()
  #messageId = 0
  #answerBytes = 0

  constructor(options: ConnectionOptions) {
    this.url = options.url
    this.#o = options
    this.#host = new URL(options.url).hostname.replace(/^\[|\]$/g, '')
  }

  get usesStartTls(): boolean {
    return new URL(this.url).protocol === 'ldap:'
  }

  async connect(): Promise<void> {
    const port = Number(new URL(this.url).port) || (this.usesStartTls ? 389 : 636)
    const socket = this.#watch(connect({ host: this.#host, port, noDelay: true }))
    await this.#wait((done) => socket.once('connect', done))
  }

  /** @returns the TLS version */
  async secure(): Promise<string> {
    const { ca, clock } = this.#o
    if (this.usesStartTls) await this.startTls()
    this.#phase = 'handshake'
    const socket = this.#watch(
      connectTls({
        socket: this.#open(),
        host: this.#host,
        ...tlsClientOptions({ host: this.#host, ca, callerVerifies: true }),
      }),
    )
    await this.#wait((done) => socket.once('secureConnect', done))
    if (!socket.authorized)
      throw this.#fail(
        new LdapError(
          certificateProblem(socket, { host: this.#host, noun: 'directory server' }, clock.now()),
        ),
      )
    this.#phase = 'request'
    socket.on('data', this.#reader())
    return socket.getProtocol() ?? 'TLS'
  }

  /** A refusal is a result, not an error. */
  async bind(dn: string, password: string): Promise<LdapResult> {
    if (this.#phase !== 'request') throw new Error('A bind needs a verified TLS connection.')
    // Servers take an empty password for an anonymous bind and report success (RFC 4513, section 5.1.2); some stop at a NUL.
    if (password === '' || password.includes('\0'))
      return { status: resultCodes.invalidCredentials, errorMessage: '' }
    const policy = new PasswordPolicyControl()
    const message = new BindRequest({ messageId: ++this.#messageId, dn, password, controls: [policy] })
    this.#pending.set(String(message.messageId), { message })
    const { response } = await this.#request(message).finally(() => this.#pending.clear())
    return { status: response.status, errorMessage: response.errorMessage, policyError: policy.error }
  }

  /** Pages through the results (RFC 2696). References to other servers are ignored. */
  async search({ base, scope, filter, attributes, limit }: Search): Promise<Entry[]> {
    const found: Entry[] = []
    let cookie: Buffer = Buffer.alloc(0)
    for (let page = 0; page < maxSearchPages && found.length <= maxSearchEntries; page++) {
      const isPaged = limit === undefined && scope === undefined
      const { response, entries } = await this.#request(
        new SearchRequest({
          messageId: ++this.#messageId,
          baseDN: base,
          scope: scope ?? 'sub',
          filter,
          attributes,
          sizeLimit: limit ?? 0,
          timeLimit: 0,
          controls: isPaged ? [new PagedResultsControl({ value: { size: pageEntries, cookie } })] : [],
        }),
      )
      found.push(...entries)
      // Samba ignores the size limit.
      if (limit !== undefined && found.length >= limit) return found.slice(0, limit)
      if (response.status !== resultCodes.success) throw searchError(this.url, base, response)
      const next = response.controls?.find((each) => each instanceof PagedResultsControl)?.value?.cookie
      if (!next?.length) return found
      cookie = next
    }
    throw ldapError(
      'partial',
      msg`${base} has more than ${maxSearchEntries.toLocaleString('en')} matching entries. Choose a narrower base or filter.`,
    )
  }

  [Symbol.dispose](): void {
    if (this.#phase === 'request' && this.#failure === null)
      this.#socket?.write(new UnbindRequest({ messageId: ++this.#messageId }).write())
    this.#fail(closedError(this.#phase, this.url))
  }

  /** @returns the socket, ready for the TLS handshake */
  async startTls(): Promise<Socket> {
    this.#phase = 'starttls'
    // This reader is discarded, so that no clear text counts as part of a later answer.
    const read = this.#reader()
    const socket = this.#open().on('data', read)
    const { response } = await this.#request(
      new ExtendedRequest({ messageId: ++this.#messageId, oid: startTlsOid }),
    )
    socket.off('data', read)
    if (response.status !== resultCodes.success) throw this.#fail(startTlsError(this.url, response))
    return socket
  }

  #request(request: {
    messageId: number
    write(): Buffer
  }): Promise<{ response: Response; entries: Entry[] }> {
    const entries: Entry[] = []
    this.#answerBytes = 0
    return this.#wait((done) => {
      this.#onResponse = (response) => {
        if (response.messageId !== request.messageId || response instanceof SearchReference) return
        if (response instanceof SearchEntry) entries.push(toEntry(response))
        else done({ response, entries })
      }
      this.#open().write(request.write())
    })
  }

  #reader(): (data: Buffer) => void {
    const parser = new MessageParser()
    const notLdap = msg`${this.url} sent an answer that is not valid LDAP.`
    const invalid = (problem: NodeText) =>
      this.#fail(
        this.#phase === 'request'
          ? ldapError('server', joinTexts([problem, msg`Check the address and the port.`]))
          : closedError(this.#phase, this.url),
      )
    parser.on('message', (response) => this.#onResponse(response))
    parser.on('error', () => invalid(notLdap))
    return (data) => {
      this.#answerBytes += data.length
      if (this.#answerBytes > maxAnswerBytes)
        return void invalid(msg`${this.url} sent an answer that exceeds ${maxAnswerBytes / 2 ** 20} MB.`)
      try {
        parser.read(data, this.#pending)
      } catch {
        invalid(notLdap)
      }
    }
  }

  async #wait<T>(begin: (done: (value: T) => void) => void): Promise<T> {
    this.#open()
    const { connectMs, requestMs } = this.#o.timeouts
    const timeoutMs = this.#phase === 'request' ? requestMs : connectMs
    const timer = setTimeout(() => this.#fail(timeoutError(this.#phase, this.url, timeoutMs)), timeoutMs)
    try {
      return await new Promise<T>((resolve, reject) => {
        this.#reject = reject
        begin(resolve)
      })
    } finally {
      clearTimeout(timer)
    }
  }

  #watch<T extends Socket>(socket: T): T {
    this.#socket = socket
    socket.on('error', (error) => this.#fail(socketError(this.#phase, this.url, error)))
    socket.on('close', () => this.#fail(closedError(this.#phase, this.url)))
    return socket
  }

  #open(): Socket {
    if (this.#failure !== null || this.#socket === null) throw this.#failure ?? new Error('Connect first.')
    return this.#socket
  }

  /** @returns the first failure of this connection */
  #fail(error: LdapError): LdapError {
    this.#failure ??= error
    this.#reject(this.#failure)
    this.#socket?.destroy()
    return this.#failure
  }
}

const toEntry = ({ name, attributes }: SearchEntry): Entry => ({
  dn: name,
  attributes: new Map(attributes.map(({ type, parsedBuffers }) => [type.toLowerCase(), parsedBuffers])),
})
