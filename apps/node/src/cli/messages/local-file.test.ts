import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { partialPath, readableFile, uploadName } from './local-file.ts'

test('regression: a path in Latin-1 is found, unless it is ambiguous', async () => {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-names-'))
  onTestFinished(() => rmSync(folder, { recursive: true }))
  const latin1 = (path: string) => Buffer.from(join(folder, path), 'latin1')
  mkdirSync(latin1('Büro'))
  writeFileSync(latin1('Büro/Prüfung.txt'), 'ok')
  const argument = latin1('Büro/Prüfung.txt').toString()
  expect([uploadName(argument), (await readableFile(argument)).size]).toEqual(['Prüfung.txt', 2])
  writeFileSync(latin1('Büro/Präfung.txt'), '')
  await expect(readableFile(argument)).rejects.toThrow('Several files match')
})

test('regression: the partial file of a long name fits the file system', () => {
  const id = `f_${'0'.repeat(20)}`
  expect(partialPath('out/plan.pdf', id)).toBe(`out/plan.pdf.${id}.part`)
  const [one = '', other] = ['a', 'b'].map((last) => partialPath(`out/${'水'.repeat(84)}${last}`, id))
  expect([dirname(one), basename(one).length, one === other]).toEqual(['out', 44, false])
})
