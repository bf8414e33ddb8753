/** A source's rules and its latest inputs: inputs of the procedures, and the service behind them. */
import * as z from 'zod'
import { type Caller, reference } from './calls.ts'
import type { Priority } from './names.ts'
import {
  type InputProtocol,
  type MatchedRule,
  type Preset,
  type RuleAction,
  type Severity,
  type SourceSettings,
  sourceSettings,
} from './source-rules.ts'
import type { DeviceRule } from './tokens.ts'

/** A program that may post or is a device, by ID or name. */
export const sourceQuery = z.object({ source: reference })
export type SourceQuery = z.infer<typeof sourceQuery>

/** A field that is present replaces the stored one. */
export const sourceChange = sourceSettings.partial().extend({
  source: reference,
  /** The version that the change is based on; the call fails with `conflict` if it is outdated. */
  version: z.int().min(0).optional(),
})
export type SourceChange = z.infer<typeof sourceChange>

export interface SourceRulesView extends SourceSettings {
  source: { id: string; name: string; displayName: string }
  version: number
  /** It decides about the input that no rule matches; null: such input rings only if it asks for that itself. */
  alarmRule: DeviceRule | null
}

export interface InputOutcome {
  outcome: RuleAction
  rule: MatchedRule
  priority: Priority
  /** The fault that it names; null: none, so its text identifies it. */
  key: string | null
}

export interface InputView extends InputOutcome {
  id: string
  /** The time of receipt. */
  at: number
  /** The name of the node that received it. */
  node: string
  protocol: InputProtocol
  address: string
  /** At most `sourceRuleLimits.inputTextLength` characters, and `…` if it was longer. Credentials are redacted. */
  text: string
  fields: Record<string, string>
  severity: Severity
}

export interface InputsView<Input = InputView> {
  /** Newest first. */
  inputs: Input[]
  /** The number of inputs whose texts the caller may not read. */
  withheld: number
  /** Names of the nodes that did not answer, whose inputs are missing. */
  missingNodes: string[]
}

export interface EquipmentApi {
  rules(query: SourceQuery, caller: Caller): Promise<SourceRulesView>
  setRules(change: SourceChange, caller: Caller): Promise<SourceRulesView>
  presets(): Promise<{ presets: Preset[] }>
  inputs(query: SourceQuery, caller: Caller): Promise<InputsView>
  /** Saves nothing. `current` is each input's outcome under the stored rules, and `changed` its outcome after the change. */
  preview(
    change: SourceChange,
    caller: Caller,
  ): Promise<InputsView<InputView & { current: InputOutcome; changed: InputOutcome }>>
}
