/** The rules that decide what a source's input does. docs/concepts/ringing.md explains them to staff. */
import * as z from 'zod'
import { encodingOfLabel } from './encodings.ts'
import { limits } from './limits.ts'
import { idSchema, lineSchema, priorities, prioritySchema } from './names.ts'
import { ackRequestSchema, ruleActions } from './operations.ts'

export const sourceRuleLimits = {
  /** A source's own rules. */
  rules: 100,
  presets: 20,
  /** Of 1 rule. */
  phrases: 4,
  fields: 8,
  /** Of 1 field. */
  values: 30,
  /** Of a phrase, a field's name or value, and a key. */
  textLength: 100,
  /** The latest inputs that a node keeps per source. */
  inputs: 50,
  inputTextLength: 4000,
  /** Of 1 source. */
  examples: 100,
  wordings: 10_000,
  /** The part of a confirmed wording's text that is kept for display. */
  wordingTextLength: 300,
  /** A review shows whole texts, so it omits a longer one. */
  reviewTextLength: 4000,
  /** The period of the messages whose wordings staff can review. */
  reviewDays: 28,
} as const

/** The deadline of a rule that rings, unless the rule, the request or the source's alarm rule has one. */
export const defaultDeadlineMs = 5 * 60_000

export { ruleActions }
export type RuleAction = (typeof ruleActions)[number]

/** `low`: a syslog message below warning. */
export const severities = ['low', ...priorities] as const
export type Severity = (typeof severities)[number]

const text = (name: string) =>
  lineSchema(sourceRuleLimits.textLength).refine((value) => value !== '', `${name} must not be empty.`)

/** All parts must hold. A rule without any matches every input. */
const ruleCondition = z.strictObject({
  /** Each phrase occurs in the text as whole words, in any case. */
  contains: z.array(text('A phrase')).max(sourceRuleLimits.phrases).optional(),
  /** Each field has 1 of its values, in any case. Without values, the field only has to be present. */
  fields: z
    .array(
      z.strictObject({
        name: text("A field's name"),
        values: z.array(text("A field's value")).max(sourceRuleLimits.values),
      }),
    )
    .max(sourceRuleLimits.fields)
    .optional(),
  minSeverity: z.enum(severities).optional(),
  maxSeverity: z.enum(severities).optional(),
})

const ringOptions = ['priority', 'ack', 'repeats', 'readings', 'ringAgainMs', 'latching', 'delayMs'] as const

export const sourceRule = z
  .strictObject({
    when: ruleCondition,
    do: z.enum(ruleActions),
    /**
     * Names the fault; default: the sender's key, or else the whole text. `{NAME}` stands for a field's value, and `{before}` and
     * `{after}` for the rest of the line around the first phrase.
     */
    key: text('A key')
      .refine(
        (key) => !/[{}]/.test(key.replaceAll(/\{[^{}]+\}/g, '')),
        'In a key, braces must enclose the name of a field, as in {host}.',
      )
      .optional(),
    /** Default: the sender's. */
    priority: prioritySchema.optional(),
    ack: ackRequestSchema.optional(),
    /** The source repeats its report while the fault is active, so a repeat does not ring a taken alarm. */
    repeats: z.literal(true).optional(),
    /** A text that differs only in its numbers is a new reading of the same fault. It implies `repeats`. */
    readings: z.literal(true).optional(),
    /** With `repeats` or `readings`: a report rings again this long after the acknowledgement. Default: `defaultRingAgainMs`. */
    ringAgainMs: z.int().min(1000).max(limits.ackDeadlineMs).optional(),
    /** The alarm rings and escalates until it is acknowledged, even after its all-clear. */
    latching: z.literal(true).optional(),
    /** The alarm rings only if the fault is still active after this time. */
    delayMs: z.int().min(1000).max(limits.ackDeadlineMs).optional(),
    /** One of the source's channels, by ID. Default: all of them, or the one that a request names. */
    channel: idSchema.optional(),
  })
  .refine(
    (rule) => rule.do === 'ring' || ringOptions.every((name) => rule[name] === undefined),
    'Only a rule that rings can have a priority, a deadline or options.',
  )
  .refine(
    ({ ringAgainMs, repeats, readings }) => ringAgainMs === undefined || repeats || readings,
    'A time to ring again needs the option repeats or readings.',
  )
export type SourceRule = z.infer<typeof sourceRule>

const exampleText = z.string().trim().min(1).max(sourceRuleLimits.inputTextLength)

