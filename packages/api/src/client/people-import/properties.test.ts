import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { needsProof } from '../../contract/results.ts'
import { readPeopleFile } from '../people-file.ts'
import { openPeopleSource } from './source.ts'
import { UnreadableFileError } from './table.ts'
import { workbook } from './workbook-fixture.ts'

const seed = 20261226 + (fc.readConfigureGlobal().seed ?? 1)
const textOf = (units: readonly string[], maxLength: number) =>
  fc.string({ unit: fc.constantFrom(...units), minLength: 1, maxLength, size: 'max' })

const encoders = [
  (text: string) => Buffer.from(text),
  (text: string) => Buffer.from(`\uFEFF${text}`),
  (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le'),
  (text: string) => Buffer.from(`\uFEFF${text}`, 'utf16le').swap16(),
  (text: string) => Buffer.from(text, 'utf16le'),
  (text: string) => Buffer.from(text, 'latin1'),
]

test('a list reads back exactly with any separator, line ends, quoting, column order and encoding', async () => {
  const value = textOf([...'abZéüøß1 ,;|"\'=#'], 20).filter((text) => text.trim() === text)
  const person = fc.record({
    displayName: value,
    password: value,
    note: fc.oneof(value, fc.constantFrom('', 'two words\nmore words')),
    end: fc.constantFrom('\n', '\r\n', '\r'),
    isQuoted: fc.boolean(),
  })
  const list = fc.record({
    people: fc.array(person, { minLength: 1, maxLength: 8 }),
    separator: fc.constantFrom(',', ';', '\t', '|'),
    order: fc.shuffledSubarray([0, 1, 2, 3], { minLength: 4 }),
    titles: fc.constantFrom(
      ['name', 'displayName', 'password', 'note'],
      ['Benutzername', 'Anzeigename', 'Kennwort', 'Notiz'],
      ['Username', 'Full name', 'Password', 'Remarks'],
    ),
    top: fc.constantFrom('', '\r\n', 'Staff list, December\n\n', '#TYPE ADUser\r\n', 'sep'),
    encode: fc.constantFrom(...encoders),
  })
  await fc.assert(
    fc.property(list, async ({ people, separator, order, titles, top, encode }) => {
      const row = (cells: readonly string[], isQuoted: boolean) =>
        order
          .map((at) => cells[at]!)
          .map((cell) =>
            isQuoted || cell.includes(separator) || /["\n]/.test(cell)
              ? `"${cell.replaceAll('"', '""')}"`
              : cell,
          )
          .join(separator)
      const rows = people.map(
        (p, i) => `${p.end}${row([`pö${i}`, p.displayName, p.password, p.note], p.isQuoted)}`,
      )
      const text = `${top === 'sep' ? `sep=${separator}\r\n` : top}${row(titles, false)}${rows.join('')}`
      const file = readPeopleFile(await openPeopleSource(encode(text)))
      expect(file.refused).toEqual([])
      expect(file.people.map(({ person: p }) => [p.name, p.displayName, p.password])).toEqual(
        people.map((p, i) => [`pö${i}`, p.displayName, p.password]),
      )
    }),
    { seed, numRuns: 250 },
  )
})

test('no text crashes the reader, loses a row silently, or grants a staff role without re-authentication', async () => {
  const words = ['a', 'b', 'Name', 'Vorname', 'role', 'owner', 'sep=', '#TYPE ', "X'6f776e6572'", 'Total']
  const headers = fc.constantFrom('', 'name,role\n', 'role|Login\n', 'Name;Vorname;Rolle;Status\n')
  await fc.assert(
    fc.property(headers, textOf([...words, ...'",,;|\t\n\n\r \uFEFF'], 25), (header, body) => {
      const csv = header + body
      const { people, refused, skipped, isRejected, firstRows } = readPeopleFile(csv)
      if (isRejected) expect([people.length, refused.length > 0]).toEqual([0, true])
      else expect(people.length + refused.length + skipped.length).toBe(firstRows.length - 1)
      if (people.some(({ person }) => person.role !== 'member'))
        expect(needsProof('people.importCsv', { csv })).toBe(true)
    }),
    { seed, numRuns: 600 },
  )
})

test('any bytes, and any damage to a workbook, give a result or a refusal', async () => {
  const intact = workbook({ Staff: [['name'], ['anna']] })
  const damaged = fc
    .array(fc.tuple(fc.nat(intact.length - 1), fc.nat(255)), { maxLength: 4 })
    .map((changes) => {
      const bytes = intact.slice()
      for (const [at, byte] of changes) bytes[at] = byte
      return bytes
    })
  await fc.assert(
    fc.property(fc.oneof(fc.uint8Array(), damaged), (bytes) =>
      openPeopleSource(bytes).then(
        (source) => void readPeopleFile(source),
        (error) => void expect(error).toBeInstanceOf(UnreadableFileError),
      ),
    ),
    { seed, numRuns: 100 },
  )
})

test.each(['"', '" ', ' ', ',', '"a"b', 'a\t', '\r'])('a long run of %j does not hang the reader', (unit) => {
  for (const header of ['', 'name,note\n', 'name,note\nanna,'])
    expect(readPeopleFile(`${header}${unit.repeat(20_000)}x`).people.length).toBeLessThan(3)
})
