/** Decides which person each user of the export is, and creates the new ones. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import { allowed } from '@holdfast/api/contract/policy'
import type { ImportedPerson, ImportMatch } from '../../../state/apply/imports.ts'
import { demandUnusedName } from '../../../state/apply/people.ts'
import type { PersonRecord } from '../../../state/directory.ts'
import { FreeNames, importedId } from './import-names.ts'
import { type ImportRun, inChunks } from './import-run.ts'
import type { StagedPerson } from './staged-export.ts'

const peoplePerCommand = 50
const matchesPerCommand = 200

/** By the index of the staged person. In a dry run, new people are not in the directory. */
export type PlannedPeople = { id: string; name: string }[]

export async function importPeople(run: ImportRun): Promise<PlannedPeople> {
  const { staged, directory, db, report, baseline } = run
  const names = await FreeNames.of(
    [...directory.peopleByName.keys()],
    staged.people.map(({ name }) => name),
    (name, look) => isRetired(db, { name, look }),
  )
  const earlierMatches = directory.settings.get('import.matches')
  const users = staged.people.map((user) => {
    const id = importedId('p', run.source, user.key)
    return { user, id, earlier: directory.people.get(earlierMatches[id] ?? id) }
  })
  const used = new Set(users.map(({ earlier }) => earlier?.id))
  const planned: PlannedPeople = []
  const created: ImportedPerson[] = []
  const matches: ImportMatch[] = []
  let taken = 0
  for (const { user, id, earlier } of users) {
    const namesake = directory.personNamed(user.name)
    const isMatch =
      !earlier && run.matchPeople && namesake && !used.has(namesake.id) && mayMatch(user, namesake)
    const known = isMatch ? namesake : earlier
    const item = `user ${user.key}`
    if (isMatch) {
      used.add(namesake.id)
      matches.push({ id, personId: namesake.id })
    }
    const person = known ?? { id, ...(await names.take(user.name)) }
    const suspension = suspensionOf(user)
    const isNew = known === undefined || known.no > baseline.lastPersonNo
    if ('look' in person)
      created.push({ ...person, displayName: user.displayName, isSuspended: suspension !== null })
    planned.push({ id: person.id, name: person.name })
    report.count('people', isNew)
    if (person.id !== id) report.add('changed', item, `Matched with the existing person ${person.name}.`)
    else if (isNew && person.name !== user.name) {
      report.add('changed', item, `Imported as ${person.name}, because the name or a look-alike is taken.`)
      taken += 1
    }
    if (isNew && suspension !== null) report.add('changed', item, `Imported as suspended: ${suspension}`)
    if (user.index % peoplePerCommand === 0) await run.pause()
  }
  if (taken > 0 && !run.matchPeople)
    report.warnings.push(
      `Users with another name, because theirs is taken: ${taken}. If they are the existing people, import with the option to match people. A later import cannot change this.`,
    )
  const repeated = users.filter(
    ({ id, earlier }) => earlier?.id === id && earlier.no <= baseline.lastPersonNo,
  )
  if (repeated.length > 0)
    report.warnings.push(
      `Users that an earlier import created: ${repeated.length}. This export is treated as a newer one of the same server. If it comes from another server, give it a source label.`,
    )
  for (const chunk of inChunks(matches, matchesPerCommand))
    await run.writer?.propose('import.matchPeople', { importId: run.id, matches: chunk })
  for (const people of inChunks(created, peoplePerCommand))
    await run.writer?.propose('import.addPeople', { importId: run.id, people })
  return planned
}

/** Whether an erased person had the name. */
function isRetired(db: ImportRun['db'], person: { name: string; look: string }): boolean {
  try {
    demandUnusedName({ get: (sql, ...values) => db.prepare(sql).get(...values) }, person)
    return false
  } catch (error) {
    if (error instanceof HoldfastError) return true
    throw error
  }
}

/** Service accounts, and roles that read no messages, must not receive somebody's conversations. */
const mayMatch = (user: StagedPerson, person: PersonRecord): boolean =>
  user.kind !== 'bot' &&
  person.kind === 'person' &&
  person.status !== 'erased' &&
  allowed('frame.sync', person.role)

function suspensionOf({ kind, isDeactivated }: StagedPerson): string | null {
  if (isDeactivated) return 'the account is deactivated in the source.'
  if (kind === 'guest') return 'the user is a guest, and an active person could join every open channel.'
  if (kind === 'bot') return 'the account is a bot.'
  return kind === 'former' ? 'the export has no account for this author.' : null
}
