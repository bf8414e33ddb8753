/** The form "Try a text", whose fields are typed as lines of the form `NAME: VALUE`. */
import { type SourceExample, sourceExample, sourceRuleLimits } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import * as z from 'zod'

export const linesOfFields = (fields: SourceExample['fields'] = {}): string =>
  Object.entries(fields)
    .map(([name, value]) => `${name}: ${value}`)
    .join('\n')

const fieldLines = z.string().transform((typed, context) => {
  const pairs = typed
    .split('\n')
    .filter((line) => line.trim() !== '')
    .map((line) => line.split(/[:=](.*)/, 2).map((part) => part.trim()))
  if (pairs.length === 0) return undefined
  const { data } = sourceExample.shape.fields.safeParse(Object.fromEntries(pairs))
  if (data) return data
  const { fields: count, textLength: length } = sourceRuleLimits
  context.addIssue(
    t`Enter up to ${count} lines such as “topic: pumps/3”. A name and a value can each have up to ${length} characters.`,
  )
  return z.NEVER
})

export const exampleSchema = sourceExample
  .extend({ fields: fieldLines })
  .transform(({ fields, ...example }): SourceExample => ({ ...example, ...(fields && { fields }) }))
