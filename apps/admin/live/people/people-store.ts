/**
 * The names, pictures and statuses of the people whom the page has shown.
 *
 * 1. Looking someone up subscribes to them, together with the others of the same render.
 * 2. Subscriptions hold a few people each, so that a change or a newcomer sends little.
 * 3. The open conversation subscribes to its authors by channel, so that their names arrive with its first page.
 */
import { queryLimits } from '@holdfast/api/contract/limits'
import type { NamedProfile, ProfilesGet } from '@holdfast/api/contract/profiles'
import { replaceEqualDeep } from '@tanstack/react-query'
import { createStore } from 'zustand'

/** A smaller subscription takes further people. */
const openBatchMax = 16
/** Beyond this number, the oldest subscription ends. Its people stay known, and the next lookup subscribes to them again. */
const batchesMax = 32

type Subscribe = (query: ProfilesGet, onData: (people: NamedProfile[]) => void) => () => void

interface Batch {
  ids: readonly string[]
  end: () => void
}

export class PeopleStore {
  /** Replaced at each change. Null: erased or unknown. */
  readonly known = createStore<ReadonlyMap<string, NamedProfile | null>>(() => new Map())
  readonly #subscribe: Subscribe
  readonly #batches: Batch[] = []
  /** The open conversations; `ids` is null until the node has answered. */
  readonly #authors = new Set<{ ids: readonly string[] | null }>()
  /** Everyone in a batch, or in `#wanted`. */
  readonly #followed = new Set<string>()
  /** Looked up, but in no batch. They stay here while they are among the authors. */
  readonly #wanted = new Set<string>()
  #isFlushDue = false

  constructor(subscribe: Subscribe) {
    this.#subscribe = subscribe
  }

  /** Undefined until the node has answered. The same object is returned until the person changes. */
  get(id: string): NamedProfile | null | undefined {
    if (id !== '' && !this.#followed.has(id)) {
      this.#followed.add(id)
      this.#wanted.add(id)
      if (!this.#isFlushDue) queueMicrotask(() => this.#flush())
      this.#isFlushDue = true
    }
    return id === '' ? null : this.known.getState().get(id)
  }

  /** @returns the function that ends this */
  followAuthors(channel: string): () => void {
    const authors: { ids: readonly string[] | null } = { ids: null }
    this.#authors.add(authors)
    const end = this.#subscribe({ authorsOf: channel }, (people) => {
      authors.ids = people.map(({ id }) => id)
      this.#flush()
      this.#put([], people)
    })
    return () => {
      end()
      this.#authors.delete(authors)
      // The next conversation has subscribed by then.
      queueMicrotask(() => this.#flush())
    }
  }

  /** Shows the browser's stored people until the node sends its own. */
  restore(people: readonly NamedProfile[]): void {
    this.#put(
      [],
      people.filter(({ id }) => !this.known.getState().has(id)),
    )
  }

  clear(): void {
    for (const { end } of this.#batches.splice(0)) end()
    this.#followed.clear()
    this.#wanted.clear()
    this.known.setState(new Map(), true)
  }

  #flush(): void {
    this.#isFlushDue = false
    const authors = [...this.#authors]
    // Their answer may name the wanted people.
    if (authors.some(({ ids }) => ids === null)) return
    const covered = new Set(authors.flatMap(({ ids }) => ids ?? []))
    const wanted = [...this.#wanted].filter((id) => !covered.has(id))
    for (const id of wanted) this.#wanted.delete(id)
    const last = this.#batches.at(-1)
    if (wanted.length > 0 && last !== undefined && last.ids.length < openBatchMax) {
      this.#batches.pop()?.end()
      wanted.unshift(...last.ids)
    }
    while (wanted.length > 0) {
      const ids = wanted.splice(0, queryLimits.lookupPeople)
      this.#batches.push({ ids, end: this.#subscribe({ ids }, (people) => this.#put(ids, people)) })
    }
    for (const { ids, end } of this.#batches.splice(0, Math.max(0, this.#batches.length - batchesMax))) {
      end()
      for (const id of ids) this.#followed.delete(id)
    }
  }

  #put(asked: readonly string[], people: readonly NamedProfile[]): void {
    const known = this.known.getState()
    const answers = new Map<string, NamedProfile | null>(asked.map((id) => [id, null]))
    for (const person of people) answers.set(person.id, replaceEqualDeep(known.get(person.id), person))
    if ([...answers].every(([id, person]) => known.get(id) === person)) return
    this.known.setState(new Map([...known, ...answers]), true)
  }
}