/** A text that staff keep as a test of a source's rules. */
export const sourceExample = z.strictObject({
  text: exampleText,
  /** Default: `normal`. */
  severity: z.enum(severities).optional(),
  /** Those that the text does not contain, such as an MQTT topic or the name of a trap. */
  fields: z
    .record(text("A field's name"), text("A field's value"))
    .refine(
      (fields) => Object.keys(fields).length <= sourceRuleLimits.fields,
      `An example can have at most ${sourceRuleLimits.fields} fields.`,
    )
    .optional(),
})
export type SourceExample = z.infer<typeof sourceExample>

/** A text whose wording a person confirms for the source's own rule at this position. */
export const confirmedExample = z.strictObject({ position: z.int().min(1), text: exampleText })

/** A text apart from its numbers, dates and punctuation, for 1 rule. */
export const wording = z.strictObject({
  /** A hash of the rule's ID and the text's words. */
  id: z.string().regex(/^[\w-]{22}$/),
  /** A hash of the rule's action and phrases, so a wording outlasts a change of the rule's position or options. */
  rule: z.string().regex(/^[\w-]{11}$/),
  /** The start of a text that has this wording. */
  text: z.string().max(sourceRuleLimits.wordingTextLength + 1),
})
export type Wording = z.infer<typeof wording>

/** A wording for which a rule was skipped. */
export interface NewWording extends Wording {
  /** Of the rule at that time. */
  position: number
  /** What the text does once it is confirmed. A rule that clears only posts a text that names none of its faults. */
  action: RuleAction
}

/** Whether a stored wording has only the start of this text. */
export const isLongWording = ({ text }: Pick<Wording, 'text'>): boolean =>
  text.length > sourceRuleLimits.wordingTextLength

/** A wording as messages store it, and as `equipment.setWordings` takes it. */
export const storedWording = ({ id, rule, text }: Wording): Wording => ({
  id,
  rule,
  text: isLongWording({ text })
    ? `${text.slice(0, sourceRuleLimits.wordingTextLength).toWellFormed()}…`
    : text,
})

/** A source's replicated settings, apart from its alarm rule. */
export const sourceSettings = z.object({
  rules: z
    .array(sourceRule)
    .max(sourceRuleLimits.rules, `A source can have at most ${sourceRuleLimits.rules} rules.`),
  /** Names of presets, whose rules follow the source's own. */
  presets: z.array(text("A preset's name")).max(sourceRuleLimits.presets),
  /** An MQTT key names the same fault in every topic. */
  keysSpanTopics: z.boolean(),
  /** Syslog below warning is ignored, unless a rule matches it. Absent: this holds while the source has no alarm rule. */
  isLog: z.boolean().optional(),
  /** The encoding of input that declares none, as a label of the WHATWG Encoding Standard. Default: UTF-8. */
  encoding: z
    .string()
    .max(40)
    .refine(
      (label) => encodingOfLabel(label) !== undefined,
      'Use the name of an encoding, such as utf-8, windows-1252 or shift_jis.',
    )
    .optional(),
  examples: z
    .array(sourceExample)
    .max(sourceRuleLimits.examples, `A source can have at most ${sourceRuleLimits.examples} examples.`)
    .optional(),
})
export type SourceSettings = z.infer<typeof sourceSettings>

export const isLogSource = ({
  isLog,
  alarmRule,
}: {
  isLog?: boolean | undefined
  alarmRule: unknown
}): boolean => isLog ?? alarmRule === null

export interface PresetRule extends SourceRule {
  /** The format's own specification says so. The rule then identifies this input for every source, but makes none ring. */
  always?: true
  /** The report marks the beginning of a fault, so it is never a repeat. */
  begins?: true
  /** The rank of the state that the report names, which counts as the sender's own severity. A higher number is worse. */
  level?: number
}

export interface Preset {
  name: string
  title: string
  /** The protocols by which its sender reports. */
  protocols: InputProtocol[]
  rules: PresetRule[]
}

export type InputProtocol = 'webhook' | 'ntfy' | 'syslog' | 'snmp' | 'smtp' | 'mqtt'

/** The rule that decided. Positions start at 1. */
export type MatchedRule =
  | { origin: 'source'; position: number }
  | { origin: 'preset'; preset: string; position: number }
  /** No rule matched. `sender`: the input itself asks for acknowledgement or is an all-clear. */
  | { origin: 'sender' | 'alarm-rule' | 'default' }

const position = z.int().min(1)
export const matchedRule: z.ZodType<MatchedRule> = z.discriminatedUnion('origin', [
  z.object({ origin: z.literal('source'), position }),
  z.object({ origin: z.literal('preset'), preset: z.string(), position }),
  z.object({ origin: z.enum(['sender', 'alarm-rule', 'default']) }),
])
