/** A source's rules and its latest inputs: inputs of the procedures, and the service behind them. */
import * as z from 'zod'
import { type Caller, reference } from './calls.ts'
import type { Priority } from './names.ts'
import {
  confirmedExample,
  type InputProtocol,
  type MatchedRule,
  type NewWording,
  type Preset,
  type RuleAction,
  type Severity,
  type SourceExample,
  type SourceRule,
  type SourceSettings,
  sourceRuleLimits,
  sourceSettings,
  type Wording,
  wording,
} from './source-rules.ts'
import { type DeviceRule, deviceRule } from './tokens.ts'

/** A program that may post or is a device, by ID or name. */
export const sourceQuery = z.object({ source: reference })
export type SourceQuery = z.infer<typeof sourceQuery>

export const reviewQuery = sourceQuery.partial()
export type ReviewQuery = z.infer<typeof reviewQuery>

/** A field that is present replaces the stored one. */
export const sourceChange = sourceSettings.partial().extend({
  source: reference,
  /** The version that the change is based on; the call fails with `conflict` if it is outdated. */
  version: z.int().min(0).optional(),
  /** Also confirms these wordings. The positions are those after the change. */
  confirm: z.array(confirmedExample).max(sourceRuleLimits.examples).optional(),
})
export type SourceChange = z.infer<typeof sourceChange>

/** `tokens.setAlarmRule` saves the alarm rule, but its effect is previewed like that of any other rule. */
export const previewChange = sourceChange.extend({ alarmRule: deviceRule.nullable().optional() })
export type PreviewChange = z.infer<typeof previewChange>

export const wordingChange = z.object({
  source: reference,
  /** From an input's or an alarm's `newWording`, or from `equipment.review`, each through `storedWording`. */
  confirm: z.array(wording).max(1000).default([]),
  /** IDs of confirmed wordings. */
  withdraw: z.array(wording.shape.id).max(1000).default([]),
})
export type WordingChange = z.output<typeof wordingChange>

export interface WordingView extends Wording {
  /** Of its rule among the source's own; null: no rule has these phrases and this action any more. */
  position: number | null
}

export interface WordingsView {
  wordings: WordingView[]
  /** The source's own rules in their order, each with the ID by which a wording names it. */
  rules: (SourceRule & { id: string })[]
}

/** A wording of the last weeks that a rule matches, but does not quiet until it is confirmed. */
export interface UnconfirmedWording extends NewWording {
  /** The whole text, of at most `sourceRuleLimits.reviewTextLength` characters. */
  text: string
  /** The number of messages and inputs with this wording, and the time of the latest. */
  count: number
  lastAt: number
}

export interface ReviewView {
  sources: { source: SourceRulesView['source']; wordings: UnconfirmedWording[] }[]
  /** The sources with channels whose messages the caller may not read. */
  withheld: SourceRulesView['source'][]
}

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
  /** The channel that the rule chooses, by ID. */
  channel?: string | undefined
  /** The first rule that matched, but was skipped because it does not account for the whole text. */
  newWording?: NewWording | undefined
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
  /** `text` without its envelope, such as a syslog host name and tag, or an MQTT topic. */
  body: string
  /** Of a mail's attachments. They are part of its wording. */
  fileNames?: string[] | undefined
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

/** `current` is the outcome under the stored rules, and `changed` the outcome after a change. */
export interface Outcomes {
  current: InputOutcome
  changed: InputOutcome
}

export interface PreviewView extends InputsView<InputView & Outcomes> {
  /** The source's examples after the change. */
  examples: (SourceExample & Outcomes)[]
}

export interface EquipmentApi {
  rules(query: SourceQuery, caller: Caller): Promise<SourceRulesView>
  setRules(change: SourceChange, caller: Caller): Promise<SourceRulesView>
  presets(): Promise<{ presets: Preset[] }>
  inputs(query: SourceQuery, caller: Caller): Promise<InputsView>
  /** Saves nothing. */
  preview(change: PreviewChange, caller: Caller): Promise<PreviewView>
  wordings(query: SourceQuery, caller: Caller): Promise<WordingsView>
  setWordings(change: WordingChange, caller: Caller): Promise<{ confirmed: number; withdrawn: number }>
  /** Of 1 source, or of all. */
  review(query: ReviewQuery, caller: Caller): Promise<ReviewView>
}
