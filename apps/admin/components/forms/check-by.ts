import { t } from '@lingui/core/macro'
import type { FieldErrors, FieldValues, Resolver } from 'react-hook-form'
import type { ZodType } from 'zod'
import { translateText } from '../../lib/text/translate-text.ts'

const capital = (text: string) => `${text.charAt(0).toUpperCase()}${text.slice(1)}`

/** The contract's messages are predicates, such as “must not be empty”. */
export const sentence = (message: string) => `${capital(message)}${/[.!?]$/.test(message) ? '' : '.'}`

/** What is wrong with values for which the form has no field now, in words; null: every fault stands at its field. */
export function faultsOutOfSight(
  errors: Readonly<Record<string, { message?: string } | undefined>>,
  shown: ReadonlySet<string>,
): string | null {
  const texts = Object.entries(errors)
    .filter(([name]) => !shown.has(name))
    .map(([name, error]) => {
      const words = name.replace(/[A-Z]/g, (letter) => ` ${letter.toLowerCase()}`)
      return `${capital(words)}: ${error?.message ?? ''}`
    })
  return texts.length === 0 ? null : texts.join(' ')
}

/** Checks a form by a schema. Each field gets the first thing that is wrong in it; of a list, with the entry's number. */
export function checkBy<Values extends FieldValues, Checked>(
  schema: ZodType<Checked, Values>,
): Resolver<Values, unknown, Checked> {
  return (values) => {
    const result = schema.safeParse(values)
    if (result.success) return { values: result.data, errors: {} }
    const errors: Record<string, { type: string; message: string }> = {}
    for (const issue of result.error.issues) {
      const [name, entry] = issue.path
      const message = translateText(issue.message)
      errors[String(name)] ??= {
        type: 'schema',
        message:
          typeof entry === 'number' ? t`Entry ${{ number: entry + 1 }}: ${message}.` : sentence(message),
      }
    }
    return { values: {}, errors: errors as FieldErrors<Values> }
  }
}
