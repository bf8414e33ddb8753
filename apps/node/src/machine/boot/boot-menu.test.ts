import { mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { repoRoot } from '../../../test/source-files.ts'
import { appliancePaths } from '../paths.ts'
import { upgradeBootMenu } from './boot-menu.ts'

const shipped = readFileSync(join(repoRoot, 'appliance/image/grub.cfg'), 'utf8')
const released = `${shipped.slice(0, shipped.indexOf('# A slot that was given up'))}\
menuentry "Holdfast, slot A" --unrestricted { set slot=A; set part="$disk,gpt3"; start }
menuentry "Holdfast, slot B" --unrestricted { set slot=B; set part="$disk,gpt4"; start }
`

test('an appliance that an earlier release installed gets the menu of a new one, with 1 write', async () => {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-menu-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const paths = appliancePaths(root)
  const file = join(paths.esp, 'grub/grub.cfg')
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, released)
  const commands: string[] = []
  const run = async (program: string) => String(commands.push(program))
  await upgradeBootMenu(paths, run)
  await upgradeBootMenu(paths, run)
  expect(readFileSync(file, 'utf8')).toBe(shipped)
  expect(commands).toEqual(['sync'])
})
