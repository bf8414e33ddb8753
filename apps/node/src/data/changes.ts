import type { Effect, RecordKind } from '../state/effects.ts'
import type { SettingKey } from '../state/settings/table.ts'

type EffectOf<E extends Effect['e']> = Extract<Effect, { e: E }>

/** What a commit can change: ids of records by their kind, and everything else by the kind of its effect. */
export type Changes = Record<Exclude<RecordKind, 'setting' | 'channel'>, string> & {
  channel: EffectOf<'changed'>
  setting: SettingKey
  entries: EffectOf<'entries'>
  marks: EffectOf<'marks'>
  audit: EffectOf<'audit'>
  expired: EffectOf<'expired'>
  pending: EffectOf<'pending'>
  provisionalEnded: EffectOf<'provisionalEnded'>
  stored: EffectOf<'stored'>
  refused: EffectOf<'refused'>
  files: EffectOf<'files'>
  /** Every commit, whatever it changed. */
  any: true
}

/** What is to be done when a commit has changed something: called once for each kind, with all its changes in their order. */
export type Listeners = { readonly [Kind in keyof Changes]?: (changes: readonly Changes[Kind][]) => void }

/** Gathers the effects of a commit by what changed, in one pass. */
export function changesOf(effects: readonly Effect[]): { [kind: string]: readonly unknown[] | undefined } {
  const changes: { [kind: string]: unknown[] } = { any: [true] }
  for (const effect of effects) {
    const [kind, change] =
      effect.e === 'changed'
        ? [effect.kind, effect.kind === 'channel' ? effect : effect.id]
        : [effect.e, effect]
    const known = changes[kind]
    if (known === undefined) changes[kind] = [change]
    else known.push(change)
  }
  return changes
}
