import type { ClientEvents } from './client-options.ts'
import { Emitter } from './emitter.ts'

/** The client's events. An exception in a handler becomes a `failure` event. */
export class ClientEmitter extends Emitter<ClientEvents> {
  publish<Name extends keyof ClientEvents>(name: Name, value: ClientEvents[Name]): void {
    this.emit(name, value, (error) => {
      // An error in the handler for failures cannot be reported to anybody.
      if (name !== 'failure') this.failed(error)
    })
  }

  readonly failed = (error: unknown): void =>
    this.publish('failure', error instanceof Error ? error : new Error(String(error)))
}
