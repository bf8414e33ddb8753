/** What the tests of virtual machines start from: images that the build made, in folders that git ignores. */
import { existsSync, mkdtempSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { releases } from './versions.ts'

export const root = join(import.meta.dirname, '../..')
export const out = join(root, '.appliance/out')

/** This version's built file with a suffix such as `.raw`. The folder may also contain other versions. */
export function built(suffix: string): string {
  const file = join(out, `holdfast-${releases.current}${suffix}`)
  if (!existsSync(file)) throw new Error(`${file} is missing: run npm run appliance:image`)
  return file
}

/** A folder for disks and logs of one test; it stays when the test fails. */
export function testFolder(name: string): string {
  return mkdtempSync(join(process.env.HOLDFAST_VM_TMP ?? tmpdir(), `holdfast-vm-${name}-`))
}
