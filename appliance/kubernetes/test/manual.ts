/** Reads the shell commands of a page of the manual. */
import { execFileSync, spawnSync } from 'node:child_process'
import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { repoRoot } from '../../test/programs.ts'

const page = 'docs/operating/kubernetes.md'

/** @param commit absent for the working tree */
export const readManual = (commit?: string): string =>
  commit === undefined
    ? readFileSync(join(repoRoot, page), 'utf8')
    : execFileSync('git', ['show', `${commit}:${page}`], { cwd: repoRoot, encoding: 'utf8' })

/** The commands in the `sh` blocks between a heading and the next heading of any level, without comment lines. */
export function commandsUnder(markdown: string, heading: string): string[] {
  const headingOrBlock = /^#+ (?<title>[^\n]+)|^(?<indent> *)```(?<language>\w*)\n(?<body>.*?)^ *```$/gms
  const commands: string[] = []
  let section = ''
  for (const { groups: { title, indent, language, body = '' } = {} } of markdown.matchAll(headingOrBlock)) {
    section = title ?? section
    if (section === heading && language === 'sh')
      commands.push(...splitCommands(body.replaceAll(new RegExp(`^${indent}`, 'gm'), '')))
  }
  if (commands.length === 0) throw new Error(`The manual has no commands under "${heading}".`)
  return commands
}

/** Bash decides where a command ends, so that loops and here-documents stay whole. */
function splitCommands(script: string): string[] {
  const commands: string[] = []
  let command = ''
  for (const line of script.split('\n')) {
    if (command === '' && /^\s*(#|$)/.test(line)) continue
    command += `${line}\n`
    if (line.endsWith('\\') || spawnSync('bash', ['-n'], { input: command }).stderr.length > 0) continue
    commands.push(command.trimEnd())
    command = ''
  }
  if (command !== '') throw new Error(`This command of the manual is not valid shell syntax:\n${command}`)
  return commands
}

/** Replaces each placeholder, such as VERSION, unless it is part of a longer word in capitals. */
export const substitute = (command: string, values: Record<string, string>): string =>
  command.replaceAll(/[A-Z]+(?:_[A-Z]+)*/g, (word) => values[word] ?? word)

/** Moves a command from the manual's namespace, `holdfast`, to another. */
export const inNamespace = (command: string, namespace: string): string =>
  command.replaceAll(
    /(?<=(?:\s-n|\s--namespace|\s(?:create|delete) namespace)[ =])holdfast(?![\w-])|(?<=\.)holdfast(?=\.svc)/g,
    namespace,
  )
