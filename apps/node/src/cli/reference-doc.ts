/**
 * Makes docs/reference/command-line.md from the definitions of the commands: `npm run docs` writes it,
 * and a test fails while it is not current.
 */
import { writeFile } from 'node:fs/promises'
import { fileURLToPath } from 'node:url'
import type { Argument, Command, Option } from 'commander'
import { buildWholeProgram } from './program.ts'

export const referencePath = fileURLToPath(
  new URL('../../../../docs/reference/command-line.md', import.meta.url),
)

const introduction = `# The command line

Generated from \`apps/node/src/cli\` by \`npm run docs\`. Edit the source, not this page.

\`holdfast\` is a single program: the server (\`serve\`), the installation tools (\`init\`, \`doctor\`, \`discover\`), and the client for
messaging and administration. In a source checkout, run \`bin/holdfast\`.

- **Exit codes**: 0 success, 1 refused or failed, 2 usage error. An error is printed as one line on standard error.
- **\`--json\`**: prints one JSON value, or one per line for lists. Human-readable messages go to standard error.
- **Sessions** are stored per profile in \`$XDG_CONFIG_HOME/holdfast\` (default: \`~/.config/holdfast\`). \`PROFILE.json\` contains the addresses, CA and token;
  \`PROFILE.key\` contains the device key. Only their owner can read these files. A profile trusts only its own CA.
- **Passwords** are read from a file, from standard input (\`-\`) or at a prompt. They are never passed as arguments, which other users of the machine can read.
- **Colours** are used only on a terminal; \`NO_COLOR\` turns them off. \`HOLDFAST_DEBUG=1\` adds a stack trace to errors.
- **Durations, dates and time zones** have [the same syntax](time-values.md) in all commands.
- Specify a **channel** by name or id, or use \`@name\` for a direct conversation, and \`@ann,@bo\` for one of up to 8 people. Specify a **person** by login name or id.
`

/** The whole document. */
export async function renderReference(): Promise<string> {
  const program = await buildWholeProgram()
  const sections = program.commands.map((command) => section(command, 'holdfast', 2))
  return `${introduction}\n${sections.join('\n')}`
}

function section(command: Command, parent: string, level: number): string {
  const path = `${parent} ${command.name()}`
  const heading = `${'#'.repeat(level)} ${path}\n\n${sentence(command.description())}\n`
  if (command.commands.length > 0)
    return `${heading}\n${command.commands.map((child) => section(child, path, level + 1)).join('\n')}`
  const usage = `\`\`\`\n${path} ${command.usage()}\n\`\`\`\n`
  const options = command.options.filter((option) => !option.hidden)
  const rows = [...command.registeredArguments.map(argumentRow), ...options.map(optionRow)]
  const table =
    rows.length === 0 ? '' : `\n| Argument or option | Description |\n|---|---|\n${rows.join('\n')}\n`
  return `${heading}\n${usage}${table}${remarks(command)}`
}

function argumentRow(argument: Argument): string {
  return `| \`${argument.required ? `<${argument.name()}>` : `[${argument.name()}]`}\` | ${cell(argument.description)} |`
}

function optionRow(option: Option): string {
  const preset: unknown = option.defaultValueDescription ?? option.defaultValue
  const shown = preset === undefined || preset === true ? '' : ` Default: \`${String(preset)}\`.`
  return `| \`${option.flags}\` | ${cell(sentence(option.description))}${option.mandatory ? ' **Required.**' : ''}${shown} |`
}

/** What the help says below the flags. */
function remarks(command: Command): string {
  let text = ''
  command.configureOutput({ writeOut: (chunk) => (text += chunk) })
  command.outputHelp()
  const after = text.slice(command.helpInformation().length).trim()
  return after === '' ? '' : `\n${after}\n`
}

function sentence(text: string): string {
  if (text === '') return ''
  const first = text.charAt(0).toUpperCase() + text.slice(1)
  return /[.!?]$/.test(first) ? first : `${first}.`
}

function cell(text: string): string {
  return text.replaceAll('|', '\\|').replaceAll('\n', ' ')
}

if (import.meta.main) {
  await writeFile(referencePath, await renderReference())
  console.log(`Wrote ${referencePath}`)
}
