import { messagesSearch } from '@holdfast/api/contract/messages'
import { openDatabase } from '@holdfast/db'
import { expect, test } from 'vitest'
import { TestLog } from '../log/log-fixture.ts'
import { OutdatedIndexError, SearchIndex } from './search-index.ts'

const channels = [{ no: 1, id: 'c_1', from: 1 }]

const databaseBeside = (log: TestLog) => openDatabase(`${log.databaseFile}.search`, { role: 'writer' })

async function indexOf(texts: readonly string[]) {
  const log = await TestLog.start({ isSetUp: true })
  await log.populate(null)
  for (const text of texts) await log.send(1, 1, text)
  const index = new SearchIndex(log.db, databaseBeside(log))
  index.open()
  while (index.step());
  const find = (text: string) =>
    index.search({ text, channels, offset: 0, limit: 10 }).hits.map(({ snippet }) => snippet)
  return { log, index, find }
}

const texts = {
  chinese: '二号发电机今天停机检修',
  japanese: 'ポンプ室の換気扇が止まっています',
  korean: '비상발전기가 다시 작동합니다',
  thai: 'เครื่องกำเนิดไฟฟ้าหยุดทำงาน',
  hindi: 'पानी का पंप बंद है',
  german: 'Die Kühlwasserpumpe läuft wieder',
  norwegian: 'Nødstrømsaggregatet ble testet',
  // With the accent as a letter of its own, as macOS writes names of files.
  decomposed: 'Re\u0301union a\u0300 midi',
}

test.for([
  ['发电机', texts.chinese, '二号\u2068发电机\u2069今天停机检修'],
  ['修', texts.chinese, '二号发电机今天停机检\u2068修\u2069'],
  ['换气扇', null, null],
  ['換気扇', texts.japanese, 'ポンプ室の\u2068換気扇\u2069が止まっています'],
  ['ﾎﾟﾝﾌﾟ', texts.japanese, '\u2068ポンプ\u2069室の換気扇が止まっています'],
  ['발전기', texts.korean, '비상\u2068발전기\u2069가 다시 작동합니다'],
  ['ไฟฟ้า', texts.thai, 'เครื่องกำเนิด\u2068ไฟฟ้า\u2069หยุดทำงาน'],
  ['पंप', texts.hindi, 'पानी का \u2068पंप\u2069 बंद है'],
  ['पाना', null, null],
  ['pumpe', texts.german, 'Die \u2068Kühlwasserpumpe\u2069 läuft wieder'],
  ['WASSER lauft', texts.german, 'Die \u2068Kühlwasserpumpe\u2069 \u2068läuft\u2069 wieder'],
  ['strøm', texts.norwegian, '\u2068Nødstrømsaggregatet\u2069 ble testet'],
  ['r\u00e9union', texts.decomposed, '\u2068Re\u0301union\u2069 a\u0300 midi'],
  ['reunion', texts.decomposed, '\u2068Re\u0301union\u2069 a\u0300 midi'],
  ['"pumpe" OR *', null, null],
] as const)('%s finds %s', async ([wanted, , snippet]) => {
  const { log, find } = await indexOf(Object.values(texts))
  await using _ = log
  expect(find(wanted)).toEqual(snippet === null ? [] : [snippet])
})

test('each spelling finds the other, in words, phrases and exclusions', async () => {
  const pairs = [
    ['Kühlwasser läuft', 'Kuehlwasser laeuft'],
    ['غرفة ٣٠٥', 'غرفه 305'],
    ['ห้อง ๔๑๒', 'ห้อง ۴۱۲'],
    ['کلید', 'كليد'],
    ['تنبيـــه', 'تنبيه'],
    ['Not\u00adstrom', 'Notstrom'],
  ]
  const { log, index, find } = await indexOf([...pairs.flat(), 'ΣΥΣΤΗΜΑ', 'full ـــ'])
  await using _ = log
  const texts = (query: string) => find(query).map((snippet) => snippet.replace(/[\u2068\u2069]/g, ''))
  for (const pair of pairs)
    for (const query of pair.flatMap((text) => [text, `"${text}"`]))
      expect(texts(query).toSorted(), query).toEqual(pair.toSorted())
  expect(find('kuehl')).toEqual(['\u2068Kuehlwasser\u2069 laeuft', '\u2068Kühlwasser\u2069 läuft'])
  expect(texts('ΣΥΣ')).toEqual(['ΣΥΣΤΗΜΑ'])
  for (const query of ['fuel', '"lauft kuehlwasser"', 'ـ']) expect(find(query), query).toEqual([])
  const question = { text: 'wasser', excluded: ['läuft'], channels, offset: 0, limit: 10 }
  expect(index.search(question).hits).toEqual([])
})

test('a long text is shown around what was found', async () => {
  const { log, find } = await indexOf([`${'before '.repeat(100)}needle${' after'.repeat(100)}`])
  await using _ = log
  const [snippet = ''] = find('needle')
  expect(snippet).toMatch(/^…before .*before \u2068needle\u2069 after.* after…$/)
  expect(snippet.length).toBeLessThan(250)
})

test('new entries of many channels are indexed in one transaction, up to a chunk, and none is left out', async () => {
  await using log = await TestLog.start({ isSetUp: true })
  const all = [1, 2, 3].map((no) => ({ no, id: `c_${String(no).padStart(20, '0')}`, from: 1 }))
  for (const { no, id } of all) {
    await log.populate(null, { id, name: `deck-${no}` })
    await Promise.all(Array.from({ length: 200 }, (_, i) => log.send(no, 1, `valve v${no}x${i}y`)))
  }
  const index = new SearchIndex(log.db, databaseBeside(log))
  index.open()
  const lags = [index.lag()]
  while (index.step()) lags.push(index.lag())
  expect(lags).toEqual([600, 100, 0])
  expect(index.search({ text: 'valve', channels: all, offset: 0, limit: 700 }).hits).toHaveLength(600)
})

test('an index of another version is not used', async () => {
  await using log = await TestLog.start({ isSetUp: true })
  const database = databaseBeside(log)
  database.exec("CREATE VIRTUAL TABLE entry USING fts5(body, content='', contentless_delete=1)")
  expect(() => new SearchIndex(log.db, database).open()).toThrow(OutdatedIndexError)
})

test('pages of hits from several channels follow each other, up to the offset 10,000', async () => {
  await using log = await TestLog.start({ isSetUp: true })
  const all = [1, 2, 3].map((no) => ({ no, id: `c_${no}`, from: 1 }))
  for (const { id } of all) await log.populate(null, { id, name: id })
  for (let n = 0; n < 12; n++) {
    log.clock.advance(1000)
    await log.send((n % 3) + 1, 1, `pump ${n}`)
  }
  const index = new SearchIndex(log.db, databaseBeside(log))
  index.open()
  while (index.step());
  const page = (offset: number) => {
    const { hits, more } = index.search({
      ...messagesSearch.parse({ text: 'pump', offset, limit: 2 }),
      channels: all,
    })
    return [...hits.map(({ entry }) => JSON.parse(entry).body), more]
  }
  expect([0, 2, 10, 10_000].map(page)).toEqual([
    ['pump 11', 'pump 10', true],
    ['pump 9', 'pump 8', true],
    ['pump 1', 'pump 0', false],
    [false],
  ])
})
