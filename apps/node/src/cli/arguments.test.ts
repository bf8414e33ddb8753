import { expect, test } from 'vitest'
import { characters, names } from './arguments.ts'
import { edgeCommand } from './edge/edge.ts'
import { tokenCommand } from './equipment/token.ts'
import { lastMoment, moment } from './time-arguments.ts'
import { updateCommand } from './update/update.ts'

test('text is taken within its bounds, and refused with them', () => {
  const text = characters(1, 3)
  expect(text('abc')).toBe('abc')
  for (const wrong of ['', 'abcd']) expect(() => text(wrong)).toThrow('Enter 1 to 3 characters.')
})

test('regression: a range that ends with a date has that day in it', () => {
  expect(lastMoment('2026-12-17') - moment('2026-12-17')).toBe(24 * 3_600_000 - 1)
  expect(lastMoment('2026-12-17T14:00')).toBe(moment('2026-12-17T14:00'))
})

test('regression: a name too long for the journal of updates is a wrong command line', async () => {
  const command = updateCommand()
  const told: string[] = []
  for (const each of [command, ...command.commands])
    each.exitOverride().configureOutput({ writeErr: (text) => told.push(text) })
  await expect(
    command.parseAsync(['install', 'x.raucb', '--by', 'x'.repeat(201)], { from: 'user' }),
  ).rejects.toMatchObject({ code: 'commander.invalidArgument' })
  expect(told.join('')).toContain('Enter 1 to 200 characters.')
})

test('a list is written with commas, or by naming the flag again', () => {
  expect(names(' @ann, ben,', ['eve'])).toEqual(['eve', 'ann', 'ben'])
})

test.each([
  [tokenCommand(), ['create', 'plc', '--channels', 'alarms', '--can', 'post', '--from', '']],
  [edgeCommand(), ['invite', 'pier', '--channels', '']],
  [edgeCommand(), ['invite', 'pier', '--groups', ' ,']],
])(
  'regression: an empty list, as of a variable that is not set, does not stand for everything',
  async (command, args) => {
    for (const each of [command, ...command.commands])
      each.exitOverride().configureOutput({ writeErr: () => {} })
    await expect(command.parseAsync(args, { from: 'user' })).rejects.toMatchObject({
      code: 'commander.invalidArgument',
    })
  },
)
