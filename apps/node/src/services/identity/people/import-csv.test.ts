import { HoldfastError } from '@holdfast/api/contract/errors'
import { limits } from '@holdfast/api/contract/limits'
import { needsProof } from '@holdfast/api/contract/results'
import { expect, test } from 'vitest'
import { importCsv } from './import-csv.ts'

const add = async ({ name }: { name: string }) => {
  if (name === 'late') throw new HoldfastError('busy', 'Busy.')
  return { refused: name === 'taken' ? [{ why: 'Taken.' }] : [] }
}

test('the answer has the generated passwords and the refused lines, also after a transient error', async () => {
  const csv = '\uFEFFname,id,password\nanna,4711,\ntaken,,\nlate,,\na/b,,\nbert,,given password\n'
  expect(await importCsv(csv, add)).toEqual({
    added: [
      { name: 'anna', password: expect.any(String) },
      { name: 'bert', password: null },
    ],
    refused: [
      { line: 3, why: 'Taken.' },
      { line: 4, why: 'Busy.' },
      { line: 5, why: expect.stringContaining('name') },
    ],
    skipped: [],
  })
})

test('people beyond the limit of one call are refused', async () => {
  const names = Array.from({ length: limits.listRows + 1 }, (_, i) => `p${i}`)
  const { added, refused } = await importCsv(['name', ...names].join('\n'), add)
  expect([added.length, refused.map(({ line }) => line)]).toEqual([limits.listRows, [limits.listRows + 2]])
})

test('a malformed file adds nobody, and skipped rows are listed', async () => {
  expect(await importCsv('name,displayName\nanna,Anna\niberg,Berg, Ida\n', add)).toEqual({
    added: [],
    refused: [{ line: 3, why: expect.stringContaining('3 cells') }],
    skipped: [],
  })
  expect(await importCsv('SamAccountName,Enabled\nanna,True\nben,False\n', add)).toMatchObject({
    added: [{ name: 'anna' }],
    skipped: [{ line: 3, why: '"ben" is a disabled account' }],
  })
})

test.each([
  ['name|role\nanna|owner', true],
  ['name,displayName,role\nanna,Security gate,member', false],
  ['name,role\nanna,owner', true],
  ['name;role\r\nanna;" Operator "\r\n', true],
  ['role\tname\nhelpdes\u212a\tanna', true],
  ['sep=|\nname|role\nanna|owner', true],
])('%j needs re-authentication: %s', (csv, isNeeded) => {
  expect(needsProof('people.importCsv', { csv })).toBe(isNeeded)
})
