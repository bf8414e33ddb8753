import { openDatabase } from '@holdfast/db'
import { expect, test } from 'vitest'
import { TestLog } from '../log/log-fixture.ts'
import { commandTypes } from '../state/commands.ts'
import { ErasureFacility, kaja } from '../state/erasure-fixture.ts'
import { idOf, owner } from '../state/machine-fixture.ts'
import type { SearchQuestion } from './protocol.ts'
import { SearchIndex } from './search-index.ts'

function indexOf(db: ErasureFacility['db'], file: string) {
  const index = new SearchIndex(db, openDatabase(`${file}.search`, { role: 'writer' }))
  index.open()
  const channels = [{ no: 1, id: 'c_1', from: 1 }]
  const findNow = (question: Partial<SearchQuestion>) => {
    const { hits, more } = index.search({ text: '', channels, offset: 0, limit: 2, ...question })
    return [...hits.map(({ entry }) => JSON.parse(entry).body), ...(more ? ['…'] : [])]
  }
  const find = (question: Partial<SearchQuestion>) => {
    while (index.step());
    return findNow(question)
  }
  const snippets = (text: string) => {
    while (index.step());
    return index.search({ text, channels, offset: 0, limit: 2 }).hits.map(({ snippet }) => snippet)
  }
  return { find, findNow, snippets, [Symbol.dispose]: () => index.close() }
}

function withKaja() {
  const facility = new ErasureFacility()
  facility.addByRole([kaja])
  return { facility, senderNos: [facility.machine.directory.people.get(kaja.id)?.no ?? 0] }
}

test('a rare sender or file is found behind any number of other matches', () => {
  const { facility, senderNos } = withKaja()
  using _ = facility
  using index = indexOf(facility.db, facility.file)
  facility.upload(1, 'plan.pdf', kaja)
  facility.send(kaja, 'pump plan', [1])
  facility.send(kaja, '👍')
  for (let n = 0; n < 100; n++) facility.send(owner, `pump ${n}`)
  expect(index.find({ text: 'pump', senderNos })).toEqual(['pump plan'])
  expect(index.find({ senderNos })).toEqual(['👍', 'pump plan'])
  expect(index.find({ hasFile: true })).toEqual(['pump plan'])
  expect(index.find({ senderNos, text: '!!' })).toEqual([])
  expect(index.find({ senderNos: [] })).toEqual([])
  expect(index.find({ text: '§f' })).toEqual([])
})

test('a message keeps its sender and loses has:file when somebody else deletes its file', () => {
  const { facility, senderNos } = withKaja()
  using _ = facility
  using index = indexOf(facility.db, facility.file)
  facility.upload(1, 'plan.pdf', kaja)
  facility.send(kaja, 'pump', [1])
  expect(index.find({ hasFile: true })).toEqual(['pump'])
  facility.must('file.remove', { id: idOf('f', 1), entry: 'r' })
  expect(index.findNow({ hasFile: true })).toEqual([])
  expect(index.find({ hasFile: true })).toEqual([])
  expect(index.find({ senderNos })).toEqual(['pump'])
})

test('deleted messages that are still indexed do not shorten a page', () => {
  using facility = new ErasureFacility()
  using index = indexOf(facility.db, facility.file)
  const seqs = [0, 1, 2, 3, 4].map((n) => facility.send(owner, `pump ${n}`))
  expect(index.find({ text: 'pump' })).toEqual(['pump 4', 'pump 3', '…'])
  for (const seq of seqs.slice(3)) facility.apply([[commandTypes.delete, 1, 1, `d${seq}`, seq]])
  for (const text of ['pump', '']) expect(index.findNow({ text })).toEqual(['pump 2', 'pump 1', '…'])
})

test('a time range includes its start, excludes its end and never reaches unreadable history', async () => {
  await using log = await TestLog.start({ isSetUp: true })
  await log.populate(null)
  using index = indexOf(log.db, log.databaseFile)
  for (let n = 1; n <= 5; n++) {
    log.clock.advance(1000)
    await log.send(1, 1, `pump ${n}`)
  }
  const times = log.db.prepare<[], number>('SELECT at FROM message ORDER BY key').pluck().all()
  const [, since = 0, , until = 0] = times
  for (const text of ['pump', '']) {
    expect(index.find({ text, since, until })).toEqual(['pump 3', 'pump 2'])
    expect(index.find({ text, since, until, channels: [{ no: 1, id: 'c_1', from: 3 }] })).toEqual(['pump 3'])
    expect(index.find({ text, since: until + 5000 })).toEqual([])
  }
})

test('the beginning of a word is found however many words have it', () => {
  using facility = new ErasureFacility()
  using index = indexOf(facility.db, facility.file)
  facility.send(owner, 'tag999')
  expect(index.find({ text: 'tag' })).toEqual(['tag999'])
  facility.send(owner, Array.from({ length: 150 }, (_, n) => `tag${n}`).join(' '))
  expect(index.find({ text: 'tag', offset: 1 })).toEqual(['tag999'])
})

test('matches in other channels are skipped, and end no search early', async () => {
  await using log = await TestLog.start({ isSetUp: true })
  using index = indexOf(log.db, log.databaseFile)
  for (const no of [1, 2, 3, 4, 5]) {
    await log.populate(null, { id: `c_${no}`, name: `deck-${no}` })
    await log.send(no, 1, `${no === 2 || no === 5 ? 'valve' : 'pump'} ${no}`)
  }
  const channels = [1, 5, 2, 4].map((no) => ({ no, id: `c_${no}`, from: 1 }))
  expect(index.find({ text: 'pump', channels })).toEqual(['pump 4', 'pump 1'])
  expect(index.find({ channels, limit: 9 })).toEqual(['valve 5', 'pump 4', 'valve 2', 'pump 1'])
})

test('regression: the snippet of a Markdown message has no markers', () => {
  using facility = new ErasureFacility()
  using index = indexOf(facility.db, facility.file)
  const body = '> **pump** 2*3*4'
  const fields = { target: null, body, priority: 0, data: { format: 'markdown' } }
  facility.apply([[commandTypes.operation, 1, 1, 'formatted', 'send', fields]])
  facility.send(owner, body)
  expect(index.snippets('pump')).toEqual(['> **\u2068pump\u2069** 2*3*4', '> \u2068pump\u2069 2*3*4'])
})
