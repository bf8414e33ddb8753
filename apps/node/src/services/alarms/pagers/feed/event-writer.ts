import type { Clock } from '../../../../platform/clock.ts'
import type { Confirmer } from '../../runtime/routing/deliveries.ts'
import { english, type Say } from '../pager-languages.ts'
import type { Pager } from '../pager-registry.ts'
import { uniqueId } from './event-ids.ts'
import type { Notification } from './notifications.ts'
import { clearEvent, controlEvent, type EventHead, messageEvent } from './ntfy-events.ts'

export interface Subscriber {
  pager: Pager
  /** The address at which the phone reached this node, for links. */
  origin: string
  /** Sends one event as JSON text. */
  send(event: string): void
  /** A poll has none, because nothing shows whether its response has arrived. */
  connection?: Confirmer | undefined
}

/** Writes the events of 1 stream or poll. */
export class EventWriter {
  /** The ID of a page up to which all messages were delivered. */
  position: string
  /** The phone's cursor, if it has received every event. */
  cursor = ''
  hasOutageNotice = false
  readonly #subscriber: Subscriber
  readonly #clock: Pick<Clock, 'now'>
  readonly #say: () => Say

  constructor(subscriber: Subscriber, clock: Pick<Clock, 'now'>, position: string, say = () => english) {
    this.#say = say
    this.#subscriber = subscriber
    this.#clock = clock
    this.position = position
  }

  /** The current language of the pager's owner. */
  get say(): Say {
    return this.#say()
  }

  get connection(): Confirmer | undefined {
    return this.#subscriber.connection
  }

  control(name: 'open' | 'keepalive'): void {
    this.#subscriber.send(controlEvent(this.#head(), name, this.#subscriber.pager.topic))
  }

  show(sequenceId: string, notification: Notification, head: EventHead = this.#head()): void {
    this.cursor = head.id
    this.#subscriber.send(messageEvent(head, sequenceId, notification, this.#subscriber))
  }

  clear(sequenceId: string): void {
    const head = this.#head()
    this.cursor = head.id
    this.#subscriber.send(clearEvent(head, this.#subscriber.pager.topic, sequenceId))
  }

  #head(): EventHead {
    const at = this.#clock.now()
    return { id: uniqueId(this.position, at, this.hasOutageNotice), at }
  }
}
