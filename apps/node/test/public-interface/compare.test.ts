import { describe, expect, it } from 'vitest'
import * as z from 'zod'
import { findBreaks } from './compare.ts'
import { describePython } from './extract/python.ts'
import { describeSchema } from './extract/schemas.ts'
import { format, item, parse } from './item.ts'

/** Lines are separated by `; ` here. */
const tree = (lines: string) => parse(lines.replaceAll('; ', '\n'))
const breaks = (before: string, now: string) => findBreaks(tree(before), tree(now))

describe('inputs', () => {
  const asInput = (schema: z.ZodType) => item([], [['input', describeSchema(z.object({ x: schema }))]])
  const tagged = <T extends string>(t: T, max: number) => z.object({ t: z.literal(t), n: z.int().max(max) })

  it.each<[narrow: z.ZodType, wide: z.ZodType, sentence: string]>([
    [z.string(), z.string().optional(), 'became required'],
    [z.string(), z.string().default('a'), 'became required'],
    [z.string(), z.string().nullable(), 'no longer accepts null'],
    [z.enum(['a']), z.enum(['a', 'b c']), 'no longer accepts "b%20c"'],
    [z.enum(['a']), z.string(), 'no longer accepts string'],
    [z.int(), z.number(), 'no longer accepts number'],
    [z.literal(true), z.boolean(), 'no longer accepts boolean'],
    [z.string(), z.union([z.string(), z.array(z.string()).max(3)]), 'no longer accepts array'],
    [z.int().max(5), z.int().max(10), 'was lowered from max=10 to max=5'],
    [z.int().min(1), z.int().min(0), 'was raised from min=0 to min=1'],
    [z.int().max(5), z.int(), 'has the new constraint max=5'],
    [z.string().max(9), z.string().max(10), 'was lowered from maxLength=10 to maxLength=9'],
    [z.string().min(2), z.string().min(1), 'was raised from minLength=1 to minLength=2'],
    [z.string().regex(/a/), z.string(), 'has the new constraint pattern=a'],
    [z.array(z.int()).max(1), z.array(z.int()).max(2), 'was lowered from maxItems=2 to maxItems=1'],
    [z.array(z.int().max(1)), z.array(z.int().max(2)), '[] was lowered from max=2 to max=1'],
    [z.strictObject({}), z.object({}), 'now refuses unknown fields'],
    [z.object({}), z.object({ y: z.int().optional() }), '.y was removed'],
    [tagged('a', 1), z.union([tagged('a', 1), tagged('b', 1)]), '<t="b"> was removed'],
    [
      z.union([tagged('a', 1), tagged('b', 1)]),
      z.union([tagged('a', 1), tagged('b', 2)]),
      '<t="b"> .n was lowered from max=2 to max=1',
    ],
  ])('%#: a narrowing is named, and its reverse passes', (narrow, wide, sentence) => {
    expect(findBreaks(asInput(wide), asInput(narrow))).toContain(`input .x ${sentence}.`)
    expect(findBreaks(asInput(narrow), asInput(wide))).toEqual([])
  })

  it('a changed pattern counts as a narrowing', () => {
    expect(breaks('x = string pattern=a', 'x = string pattern=b')).toEqual([
      'x changed from pattern=a to pattern=b.',
    ])
  })

  it.each([
    ['p input = object', 'p input .x = string'],
    ['p = query', 'p input = object'],
    ['send = no-subcommand', 'send --to = string'],
    ['send = no-subcommand', 'send (1) = string'],
  ])('%s: %s must be optional when it is new', (before, added) => {
    expect(breaks(before, `${before}; ${added}`)).toEqual([`${added.split(' = ')[0]} is new and required.`])
    expect(breaks(before, `${before}; ${added} optional`)).toEqual([])
  })
})

describe('outputs', () => {
  const between = (before: string, now: string) =>
    breaks(`output .x = ${before}`, `output .x = ${now}`).join()

  it.each([
    ['string', 'string optional', 'became optional'],
    ['string', 'string null', 'became nullable'],
    ['string', 'number', 'changed type from string to number'],
    ['string', 'string number', 'changed type from string to string|number'],
    ['string', 'any', 'changed type from string to any'],
    ['string null', 'null', 'changed type from string|null to null'],
    ['"a" "b"', '"a" "c"', 'no longer has the value "b"'],
  ])('%s to %s is a break', (before, now, sentence) => {
    expect(between(before, now)).toBe(`output .x ${sentence}.`)
  })

  it.each([
    ['string optional', 'string'],
    ['string null', 'string'],
    ['"a"', '"a" "b"'],
    ['"a"', 'string'],
    ['true', 'boolean'],
    ['any', 'object'],
  ])('%s to %s passes', (before, now) => {
    expect(between(before, now)).toBe('')
  })

  it('fields may come but not go', () => {
    const [few, more] = ['output = object; output .a = string', 'output .b = string']
    expect(breaks(few, `${few}; ${more}`)).toEqual([])
    expect(breaks(`${few}; ${more}`, few)).toEqual(['output .b was removed.'])
  })

  it('a new alternative needs a tag or the earlier fields', () => {
    const before = 'output .t = "a"; output .n = number'
    const kept = 'output <t="a"> .t = "a"; output <t="a"> .n = number'
    expect(breaks(before, `${kept}; output <t="b"> .t = "b"`)).toEqual([])
    expect(breaks(before, `${kept}; output <other> .t = "a"`)).toEqual(['output .n was removed.'])
  })

  it('arguments of a function are inputs, and those of its callback are outputs', () => {
    const nullable = (path: string) => [`${path} = string`, `${path} = string null`] as const
    expect(breaks(...nullable('sdk f output (1)'))).toEqual([])
    expect(breaks(...nullable('sdk f output ()'))).toHaveLength(1)
    expect(breaks(...nullable('sdk f output (1) (1)'))).toHaveLength(1)
  })
})

it.each([
  ['routes /a', 'routes /a; routes /b', 'routes /b was removed.'],
  ['commands a', 'commands a; commands b; commands b --c = string', 'commands b was removed.'],
  ['access p = owner', 'access p = owner member', 'access p is no longer allowed for member.'],
  ['access p = owner', 'access p = owner unattended', 'access p now needs re-authentication.'],
  ['a --b = string', 'a --b = string no-value', 'a --b now needs a value.'],
  ['limits rows = max=9', 'limits rows = max=10', 'limits rows was lowered from max=10 to max=9.'],
])('%s is narrower than %s', (narrow, wide, sentence) => {
  expect(breaks(wide, narrow)).toEqual([sentence])
  expect(breaks(narrow, wide)).toEqual([])
})

it('Python parameters keep their position, name and default', () => {
  const client = (list: string) =>
    describePython(`__all__ = ["C"]\nclass C:\n    def f(self, ${list}):\n        pass\n`)
  const after = (list: string) => findBreaks(client('a, b=(1, 2)'), client(list))
  expect(after('a, b=(), c=None, *, d=1')).toEqual([])
  expect(after('a, b')).toEqual(['C .f (2) became required.'])
  expect(after('a, c=1')).toEqual(['C .f (2) no longer accepts b.'])
  expect(after('a, b=1, *, d')).toEqual(['C .f -d is new and required.'])
})

it('lines are read in any order, and written sorted', () => {
  expect(format(tree('b = x; a .y = string; a = object; b = y'))).toBe('a = object\na .y = string\nb = y\n')
})
