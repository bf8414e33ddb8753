/** Every `holdfast` command in the manual is checked against the program's own definitions. */
import type { Command } from 'commander'
import { expect, test } from 'vitest'
import { buildWholeProgram } from '../src/cli/program.ts'
import { textFiles } from './source-files.ts'

const program = await buildWholeProgram()
const generated = 'docs/reference/command-line.md'
const pages = textFiles().filter(({ path }) => /^(README|docs\/.*)\.md$/.test(path) && path !== generated)
const shellBlock = /^ *```sh\n([\s\S]*?)^ *```/gm

const shellLines = pages.flatMap(({ path, text }) =>
  [...text.matchAll(shellBlock)]
    .flatMap(([, block = '']) => block.replaceAll('\\\n', ' ').split('\n'))
    .map((line) => ({ path, line })),
)
const inlineCode = pages.flatMap(({ path, text }) =>
  [...text.replace(/```[\s\S]*?```/g, '').matchAll(/`([^`]+)`/g)].map(([, line = '']) => ({ path, line })),
)

/** The arguments of the line's `holdfast` command, up to a pipe, redirection or comment. */
function argumentsOf(line: string): string[] | undefined {
  const unquoted = line.replace(/"[^"]*"|'[^']*'/g, 'TEXT')
  const rest = /(?:^\s*|[|&(;] *|sudo (?:-u \S+ )?|-- )(?:bin\/)?holdfast ([^|<>#;&)]*)/.exec(unquoted)?.[1]
  return rest?.trim().split(/\s+/)
}

/** The reason why the program would reject the arguments. Inline code may leave out required ones. */
function faultOf(words: string[], isComplete: boolean): string | undefined {
  let command: Command = program
  const rest = [...words]
  while (command.commands.length > 0 && /^[a-z]/.test(rest[0] ?? '')) {
    const child = command.commands.find((each) => [each.name(), ...each.aliases()].includes(rest[0] ?? ''))
    if (child === undefined && command.registeredArguments.length > 0) break
    if (child === undefined) return `no subcommand ${rest[0]}`
    command = child
    rest.shift()
  }
  const chain: Command[] = []
  for (let each: Command | null = command; each !== null; each = each.parent) chain.push(each)
  const options = chain.flatMap((each) => each.options)
  const flags = rest.filter((word) => /^--?[a-z]/i.test(word)).map((word) => word.split('=')[0])
  const known = ['--help', ...options.flatMap(({ long, short }) => [long, short])]
  const unknown = flags.find((flag) => !known.includes(flag))
  if (unknown !== undefined) return `no option ${unknown}`
  const missing = options.find((option) => option.mandatory && !flags.includes(option.long))
  return isComplete && missing && !flags.includes('--help') ? `${missing.long} is required` : undefined
}

function check(lines: { path: string; line: string }[], isComplete: boolean): string[] {
  const commands = lines.flatMap(({ path, line }) => {
    const words = argumentsOf(line)
    return words ? [{ path, line, fault: faultOf(words, isComplete) }] : []
  })
  expect(commands.length).toBeGreaterThan(50)
  return commands.filter(({ fault }) => fault).map(({ path, line, fault }) => `${path}: ${line}: ${fault}`)
}

test('the check finds unknown subcommands and options', () => {
  expect(faultOf(['edge', 'wire'], true)).toBe('no subcommand wire')
  expect(faultOf(['send', 'traffic', 'TEXT', '--loud'], true)).toBe('no option --loud')
})

test('shell examples use existing subcommands and options, and all required options', () => {
  expect(check(shellLines, true)).toEqual([])
})

test('commands in running text use existing subcommands and options', () => {
  expect(check(inlineCode, false)).toEqual([])
})

test('no shell example names a version of Holdfast', () => {
  expect(shellLines.filter(({ line }) => /(?<![\d.])0\.\d+\.\d+(?!\.?\d)/.test(line))).toEqual([])
})
