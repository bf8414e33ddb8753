import { createHash } from 'node:crypto'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { IndexedMap, IndexKeys } from '../platform/indexed-map.ts'

/** Of names that were compared before; they go with the records that have them. */
const known = new WeakMap<object, { name: string; skeleton: string }>()

/**
 * Refuses a name that people would take for another one, such as `раvel` with two Cyrillic letters for `pavel`: both have the same
 * skeleton (UTS 39, section 4).
 * @param taken records with a name; one with the name itself is not meant, nor the one with the id `own`
 * @throws HoldfastError `name-taken`
 */
export async function refuseLookAlike(
  name: string,
  taken: Iterable<{ readonly id: string; readonly name: string | null }>,
  own?: string,
): Promise<void> {
  const skeletonOf = await skeletons()
  const wanted = skeletonOf(name)
  for (const record of taken) {
    if (record.name === null || record.name === name || record.id === own) continue
    let entry = known.get(record)
    if (entry?.name !== record.name) {
      entry = { name: record.name, skeleton: skeletonOf(record.name) }
      known.set(record, entry)
    }
    if (entry.skeleton === wanted)
      throw new HoldfastError(
        'name-taken',
        `The name ${name} looks like ${record.name}, which is taken; choose another.`,
      )
  }
}

let bySkeleton: IndexKeys<{ name: string }> | undefined

/** The records whose name equals or looks like this one, found through an index. */
export async function lookAlikesIn<T extends { name: string }>(
  records: IndexedMap<T>,
  name: string,
): Promise<T[]> {
  const skeletonOf = await skeletons()
  bySkeleton ??= (record) => [skeletonOf(record.name)]
  return records.where(bySkeleton, skeletonOf(name))
}

/** What all names that look like this one have in common, and nobody can read it from: SHA-256, hex. */
export async function lookHash(name: string): Promise<string> {
  const skeletonOf = await skeletons()
  return createHash('sha256').update(skeletonOf(name)).digest('hex')
}

export async function skeletons(): Promise<(text: string) => string> {
  // A tenth of a second to load, and few nodes ever make a name.
  const { default: replaceLookAlikes } = await import('unhomoglyph')
  return (text) => replaceLookAlikes(text.normalize('NFD')).normalize('NFD')
}
