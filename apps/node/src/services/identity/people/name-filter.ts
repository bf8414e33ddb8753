import { spellingsOf } from '@holdfast/api/contract/fold-text'
import type { PersonRecord } from '../../../state/directory.ts'

const folded = new WeakMap<PersonRecord, string>()

/** The filter for people whose login or display name contains a text. Each record's names are folded only once. */
export function nameFilter(text: string): (person: PersonRecord) => boolean {
  if (text === '') return () => true
  const wanted = spellingsOf(text)
  return (person) => {
    const names = folded.getOrInsertComputed(person, ({ name, displayName }) =>
      [name, displayName].flatMap(spellingsOf).join('\n'),
    )
    return wanted.some((each) => names.includes(each))
  }
}
