import { existsSync, lstatSync, mkdtempSync, readFileSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { beforeEach, expect, test } from 'vitest'
import { copyIn, copyOut } from './daemons-folder.ts'

let folder = ''
const at = (name: string) => join(folder, name)
beforeEach(() => {
  folder = mkdtempSync(join(tmpdir(), 'holdfast-links-'))
  writeFileSync(at('of-root'), 'a secret of root')
  writeFileSync(at('carried'), 'carried', { mode: 0o600 })
  symlinkSync(at('of-root'), at('link'))
  return () => rmSync(folder, { recursive: true })
})

test('regression: what a link leads to is not written over', async () => {
  await copyIn(at('carried'), at('link'), lstatSync(folder))
  expect(readFileSync(at('of-root'), 'utf8')).toBe('a secret of root')
  expect(readFileSync(at('link'), 'utf8')).toBe('carried')
})

test('regression: what a link leads to is not given away', async () => {
  await expect(copyOut(at('link'), at('copy'))).rejects.toThrow('link is not a regular file')
  await expect(copyOut(folder, at('copy'))).rejects.toThrow('is not a regular file')
  expect(existsSync(at('copy'))).toBe(false)
  await copyOut(at('carried'), at('copy'))
  expect(readFileSync(at('copy'), 'utf8')).toBe('carried')
  expect(lstatSync(at('copy')).mode & 0o777).toBe(0o600)
})
