import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { dutyPlan } from '../../contract/duty.ts'
import { readPlanTable, writePlanTable } from './table.ts'
import { planFromTemplate, templateNames } from './templates.ts'

const today = '2027-01-06'
const read = (text, startsOn?) => readPlanTable(text, { today, startsOn })
const expected = {
  startsOn: '2027-01-04',
  rows: [
    { name: 'Day', from: '06:00', to: '18:00', cells: ['anna, Bo', ''] },
    { name: 'Night', from: '18:00', to: '06:00', cells: ['Crew A', 'cem'] },
  ],
}

test.each([
  '\uFEFFShift,From,To,2027-01-04,2027-01-05\r\nDay,06:00,18:00,"anna, Bo",\r\nNight,18:00,06:00,Crew A,cem\r\n',
  'sep=;\nDienstplan 2027;;;;\n\nSchicht;Von;Bis;04.01.2027;05.01.2027\nDay;6:00:00;18:00:00;anna, Bo\nNight;18.00;6.00;Crew A;cem\n;;;;',
  '\t\t1/4/27\t1/5/27\n\t\tMon\tTue\nDay\t6 AM – 6 PM\tanna, Bo\t\nNight\t1800-0600\tCrew A\tcem',
  'Shift;Mo 4.1.;Di 5.1.\nDay (06:00-18:00);anna, Bo;\nNight 18-6;Crew A;cem',
  'Date\tDay 06:00-18:00\tNight 18:00-06:00\n4-Jan-27\tanna, Bo\tCrew A\n5-Jan-27\t\tcem\n',
  ',2027-01-04,,2027-01-05\nDay 6-18,"anna, Bo",,\nNight 18-6,Crew A,,cem',
  ',,,46391,46392\nDay, 06:00, 18:00,"anna, Bo"\nNight, 18:00, 06:00, "Crew A", cem',
])('reads %j', (text) => expect(read(text)).toMatchObject({ plan: expected, lacksStart: false }))

test('Monday to Friday is a week, and a longer cycle without dates needs its start', () => {
  expect(read(',Mon,Tue,Wed,Thu,Fri\n08:00-24:00,a,a,a,a,"b\nc"')).toMatchObject({
    plan: { startsOn: '2027-01-04', rows: [{ to: '00:00', cells: ['a', 'a', 'a', 'a', 'b + c', '', ''] }] },
    lacksStart: false,
  })
  for (const text of [',Day 1,Day 2\n8-16,a,b', '8-16,a,b', ',01/02/2027\n8-16,a'])
    expect(read(text).lacksStart).toBe(true)
  expect(read(',1,2\n8-16,a,b', '2027-03-01')).toMatchObject({
    plan: { startsOn: '2027-03-01' },
    lacksStart: false,
  })
})

test.each([
  [',1,2\n6-14,a,b\n14-25,a,b\n22-6,a,b,c', ['A3', 'D4']],
  [',2027-01-04,2027-01-06\n6-14,a,b', ['B1']],
  [',1,2\nearly,a,b\n14-22,a,b', ['A2']],
  [',1,2\n6-14,"a,b', [null]],
  ['name,mail\nanna,a@example.org', [null]],
  [`6-14${',a'.repeat(372)}`, [null]],
])('refuses %j', (text, cells) => expect(read(text).problems.map(({ cell }) => cell)).toEqual(cells))

test('a cell has the address that a spreadsheet shows', () => {
  expect(read(`Title\n\n,1,2\n6-14,a,b`).cellOf(0, 1)).toBe('C4')
  expect(read(`6-14${',a'.repeat(28)}`).cellOf(0, 27)).toBe('AC1')
  expect(read(',6-14,14-22\nMon,a,b\nTue,c,d').cellOf(1, 0)).toBe('C2')
})

test('an exported plan is read as it was', async () => {
  const time = fc.constantFrom('00:00', '06:00', '14:30', '23:59')
  const cell = fc.constantFrom('', 'anna', 'anna + bo', 'group:crew-a', 'ärztin', '王伟', 'mo', '1')
  const name = fc.constantFrom('', 'Night', 'Früh; lang', 'A, "B"', '=1+1', 'Watch 1', '8-16')
  const plans = fc.integer({ min: 1, max: 40 }).chain((days) => {
    const cells = fc.array(cell, { minLength: days, maxLength: days })
    return fc.array(fc.record({ name, from: time, to: time, cells }), { minLength: 1, maxLength: 4 })
  })
  await fc.assert(
    fc.property(plans, (rows) => {
      fc.pre(rows.some(({ cells }) => cells.some((each) => each !== '')))
      const plan = { startsOn: '2026-12-20', rows }
      expect(read(writePlanTable(plan))).toMatchObject({ plan, lacksStart: false })
    }),
    { seed: 5, numRuns: 200 },
  )
})

test('any text gives a valid plan or problems', async () => {
  const piece = fc.constantFrom(
    ',',
    ';',
    '\t',
    '\n',
    '"',
    '6-14',
    '06:00',
    'Mon',
    '1',
    '2',
    '4.1.',
    '9999',
    'a',
    ' ',
  )
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 30, size: 'max' }), (pieces) => {
      const { plan, problems } = read(pieces.join(''))
      expect(problems ? problems.length > 0 : dutyPlan.safeParse(plan).success).toBe(true)
    }),
    { seed: 5, numRuns: 500 },
  )
})

test.each(templateNames)('the template %s covers every hour, and each crew works 42 h a week', (name) => {
  const { rows } = planFromTemplate(name, ['a', 'b', 'c', 'd'], today)
  const days = rows[0].cells.length
  expect(rows.map(({ to }) => to)).toEqual([...rows.slice(1), rows[0]].map(({ from }) => from))
  for (const { cells } of rows)
    for (const crew of 'abcd') expect(cells.filter((each) => each === crew)).toHaveLength(days / 4)
  for (let day = 0; day < days; day++)
    expect(new Set(rows.map(({ cells }) => cells[day])).size).toBe(rows.length)
})
