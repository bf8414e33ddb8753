import * as z from 'zod'
import type { NodeValues } from '../../../../data/node-values.ts'
import {
  type DeferredChanges,
  type DeferredMail,
  deferredMailSchema,
  withChanges,
} from '../../../../state/alert-settings.ts'

const changesPerCommand = 10
const changesSchema = z.record(z.string(), deferredMailSchema.nullable()).catch(() => ({}))

export interface DeferredMailsOptions {
  ruleId: string
  values: Pick<NodeValues, 'read' | 'note' | 'forget'>
  /** The rule's replicated queue, by mail ID. */
  recorded: () => Record<string, DeferredMail>
  record: (changes: DeferredChanges) => Promise<unknown>
}

/** A rule's replicated mail queue. Changes apply at once, and wait in node.db while the log is read-only. */
export class DeferredMails {
  readonly #o: DeferredMailsOptions
  readonly #key: string
  readonly #unrecorded: DeferredChanges
  #recording: Promise<void> | null = null
  #isClosed = false

  constructor(options: DeferredMailsOptions) {
    this.#o = options
    this.#key = `alerts.deferred.${options.ruleId}`
    this.#unrecorded = changesSchema.parse(options.values.read(this.#key)?.value)
  }

  /** Oldest first. */
  all(): DeferredMail[] {
    return Object.values(withChanges(this.#o.recorded(), this.#unrecorded)).sort((a, b) => a.at - b.at)
  }

  /** Whether only this node has the mail. */
  isLocal({ mail }: DeferredMail): boolean {
    return !(mail.id in this.#o.recorded())
  }

  /** A mail without waiting recipients leaves the queue. */
  set(entry: DeferredMail): void {
    this.#unrecorded[entry.mail.id] = entry.waiting.length > 0 ? entry : null
    this.#save()
  }

  /** Replicates all changes so far. @throws if the log is read-only */
  async record(): Promise<void> {
    while (this.#recording !== null) await this.#recording
    this.#recording = this.#recordAll().finally(() => {
      this.#recording = null
    })
    await this.#recording
  }

  /** The next call retries a failure, whose cause has its own alert. */
  recordInBackground(): void {
    if (this.#recording === null) this.record().catch(() => {})
  }

  discard(): void {
    this.#isClosed = true
    this.#o.values.forget(this.#key)
  }

  async #recordAll(): Promise<void> {
    const { recorded, record } = this.#o
    this.#settle(Object.entries(this.#unrecorded).filter(([id, entry]) => !entry && !(id in recorded())))
    while (Object.keys(this.#unrecorded).length > 0) {
      const changes = Object.entries(this.#unrecorded).slice(0, changesPerCommand)
      await record(Object.fromEntries(changes))
      this.#settle(changes)
    }
  }

  #settle(changes: [id: string, entry: DeferredMail | null][]): void {
    for (const [id, entry] of changes) if (this.#unrecorded[id] === entry) delete this.#unrecorded[id]
    if (changes.length > 0) this.#save()
  }

  #save(): void {
    if (this.#isClosed) return
    if (Object.keys(this.#unrecorded).length > 0) this.#o.values.note(this.#key, this.#unrecorded)
    else this.#o.values.forget(this.#key)
  }
}
