import { HoldfastError } from '../contract/errors.ts'
import { limits } from '../contract/limits.ts'
import type { Api } from './api.ts'
import { passes } from './errors.ts'
import type { PersonRow } from './people-file.ts'
import { sleep } from './sleep.ts'

/** For one part, with the wait between: a node that restarts or a line that was cut is back by then. */
const triesPerPart = 60
const againMs = 2_000

export interface ImportResult {
  added: PersonRow[]
  refused: { line: number; why: string }[]
}

/**
 * Adds people in parts, so that a list of any length gets through. A part whose answer was lost is sent again; each person has an id from
 * the beginning, and is added once.
 * @param onProgress told how many have been dealt with
 * @param isTransient which errors of `api` are retried
 * @throws HoldfastError, UnreachableError when a part cannot be sent; earlier parts stay
 */
export async function importPeople(
  api: Pick<Api, 'people'>,
  people: readonly PersonRow[],
  onProgress: (done: number) => void = () => {},
  isTransient: (error: unknown) => boolean = passes,
): Promise<ImportResult> {
  const result: ImportResult = { added: [], refused: [] }
  for (let from = 0; from < people.length; from += limits.importPeople) {
    const part = people.slice(from, from + limits.importPeople)
    const { refused } = await persistently(isTransient, () =>
      api.people.addMany.mutate({ people: part.map(({ person }) => person) }),
    )
    const reasons = new Map(refused.map(({ id, why }) => [id, why]))
    for (const row of part) {
      const why = reasons.get(row.person.id)
      if (why === undefined) result.added.push(row)
      else result.refused.push({ line: row.line, why })
    }
    onProgress(from + part.length)
  }
  return result
}

async function persistently<T>(isTransient: (error: unknown) => boolean, send: () => Promise<T>): Promise<T> {
  for (let tries = 1; ; tries += 1) {
    try {
      return await send()
    } catch (error) {
      if (!isTransient(error) || tries === triesPerPart) throw error
      const waitMs = error instanceof HoldfastError ? (error.retryAfterMs ?? againMs) : againMs
      await sleep(waitMs)
    }
  }
}

/**
 * The result that `importPeople` would have. Nothing is changed.
 * @throws HoldfastError, UnreachableError
 */
export async function checkPeople(
  api: Pick<Api, 'people'>,
  people: readonly PersonRow[],
  signal?: AbortSignal,
): Promise<ImportResult> {
  const result: ImportResult = { added: [], refused: [] }
  const firstOfLook = new Map<string, PersonRow>()
  for (let from = 0; from < people.length; from += limits.checkPeople) {
    signal?.throwIfAborted()
    const part = people.slice(from, from + limits.checkPeople)
    const { results } = await api.people.checkMany.mutate({
      people: part.map(({ person, isMade }) => (isMade ? { ...person, password: undefined } : person)),
    })
    part.forEach((row, index) => {
      const { line, person } = row
      const { why, look } = results[index]!
      const earlier = firstOfLook.get(look)
      if (why !== null) result.refused.push({ line, why })
      else if (earlier !== undefined)
        result.refused.push({
          line,
          why: `The name ${person.name} looks like ${earlier.person.name} in line ${earlier.line}; choose another.`,
        })
      else {
        firstOfLook.set(look, row)
        result.added.push(row)
      }
    })
  }
  return result
}
