/** Compares a source's examples, and finds the fields that they need. */
import type { SourceExample, SourceRule } from './source-rules.ts'

/** Equal for examples that are the same test. */
export const exampleKey = ({ text, severity = 'normal', fields = {} }: SourceExample): string =>
  JSON.stringify([text, severity, Object.entries(fields).sort()])

/** An example that exists already is not added again, so that a script can run twice. */
export const withExamples = (
  kept: readonly SourceExample[] = [],
  added: readonly SourceExample[],
): SourceExample[] => [...new Map([...kept, ...added].map((each) => [exampleKey(each), each])).values()]

/** The field values with which an example meets a rule's conditions. */
export const fieldsFor = ({ when }: Pick<SourceRule, 'when'>): Record<string, string> =>
  Object.fromEntries(
    when.fields?.flatMap(({ name, values: [value] }) => (value ? [[name, value]] : [])) ?? [],
  )

/** The topic or trap that the first such rule requires. Real input always has it, but a pasted text does not. */
export function envelopeFields(rules: readonly SourceRule[]): Record<string, string> {
  const fields = rules.flatMap((rule) => Object.entries(fieldsFor(rule)))
  return Object.fromEntries(fields.filter(([name]) => /^(topic|trap)$/i.test(name)).slice(0, 1))
}
