import { readFileSync } from 'node:fs'
import { openDatabase } from '@holdfast/db'
import { expect, test } from 'vitest'
import { commandTypes } from '../state/commands.ts'
import { ErasureFacility, kaja } from '../state/erasure-fixture.ts'
import { idOf, owner } from '../state/machine-fixture.ts'
import { SearchIndex } from './search-index.ts'

function indexOf(facility: ErasureFacility) {
  const file = `${facility.file}.search`
  const index = new SearchIndex(facility.db, openDatabase(file, { role: 'writer' }))
  index.open()
  const channels = [{ no: 1, id: idOf('c', 1), from: 1 }]
  const findNow = (text: string) =>
    index.search({ text, channels, offset: 0, limit: 10 }).hits.map(({ snippet }) => snippet)
  const find = (text: string) => {
    while (index.step());
    return findNow(text)
  }
  return { file, find, findNow, [Symbol.dispose]: () => index.close() }
}

test('messages are found by file name, also after an edit, until the file is deleted', () => {
  using facility = new ErasureFacility()
  using index = indexOf(facility)
  facility.upload(1, 'pump_wiring.pdf', owner)
  const seq = facility.send(owner, 'see this', [1])
  facility.send(owner, 'pump_wiring.pdf', [1])
  expect(index.find('wiring')).toEqual([
    'pump_\u2068wiring\u2069.pdf',
    'see this\npump_\u2068wiring\u2069.pdf',
  ])
  facility.apply([[commandTypes.edit, 1, 1, 'e', seq, 'corrected']])
  expect(index.find('corrected pump_wiring.pdf')).toHaveLength(1)
  facility.must('file.remove', { id: idOf('f', 1), entry: 'r' })
  expect(index.find('wiring')).toEqual([])
  expect(index.find('corrected')).toHaveLength(1)
})

test('an erased name is not found, and leaves the index file even if the node restarts first', () => {
  using facility = new ErasureFacility()
  facility.addByRole([kaja])
  // The index has only the notices that are stored as text messages.
  facility.withPlainNotices()
  facility.upload(1, 'lindqvist.pdf', kaja)
  facility.send(kaja, 'Kühlwasserpumpe', [1])
  {
    using index = indexOf(facility)
    expect(index.find('lindqvist')).toHaveLength(2)
    facility.erase(kaja)
    expect(index.findNow('lindqvist')).toEqual([])
  }
  using index = indexOf(facility)
  expect(index.find('erased')).toHaveLength(2)
  expect(index.find('wasser')).toHaveLength(1)
  for (const suffix of ['', '-wal']) expect(readFileSync(index.file + suffix).includes('ndqvist')).toBe(false)
})

test('the words of a channel that an edge node has emptied leave the index file, and return with its messages', () => {
  using facility = new ErasureFacility()
  using index = indexOf(facility)
  facility.send(owner, 'quarantine')
  expect(index.find('quarantine')).toHaveLength(1)
  facility.db.exec(`
    CREATE TEMP TABLE kept AS SELECT * FROM message; CREATE TEMP TABLE heads AS SELECT no, head FROM channel;
    DELETE FROM message; UPDATE channel SET head = 0`)
  expect(index.find('quarantine')).toEqual([])
  expect(readFileSync(index.file).includes('quarantine')).toBe(false)
  facility.db.exec(
    'INSERT INTO message SELECT * FROM kept; UPDATE channel SET head = (SELECT head FROM heads WHERE no = channel.no)',
  )
  expect(index.find('quarantine')).toHaveLength(1)
})

test('a notice about a lost edge node does not remove the message that it points to', () => {
  using facility = new ErasureFacility()
  using index = indexOf(facility)
  const seq = facility.send(owner, 'valve')
  const notice = facility.send(owner, 'notice')
  facility.db.prepare('UPDATE message SET kind = 3, target = ? WHERE key = ?').run(seq, 2 ** 32 + notice)
  expect(index.find('valve')).toHaveLength(1)
})
