import { createHash } from 'node:crypto'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { IndexedMap, IndexKeys } from '../platform/indexed-map.ts'

/** Caches each record's skeleton for as long as the record exists. */
const known = new WeakMap<object, { name: string; skeleton: string }>()

/**
 * Rejects a name that is confusable with an existing one, such as `раvel` with 2 Cyrillic letters and `pavel`: both have the same
 * skeleton (UTS 39, section 4).
 * @param taken the existing records. Those with exactly this name, or with the id `own`, are ignored.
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

/** The SHA-256 of the name's skeleton, in hex. It is equal for all confusable names, and does not contain the name in clear. */
export async function lookHash(name: string): Promise<string> {
  const skeletonOf = await skeletons()
  return createHash('sha256').update(skeletonOf(name)).digest('hex')
}

export async function skeletons(): Promise<(text: string) => string> {
  // The library is loaded on demand, because that takes 0.1 s and few nodes ever create a name.
  const { default: replaceLookAlikes } = await import('unhomoglyph')
  return (text) => replaceLookAlikes(text.normalize('NFD')).normalize('NFD')
}
