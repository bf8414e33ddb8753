/** The values that a zod schema accepts. Refinements are functions, which JSON Schema cannot show. */
import * as z from 'zod'
import { type Entry, escaped, type Item, item, literal, optional } from '../item.ts'
import { union } from './union.ts'

type Schema = z.core.JSONSchema.JSONSchema

const constraints = {
  minimum: 'min',
  maximum: 'max',
  exclusiveMinimum: 'above',
  exclusiveMaximum: 'below',
  multipleOf: 'multipleOf',
  minLength: 'minLength',
  maxLength: 'maxLength',
  pattern: 'pattern',
  minItems: 'minItems',
  maxItems: 'maxItems',
} as const

export function describeSchema(schema: z.ZodType): Item {
  const json = z.toJSONSchema(schema, { io: 'input', unrepresentable: 'any', override: keepFlags })
  return optional(describe(json), schema.safeParse(undefined).success)
}

/** JSON Schema has no flags. Each release has its own zod, which drops `i` or spells it out. */
const keepFlags: z.core.ToJSONSchemaParams['override'] = ({ zodSchema, jsonSchema }) => {
  for (const { _zod } of zodSchema._zod.def.checks ?? []) {
    const { pattern } = _zod.def as { pattern?: RegExp }
    if (pattern?.ignoreCase) jsonSchema.pattern = `(?i)${pattern.source}`
  }
}

function describe(schema: Schema | boolean): Item {
  if (typeof schema === 'boolean' || schema.$ref) return item(['any'])
  const members = schema.anyOf ?? schema.oneOf
  if (members) return union(members.map(describe))
  const values = schema.enum ?? ('const' in schema ? [schema.const] : undefined)
  if (values) return item(values.map(literal))
  const parts = (schema.allOf ?? []).map(describe)
  const traits = [
    ...[schema.type ?? []].flat(),
    ...(schema.additionalProperties === false ? ['strict'] : []),
    ...Object.entries(constraints)
      .filter(([key]) => key in schema && Math.abs(Number(schema[key])) !== Number.MAX_SAFE_INTEGER)
      .map(([key, name]) => escaped(`${name}=${schema[key]}`)),
    ...parts.flatMap((part) => part.traits).filter((trait) => trait !== 'any'),
  ]
  const children = [...childrenOf(schema), ...parts.flatMap((part) => [...part.children])]
  return item(traits.length > 0 ? traits : ['any'], children)
}

function* childrenOf(schema: Schema): Iterable<Entry> {
  for (const [name, field] of Object.entries(schema.properties ?? {}))
    yield [`.${name}`, optional(describe(field), !schema.required?.includes(name))]
  for (const [index, element] of (schema.prefixItems ?? []).entries()) yield [`[${index}]`, describe(element)]
  if (schema.items && !Array.isArray(schema.items)) yield ['[]', describe(schema.items)]
  if (schema.additionalProperties) yield ['{}', describe(schema.additionalProperties)]
  if (schema.propertyNames) yield ['{key}', describe(schema.propertyNames)]
}
