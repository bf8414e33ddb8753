/**
 * A name as it is stored and looked up, from what people type: `Night watch` is `night-watch`.
 *
 * One text has one form (NFC), whichever keyboard or system it comes from; what cannot be seen is left out.
 */
export function plainName(text: string): string {
  return (
    text
      .normalize('NFC')
      // Joiners only change how letters beside them are drawn.
      .replaceAll(/[\u200c\u200d]/g, '')
      .trim()
      .replaceAll(/\s+/gu, '-')
      .toLowerCase()
      // A capital İ leaves its dot behind.
      .replaceAll('i\u0307', 'i')
  )
}

/** A text as it is searched: upper and lower case, and both forms of an accent, are the same. */
export const searchText = (text: string): string => text.normalize('NFC').toLowerCase()

/** A typed name in lower case, without Unicode normalisation. */
export const exactName = (text: string): string => text.trim().toLowerCase()

/**
 * The record that a typed name refers to. Stored names may not be in NFC, and two of them may normalise to the same
 * text. So the exact spelling wins, then the normalised one, then the only record that has the same normalised name.
 */
export function findNamed<T>(
  records: Iterable<T>,
  typed: string,
  nameOf: (record: T) => string | null,
): T | undefined {
  const all = [...records]
  const [exact, plain] = [exactName(typed), plainName(typed)]
  const found = all.find((each) => nameOf(each) === exact) ?? all.find((each) => nameOf(each) === plain)
  if (found !== undefined) return found
  const alike = all.filter((each) => {
    const name = nameOf(each)
    return name !== null && plainName(name) === plain
  })
  return alike.length === 1 ? alike[0] : undefined
}

/** `findNamed` for records with a field `name`. */
export const findByName = <T extends { name: string | null }>(
  records: Iterable<T>,
  typed: string,
): T | undefined => findNamed(records, typed, ({ name }) => name)
