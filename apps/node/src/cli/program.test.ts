import type { Command } from 'commander'
import { expect, test } from 'vitest'
import { buildProgram } from './program.ts'

const find = (parent: Command | undefined, name: string) =>
  parent?.commands.find((command) => command.name() === name)

test.each([
  { args: ['edge', 'line', 'pier', '--speed', '64'], path: ['edge', 'link'], options: { speed: 64 } },
  { args: ['set-aside', '--post'], path: ['undelivered'], options: { post: true } },
])('the alias in $args runs the command $path', async ({ args, path, options }) => {
  const program = await buildProgram(args)
  const calls: unknown[] = []
  // Replaces the real action, which would connect to a node.
  const command = path.reduce<Command | undefined>(find, program)
  command?.action(() => void calls.push(command?.opts()))
  await program.parseAsync(args, { from: 'user' })
  expect(calls).toMatchObject([options])
  for (const each of [command, command?.parent])
    expect(each?.helpInformation()).not.toContain(`|${command?.alias()}`)
})
