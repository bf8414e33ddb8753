/** Recognises the usual mistakes in a reverse proxy's settings, and names the setting that is missing. */
import type { IncomingMessage } from 'node:http'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import type { Clock } from '../../platform/clock.ts'
import type { Logger } from '../../platform/logger.ts'
import { provenance } from '../request.ts'

/** Any client can cause these lines, so each is logged at most once in this time. */
const repeatMs = 10 * 60_000

const advice = {
  tls: 'a client does not offer TLS 1.3; if it is nginx, set: proxy_ssl_protocols TLSv1.3',
  host: 'the Host header is not the address that the browser opened, so the request is refused; in nginx, set: proxy_set_header Host $http_host',
  upgrade:
    'a WebSocket request lacks its Upgrade headers, so the page stays offline; in nginx, set: proxy_http_version 1.1; proxy_set_header Upgrade $http_upgrade; proxy_set_header Connection upgrade',
  untrusted:
    'X-Forwarded-For is ignored, so all clients of this proxy count as one address; add the proxy to the node setting trustedProxies',
}

export const webSocketRequired =
  'This endpoint requires a WebSocket. A proxy must use HTTP/1.1, and pass on the headers Upgrade and Connection.\n'

/** The browser says that one of our pages sent the request, but the Host header names another address. */
const isHostRewritten = (request: IncomingMessage): boolean =>
  request.headers['sec-fetch-site'] === 'same-origin' && provenance(request) === 'foreign'

export const crossOriginRefusal = (request: IncomingMessage): HoldfastError =>
  isHostRewritten(request)
    ? new HoldfastError(
        'forbidden',
        msg`A proxy has changed the Host header of this request. Ask an administrator to pass it on with its port. In nginx, the setting is: ${'proxy_set_header Host $http_host'}`,
      )
    : new HoldfastError('forbidden', 'Cross-origin requests are not allowed.')

export class ProxyAdvice {
  readonly #logger: Logger
  readonly #clock: Pick<Clock, 'monotonic'>
  readonly #loggedAt = new Map<keyof typeof advice, number>()

  constructor({ logger, clock }: { logger: Logger; clock: Pick<Clock, 'monotonic'> }) {
    this.#logger = logger
    this.#clock = clock
  }

  handshakeFailed({ code }: NodeJS.ErrnoException, remote: string): void {
    if (code === 'ERR_SSL_UNSUPPORTED_PROTOCOL') this.#log('tls', { remote })
  }

  /** @param isTrusted whether the node believes the request's sender about the client */
  inspect(
    request: IncomingMessage,
    { isTrusted, isUpgrade }: { isTrusted: boolean; isUpgrade: boolean },
  ): void {
    const { headers, socket } = request
    const remote = () => socket.remoteAddress ?? ''
    if (!isTrusted && headers['x-forwarded-for'] !== undefined) this.#log('untrusted', { remote: remote() })
    if (!isUpgrade && headers['sec-websocket-key'] !== undefined) this.#log('upgrade', { remote: remote() })
    if (isHostRewritten(request))
      this.#log('host', { remote: remote(), host: headers.host, origin: headers.origin })
  }

  #log(kind: keyof typeof advice, fields: object): void {
    const now = this.#clock.monotonic()
    if (now - (this.#loggedAt.get(kind) ?? Number.NEGATIVE_INFINITY) < repeatMs) return
    this.#loggedAt.set(kind, now)
    this.#logger.warn(fields, advice[kind])
  }
}
