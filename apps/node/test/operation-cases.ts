/** Generates operations from their schemas, so that a new operation or field is tested without an edit here. */
import { isTimeCritical } from '@holdfast/api/client/text-first'
import { type OperationName, operationNames, ruleOf } from '@holdfast/api/contract/operations'
import * as fc from 'fast-check'
import * as z from 'zod'
import { cases } from './effort.ts'

type Schema = z.core.JSONSchema.JSONSchema

/** A frame without `channel` and `id`. Fields that refer to a message or a file are `true`, for the test to replace. */
export type OperationCase = { t: OperationName } & Record<string, unknown>

const reference = fc.constant(true)
const constrained: Record<string, fc.Arbitrary<unknown>> = {
  ...{ seq: reference, reply: reference, unreadFrom: reference, queued: reference, files: reference },
  shown: fc.stringMatching(/^[!-~]{1,20}$/),
  // With another age, the result would depend on the speed of each path.
  ageMs: fc.constant(0),
  seen: fc.constant(1_000_000),
  emoji: fc.constantFrom('👍', '🚒'),
  body: fc.string({ unit: 'grapheme', maxLength: 40 }).map((text) => `**>5 mg** @bo ${text}`),
  ...{ role: reference, holder: reference, person: reference, source: reference, silence: reference },
  forMs: fc.integer({ min: 3_600_000, max: 86_400_000 }),
  reason: fc.constantFrom('Seal change', ' Prüfung >5 bar '),
  members: fc.constant([['host-1', 'since']]),
  resolved: fc.constant([['host-2', '']]),
  // Few keys, so that messages join and clear alarms.
  alarmKey: fc.constantFrom('pump 3', 'Tür'),
}

/**
 * Only a node may set `escalates`; undelivered.integration.test.ts follows it through a site, a resend and a webhook. `forward` replaces
 * other fields, so it has a test of its own.
 */
const omitted = ['channel', 'id', 'escalates', 'forward']

function valuesOf(schema: Schema): fc.Arbitrary<unknown> {
  if (schema.const !== undefined) return fc.constant(schema.const)
  if (schema.enum) return fc.constantFrom(...schema.enum)
  if (schema.type === 'boolean') return fc.boolean()
  if (schema.type === 'integer') return fc.integer({ min: schema.minimum ?? 0, max: schema.maximum ?? 1000 })
  if (schema.type === 'string')
    return fc.string({ minLength: schema.minLength ?? 0, maxLength: schema.maxLength ?? 20 })
  if (schema.type === 'object') return recordOf(schema, Object.keys(schema.properties ?? {}))
  throw new Error(`Add a generator for ${JSON.stringify(schema)}.`)
}

const recordOf = ({ properties = {} }: Schema, fields: string[]) =>
  fc.record(
    Object.fromEntries(
      fields.map((field) => [field, constrained[field] ?? valuesOf(properties[field] as Schema)]),
    ),
  )

/** A node keeps `threadOnly` only on a reply that is not time-critical. */
function withoutIgnored(frame: Record<string, unknown>): Record<string, unknown> {
  const { threadOnly: _, ...rest } = frame
  return (frame.reply || frame.queued) && !isTimeCritical(frame) ? frame : rest
}

/** Each operation with no optional field, with each alone, with random subsets and with all. */
export const operationCases = fc.tuple(
  ...operationNames.flatMap((name) => {
    // Only a node may send it; duty.integration.test.ts follows it through a site.
    if (name === 'reopenAlarm') return []
    const schema = z.toJSONSchema(ruleOf(name).schema)
    const fields = Object.keys(schema.properties ?? {}).filter((field) => !omitted.includes(field))
    const required = fields.filter((field) => schema.required?.includes(field) || field === 'key')
    const optional = fields.filter((field) => !required.includes(field))
    return [
      ...[[], ...optional.map((field) => [field])].map((subset) => fc.constant(subset)),
      ...Array.from({ length: cases(2 * optional.length, optional.length) }, () => fc.subarray(optional)),
      fc.constant(optional),
      ...(name === 'send' ? ['reply', 'queued'] : []).map((target) => fc.constant([target, 'threadOnly'])),
    ].map((subsets) =>
      subsets.chain((subset) => recordOf(schema, [...required, ...subset]).map(withoutIgnored)),
    )
  }),
) as fc.Arbitrary<OperationCase[]>
