import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { passwordSheet, readPeopleFile } from './people-file.ts'

const quoted = (field: string) => `"${field.replaceAll('"', '""')}"`

test('what a spreadsheet wrote comes in, whatever stands in the fields', async () => {
  // Fields are trimmed on the way in, and a password has no line end a person could type.
  const field = fc
    .string({ unit: 'grapheme', minLength: 1, maxLength: 30 })
    .filter((s) => s.trim() === s && !/[\p{C}\p{Zl}\p{Zp}\ufffd]/u.test(s))
  await fc.assert(
    fc.property(
      fc.array(fc.record({ displayName: field, password: field }), { minLength: 1, maxLength: 20 }),
      (list) => {
        const lines = list.map((each, i) =>
          [`person${i}`, each.displayName, 'member', each.password].map(quoted).join(','),
        )
        const { people, refused } = readPeopleFile(
          `\uFEFFName,DisplayName,Role,Password\r\n${lines.join('\r\n')}\r\n`,
        )
        expect(refused).toEqual([])
        expect(people.map(({ person }) => [person.displayName, person.password])).toEqual(
          list.map((each) => [each.displayName, each.password]),
        )
      },
    ),
  )
})

test('regression: a semicolon in a field is part of it where commas separate', () => {
  const { people } = readPeopleFile('name,password\nanna,pass;word;long\n')
  expect(people[0]?.person).toMatchObject({ name: 'anna', password: 'pass;word;long' })
})

test('semicolons separate where the first line says so', () => {
  const { people } = readPeopleFile('name;displayName\nanna;"Berg, Anna"\n')
  expect(people[0]?.person).toMatchObject({ name: 'anna', displayName: 'Berg, Anna' })
})

test('a missing password is made and told; a bad line is refused with its number, the others go on', () => {
  const { people, refused } = readPeopleFile('name,role\nanna,\n\n-bad-,member\nben,king\ncara,helpdesk\n')
  expect(people.map(({ line, person }) => [line, person.name, person.role])).toEqual([
    [2, 'anna', 'member'],
    [6, 'cara', 'helpdesk'],
  ])
  expect(people[0]).toMatchObject({ isMade: true, person: { mustChange: true } })
  expect(people[0]?.person.password).toMatch(/^[a-zA-Z0-9-]{12,}$/)
  expect(refused.map(({ line }) => line)).toEqual([4, 5])
})

test('a file without a name column is refused, and columns without a meaning are named', () => {
  expect(readPeopleFile('who\nanna\n').refused).toMatchObject([
    { line: 1, why: expect.stringContaining('name,displayName') },
  ])
  expect(readPeopleFile('Name,Phone,Display Name\nanna,12,Anna Berg\n')).toMatchObject({
    ignored: ['Phone'],
    people: [{ person: { name: 'anna', displayName: 'Anna Berg' } }],
  })
})

test.each([
  ['\r', ','],
  ['\r\n', '\t'],
  ['\n', ';'],
])('regression: line ends %j and separators %j are taken, also said by the first line', (end, separator) => {
  const lines = [
    ['name', 'displayName'],
    ['anna', 'Anna'],
    ['', ''],
    ['-bad', 'x'],
    ['ben', 'Ben'],
  ]
  const text = lines.map((fields) => fields.join(separator)).join(end)
  for (const [output, skipped] of [
    ['', 0],
    [`sep=${separator}\r\n`, 1],
  ] as const) {
    const { people, refused } = readPeopleFile(output + text)
    expect(people.map(({ line, person }) => [line, person.displayName])).toEqual([
      [2 + skipped, 'Anna'],
      [5 + skipped, 'Ben'],
    ])
    expect(refused.map(({ line }) => line)).toEqual([4 + skipped])
  }
})

test('regression: the sheet of passwords is a list itself, with the same people, names and passwords', () => {
  const { people } = readPeopleFile(
    'name,displayName,role,password\nanna,=1+1,helpdesk,-starts "so"\nben,"Osei, Ben",,\ncara,＝1+1,,\ndora,\'+49,,\n',
  )
  const again = readPeopleFile(passwordSheet(people))
  expect(people[3]?.person.displayName).toBe("'+49")
  expect(again.refused).toEqual([])
  expect(again.people.map(({ person }) => person)).toEqual([
    people[0]?.person,
    { ...people[1]?.person, displayName: 'Osei, Ben' },
    people[2]?.person,
    people[3]?.person,
  ])
  for (const guarded of ["'=1+1", "'＝1+1"]) expect(passwordSheet(people)).toContain(guarded)
})

test('no text makes it throw', async () => {
  await fc.assert(
    fc.property(fc.string({ unit: fc.constantFrom('"', ',', ';', '\n', '\r', 'a', 'name', ' ') }), (text) => {
      readPeopleFile(text)
      readPeopleFile(`name,role\n${text}`)
    }),
  )
})
