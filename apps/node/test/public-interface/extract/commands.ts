/** Commands with their aliases, arguments, flags and `--json` output, from the commander tree. */
import { createRequire } from 'node:module'
import { fileURLToPath } from 'node:url'
import { getCallSites } from 'node:util'
import type { Argument, Command, Option } from 'commander'
import { type Entry, type Item, item, literal, optional } from '../item.ts'
import { JsonOutput, type Position } from './json-output.ts'
import type { Sources } from './sources.ts'
import type { Types } from './types.ts'

export async function commands(sources: Sources, types: Types): Promise<Item> {
  const actions = traceActions(sources)
  const build = await sources.value<() => Promise<Command>>('node', 'buildWholeProgram')
  const output = new JsonOutput(sources, types)

  function describe(command: Command): Item {
    const action = actions.get(command)
    const flags = command.options.flatMap((option) => {
      const printed = option.long === '--json' && action ? output.of(action) : undefined
      const traits = option.required || option.optional ? valueTraits(option) : []
      if (!option.required) traits.push('no-value')
      const flag = optional(item(traits, printed && [['output', printed]]), !option.mandatory)
      return [option.short, option.long].flatMap((name): Entry[] => (name ? [[name, flag]] : []))
    })
    const positional = command.registeredArguments.map(
      (argument, index): Entry => [
        `(${index + 1})`,
        optional(item(valueTraits(argument)), !argument.required),
      ],
    )
    // Each alias is described in full, so a command may be renamed if its name stays as an alias.
    const subcommands = command.commands.flatMap((child) =>
      [child.name(), ...child.aliases()].map((name): Entry => [name, describe(child)]),
    )
    return item(action ? ['no-subcommand'] : [], [...positional, ...flags, ...subcommands])
  }
  return describe(await build())
}

/** Notes where each command calls `.action()`. Node's type stripping keeps source positions. */
function traceActions(sources: Sources): Map<Command, Position> {
  const positions = new Map<Command, Position>()
  const require = createRequire(sources.fileOf('node', 'buildWholeProgram'))
  const { prototype } = (require('commander') as { Command: typeof Command }).Command
  const { action } = prototype
  prototype.action = function (handler) {
    const { scriptName, lineNumber, columnNumber } = getCallSites(2)[1]!
    positions.set(this, { file: fileURLToPath(scriptName), line: lineNumber, column: columnNumber })
    return action.call(this, handler)
  }
  return positions
}

/**
 * The values that a flag or argument takes. A parser is an opaque function, but its error message names
 * its choices or limits: each word of the message is tried, so the wording does not matter.
 */
function valueTraits({ argChoices, parseArg, variadic }: Option | Argument): string[] {
  const several = variadic ? ['several'] : []
  if (argChoices) return [...argChoices.map(literal), ...several]
  const refusal = (text: string): string | null => {
    try {
      parseArg?.(text, undefined)
      return null
    } catch (error) {
      return (error as Error).message
    }
  }
  const accepts = (text: string | number) => refusal(String(text)) === null
  const words = (refusal('unlisted') ?? refusal('') ?? '').match(/[\w-]+/g) ?? []
  const numbers = words.filter((word) => /^\d+$/.test(word)).map(Number)
  const range = (suffix: string, isValid: (value: number) => boolean) => [
    ...numbers.filter((n) => isValid(n) && (n === 0 || !isValid(n - 1))).map((n) => `min${suffix}=${n}`),
    ...numbers.filter((n) => isValid(n) && !isValid(n + 1)).map((n) => `max${suffix}=${n}`),
  ]
  if (accepts('unlisted'))
    return ['string', ...several, ...range('Length', (n) => n < 100_000 && accepts('x'.repeat(n)))]
  const bounds = range('', accepts)
  if (bounds.length > 0) return ['integer', ...several, ...bounds]
  const choices = words.filter((word) => /^[a-z]/i.test(word) && accepts(word))
  const maxDays = words
    .filter((word) => /^\d+d$/.test(word) && accepts(word) && !accepts(`${Number.parseInt(word, 10) + 1}d`))
    .map((word) => `maxDays=${Number.parseInt(word, 10)}`)
  return [...(choices.length > 0 ? choices.map(literal) : ['string', ...maxDays]), ...several]
}
