/** Proposes the condition of a rule from an example. Only a person makes it wider than the example. */
import { type RuleAction, type Severity, type SourceRule, sourceRuleLimits } from './source-rules.ts'
import { betweenTimestamps, tidy, wordsOf } from './wording.ts'

export interface Example {
  /** The text without its envelope. */
  body: string
  severity: Severity
  fields: Record<string, string>
}

export interface Proposal {
  when: SourceRule['when']
  /** The phrases do not hold the whole text, so a rule that quiets needs the example's wording confirmed. */
  confirms: boolean
}

/** The fields that can be all that tells 2 equal texts apart. */
const identifyingFields = ['topic', 'trap']

/** The phrases are the example's text with its numbers, and without its dates and times. */
export function proposeRule({ body, severity, fields }: Example, action: RuleAction): Proposal {
  const phrases = betweenTimestamps(tidy(body))
    .map((part) => part.replaceAll('\n', ' ').trim())
    .filter((part) => /[^\s\p{P}]/u.test(part))
    .flatMap(fitted)
  const isPayload = body.trim() === fields.payload && wordsOf(body).length === 0
  const conditions = [...identifyingFields, ...(isPayload ? ['payload'] : [])].flatMap((name) => {
    const value = fields[name]
    return value && value.length <= sourceRuleLimits.textLength ? { name, values: [value] } : []
  })
  const short = phrases.filter((phrase) => phrase.length <= sourceRuleLimits.textLength)
  const contains = [...new Set(short)].slice(0, sourceRuleLimits.phrases)
  // Without a phrase, the rule would match every input, so it gets the start of the text.
  if (contains.length === 0)
    contains.push(tidy(body).trim().split('\n', 1).join().slice(0, sourceRuleLimits.textLength))
  return {
    when: {
      // A bare value, such as 0, is a field.
      ...(conditions.every(({ name }) => name !== 'payload') && { contains }),
      ...(conditions.length > 0 && { fields: conditions }),
      ...(action !== 'ring' && severity !== 'urgent' && { maxSeverity: severity }),
    },
    confirms: action !== 'ring' && phrases.some((phrase) => !contains.includes(phrase)),
  }
}

/** A phrase matches only whole words, so a long text is split at spaces. */
function fitted(text: string): string[] {
  const phrases: string[] = []
  let phrase = ''
  for (const word of text.split(' ')) {
    const longer = phrase === '' ? word : `${phrase} ${word}`
    if (longer.length > sourceRuleLimits.textLength) phrases.push(phrase)
    phrase = longer.length > sourceRuleLimits.textLength ? word : longer
  }
  return [...phrases, phrase].filter((each) => each !== '')
}
