import type { PersonRecord } from '../../../state/directory.ts'

/** Builds filters for people whose login or display name contains a text. Each record's names are folded only once. */
export function nameFilter(
  fold: (text: string) => string,
): (text: string) => (person: PersonRecord) => boolean {
  const folded = new WeakMap<PersonRecord, string>()
  return (text) => {
    const wanted = fold(text)
    if (wanted === '') return () => true
    return (person) => {
      let names = folded.get(person)
      if (names === undefined) {
        names = `${fold(person.name)}\n${fold(person.displayName)}`
        folded.set(person, names)
      }
      return names.includes(wanted)
    }
  }
}
