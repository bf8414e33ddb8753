import { execFileSync } from 'node:child_process'
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runTool } from '../tools.ts'
import { DebianPackage } from './deb.ts'

test('regression: a release candidate is older than its release for dpkg, too', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-deb-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  // As appliance/lib/release.mjs writes it.
  const candidate = '1.4.0~rc.1'
  execFileSync('dpkg', ['--compare-versions', candidate, 'lt', '1.4.0'])
  mkdirSync(join(folder, 'tree/DEBIAN'), { recursive: true })
  writeFileSync(
    join(folder, 'tree/DEBIAN/control'),
    `Package: holdfast\nVersion: ${candidate}\nArchitecture: all\nMaintainer: A <a@b>\nDescription: a test\n`,
  )
  const file = join(folder, 'package.deb')
  execFileSync('dpkg-deb', ['--build', join(folder, 'tree'), file], { stdio: 'ignore' })
  const deb = new DebianPackage(runTool)
  expect(await deb.is(file, '1.4.0-rc.1')).toBe(true)
  expect(await deb.is(file, '1.4.0')).toBe(false)
})
