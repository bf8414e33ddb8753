/** Logs and reports refused webhook posts with their sender, because most monitors do not retry a 4xx and nobody reads their logs. */
import type { IncomingMessage } from 'node:http'
import type { Caller } from '@holdfast/api/contract/calls'
import type { RefusalCode } from '../../services/messaging/tokens/refused-posts.ts'
import { addressKey, RateLimiter } from '../../trust/rate-limit.ts'
import type { HttpDependencies } from '../dependencies.ts'
import { originOf } from '../request.ts'

/** Log lines per sender and error code. */
const lineLimit = { burst: 20, perSecond: 1 / 60, maxKeys: 1000 }

export class HookRefusals {
  readonly #logger: HttpDependencies['logger']
  readonly #lines: RateLimiter
  readonly #posts: HttpDependencies['refusedPosts']

  constructor({ logger, clock, refusedPosts }: Pick<HttpDependencies, 'logger' | 'clock' | 'refusedPosts'>) {
    this.#posts = refusedPosts
    this.#logger = logger
    this.#lines = new RateLimiter(lineLimit, clock)
  }

  /** The path is not logged, because it contains the token. */
  log(
    request: IncomingMessage,
    caller: Caller | null,
    { code, message }: { code: RefusalCode; message: string },
    token: string | null,
  ): void {
    const { remote: address, userAgent } = originOf(request)
    if (token !== null) this.#posts?.refused(token, code, address)
    if (!this.#lines.take(`${caller?.personId ?? addressKey(address)} ${code}`)) return
    this.#logger.warn(
      { address, userAgent, program: caller?.name, code, reason: message },
      'a webhook post was refused',
    )
  }
}
