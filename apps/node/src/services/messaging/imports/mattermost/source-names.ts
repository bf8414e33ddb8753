/** Converts the names of the source to valid Holdfast names. */
import { limits } from '@holdfast/api/contract/limits'
import { plainName } from '@holdfast/api/contract/name-text'
import { nameSchema } from '@holdfast/api/contract/names'

const cut = (text: string, length: number): string => text.slice(0, length).replace(/\p{Cs}$/u, '')

/** Text that satisfies `lineSchema(length)`. */
export function oneLine(text: string, length: number): string {
  const line = text.replaceAll(/[\p{Cs}\p{Bidi_Control}\ufffd]/gu, '').replaceAll(/[\p{Cc}\s]+/gu, ' ')
  return cut(line.trim(), length).trim()
}

/** `R&D / Pumps` becomes `r-d-pumps`. Null: no valid name remains. */
export function validName(text: string): string | null {
  const plain = plainName(cut(text, 4 * limits.nameLength))
  const name =
    nameSchema.safeParse(plain).data ??
    plain
      .replaceAll(/[^\p{Ll}\p{Lo}\p{Lm}\p{M}\p{N}._]+/gu, '-')
      .replace(/^[\p{M}._-]+/u, '')
      .replace(/-$/, '')
  return nameSchema.safeParse(cut(name, limits.nameLength)).data ?? null
}

/** The first of equal names stays, and the others become `name-2`, `name-3`, … */
export function uniqueNames(wanted: readonly string[]): string[] {
  const taken = new Set(wanted)
  const lastNumbers = new Map<string, number>()
  return wanted.map((name) => {
    let number = lastNumbers.get(name)
    let unique = name
    while (number !== undefined && taken.has(unique)) {
      const suffix = `-${++number}`
      unique = cut(name, limits.nameLength - suffix.length) + suffix
    }
    lastNumbers.set(name, number ?? 1)
    taken.add(unique)
    return unique
  })
}
