/** Generates input from a schema of the contract, so that a new frame, procedure or field is fuzzed without an edit here. */
import * as fc from 'fast-check'
import * as z from 'zod'

type Schema = z.core.JSONSchema.JSONSchema

/** Values for the fields with these names, such as a channel that exists. They let the input get past the first check. */
export type KnownValues = Record<string, readonly unknown[]>

const jsonSchemaOf = (schema: z.ZodType): Schema =>
  z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any' })

export const fieldsOf = (schema: z.ZodType): string[] => Object.keys(jsonSchemaOf(schema).properties ?? {})

/** Mostly valid input, with a preference for the ends of each range. */
export const inputsOf = (schema: z.ZodType, known: KnownValues): fc.Arbitrary<unknown> =>
  valuesOf(jsonSchemaOf(schema), known)

/** JSON text, because `JSON.stringify` cannot produce it. */
export const nestedArrays = (levels: number): string => '['.repeat(levels) + ']'.repeat(levels)

const dates = ['0000-01-01', '1969-12-31', '1970-01-01', '2027-02-28', '2999-12-31', '9999-12-20']
const texts = ['a', 'pump 3', '00:00', '23:59', 'UTC', '__proto__', '\ud800', '"', '👍', ...dates]

function valuesOf(schema: Schema, known: KnownValues): fc.Arbitrary<unknown> {
  const inner = (each: unknown) => valuesOf(typeof each === 'object' ? (each as Schema) : {}, known)
  const alternatives = schema.anyOf ?? schema.oneOf
  if (schema.const !== undefined) return fc.constant(schema.const)
  if (schema.enum) return fc.constantFrom(...schema.enum)
  if (alternatives) return fc.oneof(...alternatives.map(inner))
  switch (schema.type) {
    case 'null':
      return fc.constant(null)
    case 'boolean':
      return fc.boolean()
    case 'integer':
    case 'number': {
      const { minimum = Number.MIN_SAFE_INTEGER, maximum = Number.MAX_SAFE_INTEGER } = schema
      return fc.constantFrom(minimum, maximum, Math.max(minimum, 1), Math.max(minimum, 2))
    }
    case 'string':
      return schema.format === 'date'
        ? fc.constantFrom(...dates)
        : fc.constantFrom(...texts, 'x'.repeat(Math.min(schema.maxLength ?? 100, 1000)))
    case 'array':
      return schema.prefixItems
        ? fc.tuple(...schema.prefixItems.map(inner))
        : fc.array(inner(schema.items), {
            minLength: schema.minItems ?? 0,
            maxLength: (schema.minItems ?? 0) + 2,
          })
    case 'object': {
      if (!schema.properties)
        return fc.dictionary(
          fc.constantFrom(...(known.channel ?? texts).map(String)),
          inner(schema.additionalProperties),
        )
      const fields = Object.entries(schema.properties).map(([name, each]) => [
        name,
        known[name] ? fc.constantFrom(...known[name]) : inner(each),
      ])
      return fc.record(Object.fromEntries(fields), { requiredKeys: schema.required ?? [] })
    }
    default:
      return fc.jsonValue({ maxDepth: 3 })
  }
}
