import type { AlarmView } from '@holdfast/api/contract/alarm-state'
import type { PagerLink, PagerLinkOptions } from '../../../../edge/link/pager-requests.ts'
import type { RingCause } from '../../runtime/alarm-feed.ts'
import type { Ask } from '../feed/backlog.ts'
import type { Page } from '../feed/pages.ts'
import { type ForwardingOptions, SiteLink } from './site-link.ts'

/** On the core: passes the pager feed's events to the links of edge nodes with a limited scope. */
export class PageForwarder {
  readonly #o: ForwardingOptions
  readonly #links = new Set<SiteLink>()

  constructor(options: ForwardingOptions) {
    this.#o = options
  }

  get isEmpty(): boolean {
    return this.#links.size === 0
  }

  open(options: PagerLinkOptions): PagerLink {
    const link = new SiteLink({ ...this.#o, ...options })
    this.#links.add(link)
    return {
      next: (kind, room) => (this.#links.has(link) ? link.next(kind, room) : null),
      handle: (request) => link.handle(request),
      subscribers: () => link.subscribers(),
      close: () => this.#links.delete(link),
    }
  }

  /** A link may outlast the database. */
  stop(): void {
    this.#links.clear()
  }

  sendMessages(pages: readonly Page[]): void {
    for (const link of this.#links) link.sendMessages(pages)
  }

  /** @param asked the users whom the change asks again; default: everyone for whom it waits */
  alarmChanged(ask: Ask, asked?: readonly number[]): void {
    if (this.isEmpty) return
    const people = asked && new Set(asked)
    for (const { users } of this.#links)
      for (const [personNo, { feed }] of users)
        feed.alarmChanged(ask.id, people?.has(personNo) === false ? null : ask)
  }

  ring(personNo: number, alarms: readonly AlarmView[], cause: RingCause): void {
    for (const { users } of this.#links) users.get(personNo)?.feed.ring(alarms, cause)
  }
}
