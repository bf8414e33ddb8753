import { execFileSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { root } from './built.ts'
import { makeStick } from './sticks.ts'

/** An update stick with the built system as `version`. @param flags of make-release.mjs */
export function updateStick(folder: string, version: string, ...flags: string[]): string {
  const maker = join(root, 'appliance/test/make-release.mjs')
  execFileSync(process.execPath, [maker, version, folder, ...flags], {
    stdio: ['ignore', 'ignore', 'inherit'],
  })
  const bundle = join(folder, `holdfast-${version}.raucb`)
  const stick = makeStick(join(folder, `${version}${flags.join('')}.img`), 'HF-UPDATE', [bundle])
  rmSync(bundle)
  return stick
}
