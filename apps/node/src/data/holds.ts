import { inEnglish } from '@holdfast/api/contract/node-text'
import { nodeTextFor } from '@holdfast/api/contract/node-text-schema'
import type { Text } from '@holdfast/api/contract/text-fields'
import { optionalTexts } from '@holdfast/api/contract/texts-schema'
import * as z from 'zod'
import type { AlertCode } from '../platform/alert-codes.ts'
import type { Alerts } from '../platform/alerts.ts'
import { asNodeText } from '../platform/texts.ts'
import type { NodeValues } from './node-values.ts'

/** Row of node_setting. */
const key = 'holds'
/** Row with the reasons as IDs with values. The row `key` has their English. */
const textsKey = 'hold-texts'
/** Another copy of this node goes on in its place; the code of the alert too. */
export const copyHold = 'copy'
const holdsSchema = z.record(z.string(), z.string())

/** By their codes, as the node has written them down. */
export const keptHolds = (values: Pick<NodeValues, 'read'>): Record<string, string> =>
  holdsSchema.safeParse(values.read(key)?.value).data ?? {}

/**
 * Reasons for which this node takes no changes, although its log could: each lasts, over restarts too, until the cause is
 * gone or a person decides. Meanwhile people read what is there.
 */
export class Holds {
  readonly #values: NodeValues
  readonly #alerts: Alerts
  readonly #reasons: Map<string, Text>
  /** Codes that the next start will not find. */
  readonly #ending = new Set<string>()
  #listener: (reason: Text | null) => void = () => {}

  constructor(values: NodeValues, alerts: Alerts) {
    this.#values = values
    this.#alerts = alerts
    const texts = optionalTexts.parse(values.read(textsKey)?.value)
    this.#reasons = new Map(
      Object.entries(keptHolds(values)).map(([code, reason]) => [
        code,
        nodeTextFor(reason, texts?.[code]) ?? reason,
      ]),
    )
    for (const [code, reason] of this.#reasons) alerts.raise('alert', code as AlertCode, asNodeText(reason))
  }

  /** The oldest reason, in one line; null: changes are taken. */
  get reason(): Text | null {
    return this.#reasons.values().next().value ?? null
  }

  /** The oldest reason but that of `code`; null: there is no other. */
  reasonBesides(code: string): Text | null {
    return [...this.#reasons].find(([each]) => each !== code)?.[1] ?? null
  }

  has(code: string): boolean {
    return this.#reasons.has(code)
  }

  /**
   * @param code names the condition, in the alert too
   * @param reason one line for people: what happened, and what to do
   */
  set(code: AlertCode, reason: Text): void {
    if (inEnglish(this.#reasons.get(code) ?? '') === inEnglish(reason)) return
    this.#reasons.set(code, reason)
    this.#alerts.raise('alert', code, asNodeText(reason))
    this.#changed()
  }

  release(code: string): void {
    if (!this.#reasons.delete(code)) return
    this.#alerts.clear(code)
    this.#changed()
  }

  /** It lasts until the node restarts, and no longer. @throws SQLite's error, and nothing has changed */
  releaseAtRestart(code: string): void {
    const { [code]: _, ...others } = this.#kept
    this.#values.write(key, others)
    this.#ending.add(code)
  }

  /** Registers the one listener for changes. */
  onChange(listener: (reason: Text | null) => void): void {
    this.#listener = listener
  }

  get #kept(): Record<string, string> {
    return Object.fromEntries(
      [...this.#reasons]
        .filter(([code]) => !this.#ending.has(code))
        .map(([code, reason]) => [code, inEnglish(reason)]),
    )
  }

  #changed(): void {
    this.#values.note(key, this.#kept)
    this.#values.note(textsKey, Object.fromEntries(this.#reasons))
    this.#listener(this.reason)
  }
}
