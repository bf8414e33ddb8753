import { BenchError } from '../lib/bench-error.ts'
import type { Ledger } from './ledger.ts'
import type { Person } from './model.ts'
import { Transport } from './transport.ts'

interface Button {
  url: string
  headers: Record<string, string>
}

/** An alarm's text carries its client ID, because a notification has no other reference to it. */
export const alarmText = (id: string): string => `Go to the assembly point, reference ${id}`

/** The ntfy app: a JSON stream, and a request for each pressed button. */
export class Pager implements Disposable {
  readonly #person: Person
  readonly #transport: Transport
  readonly #subscription: Transport
  readonly #ledger: Ledger
  readonly #events = new Set<string>()
  readonly #buttons = new Map<string, Button>()

  constructor(person: Person, port: number, ledger: Ledger) {
    this.#person = person
    this.#transport = new Transport(port, person.index)
    this.#subscription = new Transport(port, person.index)
    this.#ledger = ledger
  }

  async connect(): Promise<void> {
    const { name, pager } = this.#person
    const headers = { authorization: `Basic ${btoa(`${name}:${pager!.password}`)}` }
    const opened = Promise.withResolvers<void>()
    let rest = ''
    const read = (part: Buffer) => {
      opened.resolve()
      const lines = (rest + part.toString('latin1')).split('\n')
      rest = lines.pop()!
      for (const line of lines) this.#receive(line)
    }
    const ended = () => this.#ledger.fail(new BenchError(`the node ended the pager stream of ${name}`))
    this.#subscription
      .stream({ path: `/${pager!.topic}/json?since=none`, headers }, read)
      .then(ended, this.#ledger.fail)
    await opened.promise
  }

  /** Presses the first button of an alarm that has arrived. */
  async answer(id: string): Promise<void> {
    const { url, headers } = this.#buttons.get(id)!
    await this.#transport.fetch({ method: 'POST', path: new URL(url).pathname, headers })
  }

  [Symbol.dispose](): void {
    this.#subscription[Symbol.dispose]()
    this.#transport[Symbol.dispose]()
  }

  #receive(line: string): void {
    this.#ledger.count('pager event', line.length)
    const event = JSON.parse(line) as { id: string; message?: string; actions?: Button[] }
    const id = event.message?.match(/reference ([\w-]+)/)?.[1]
    if (id === undefined || event.actions?.[0] === undefined) return
    if (this.#events.has(event.id)) this.#ledger.fail(new BenchError(`a pager got event ${event.id} twice`))
    this.#events.add(event.id)
    if (!this.#buttons.has(id)) this.#buttons.set(id, event.actions[0])
    this.#ledger.arrived(`notification ${id}`, this)
  }
}
