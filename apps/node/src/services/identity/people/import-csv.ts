/** `people.importCsv`: a whole CSV file in one call, with the generated passwords in the answer. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import type { CsvImport, PersonImport } from '@holdfast/api/contract/people'

/** @param add adds one person, as `people.addMany` does */
export async function importCsv(
  csv: string,
  add: (person: PersonImport) => Promise<{ refused: { why: string }[] }>,
): Promise<CsvImport> {
  const { readPeopleFile } = await import('@holdfast/api/client/people-file')
  const { people, skipped, refused: invalid } = readPeopleFile(csv)
  const refused = invalid.map(({ line, why }) => ({ line, why }))
  const added: CsvImport['added'] = []
  for (const { line } of people.slice(limits.listRows))
    refused.push({
      line,
      why: `a file may contain at most ${limits.listRows} people; import the rest from another file`,
    })
  for (const { line, person, isMade } of people.slice(0, limits.listRows)) {
    try {
      const [refusal] = (await add(person)).refused
      if (refusal === undefined) added.push({ name: person.name, password: isMade ? person.password : null })
      else refused.push({ line, why: refusal.why })
    } catch (error) {
      // A transient error must not fail the call: only the answer has the passwords of those who were added.
      if (!(error instanceof HoldfastError)) throw error
      refused.push({ line, why: error.message })
    }
  }
  return { added, refused: refused.sort((a, b) => a.line - b.line), skipped }
}
