/**
 * Holdfast's own format: the titles name, displayName, role, password and id. Scripts write it, so its reading must not depend on
 * guesses: `name` is the login name, and a name alone is a person. Other columns are ignored, unless they mark a person as disabled.
 */
import type { Row } from './table.ts'
import { keyOf, kindOf, nameKinds } from './titles.ts'

export const isOwnTitle = (title: string): boolean =>
  /^(name|displayname|role|password|id)$/.test(keyOf(title))

export function isOwnFormat({ cells }: Row): boolean {
  const titles = cells.map((title) => title.trim()).filter((title) => title !== '')
  const has = (key: string) => titles.some((title) => keyOf(title) === key)
  const others = titles.filter((title) => !isOwnTitle(title)).map(kindOf)
  // Active Directory has the attributes name and displayName too.
  if (others.includes('distinguishedName') || others.includes('objectClass')) return false
  // In an office's list, "Name" with a capital is often a full name or a last name.
  if (!titles.includes('name'))
    return has('name') && has('displayname') && others.every((kind) => kind === undefined || kind === 'email')
  if (has('displayname') || others.length === 0) return true
  return (has('role') || has('password')) && !nameKinds.some((kind) => others.includes(kind))
}
