import { isDeepStrictEqual } from 'node:util'
import * as z from 'zod'
import type { NodeValues } from '../../../data/node-values.ts'
import { notifiedSchema } from '../../../state/alert-settings.ts'
import type { NotifierOptions } from './notifier.ts'

const valueKey = 'alerts.unrecorded'
const rulesSchema = z
  .record(
    z.string(),
    z.object({ target: z.string(), changes: z.record(z.string(), notifiedSchema.nullable()) }),
  )
  .catch({})

/** Keeps the notifications that the replicated record lacks in node.db, so that a restart neither loses nor repeats them. */
export class UnrecordedStore {
  readonly #values: Pick<NodeValues, 'read' | 'note'>
  /** By rule ID. */
  #rules: z.infer<typeof rulesSchema>

  constructor(values: Pick<NodeValues, 'read' | 'note'>) {
    this.#values = values
    this.#rules = rulesSchema.parse(values.read(valueKey)?.value)
  }

  /** Drops the entries of rules that were removed or have another target. @param targets by rule ID */
  keepOnly(targets: ReadonlyMap<string, string>): void {
    const kept = Object.entries(this.#rules).filter(([id, { target }]) => targets.get(id) === target)
    if (kept.length === Object.keys(this.#rules).length) return
    this.#rules = Object.fromEntries(kept)
    this.#values.note(valueKey, this.#rules)
  }

  of(ruleId: string, target: string): NonNullable<NotifierOptions['unrecorded']> {
    const load = () => ({ ...this.#rules[ruleId]?.changes })
    return {
      load,
      save: (changes) => {
        if (isDeepStrictEqual(changes, load())) return
        const rules = { ...this.#rules, [ruleId]: { target, changes: { ...changes } } }
        this.#values.note(valueKey, rules)
        this.#rules = rules
      },
    }
  }
}
