/** The kernel's view of the network interfaces. */
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { AppliancePaths } from '../paths.ts'

export const interfaceNames = (paths: AppliancePaths): string[] =>
  existsSync(paths.cards) ? readdirSync(paths.cards).sort() : []

export const hasEntry = (paths: AppliancePaths, name: string, entry: string): boolean =>
  existsSync(join(paths.cards, name, entry))

/** Empty if the attribute is absent or unreadable, as `carrier` and `speed` are while the interface is down. */
export function readAttribute(paths: AppliancePaths, name: string, attribute: string): string {
  try {
    return readFileSync(join(paths.cards, name, attribute), 'utf8').trim()
  } catch {
    return ''
  }
}
