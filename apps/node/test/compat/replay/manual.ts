/** Extracts the examples from a release's manual, and finds the steps that replay them. */
import { globSync, readFileSync } from 'node:fs'
import { basename, join } from 'node:path'
import type { Example } from './recordings.ts'

const codeBlock = /^( *)```(.*)\n([\s\S]*?)^ *```/gm

function shellCommands(block: string): string[] {
  return block
    .replaceAll(/\s*\\\n\s*/g, ' ')
    .split('\n')
    .map((line) =>
      line
        .replace(/(^|\s)# .*/, '')
        .trim()
        .replaceAll(/ +/g, ' '),
    )
    .filter((line) => line !== '')
}

/** Each command of a shell block, and each other code block as a whole. A command's synopsis is not an example. */
export function examplesOfPage(page: string, markdown: string): Example[] {
  return [...markdown.matchAll(codeBlock)].flatMap(([, indent, info, block = ''], index): Example[] => {
    const kind = info || 'text'
    if (page === 'docs/reference/command-line.md' && kind === 'text') return []
    if (kind === 'sh') return shellCommands(block).map((text) => ({ page, kind, text }))
    const file = `manual/${basename(page, '.md')}-${index + 1}.${kind.split(' ')[0]}`
    return [{ page, kind, file, text: block.replaceAll(new RegExp(`^${indent}`, 'gm'), '') }]
  })
}

export function extractExamples(root: string): Example[] {
  const pages = globSync(['README.md', 'docs/**/*.md', 'examples/*'], { cwd: root }).toSorted()
  return pages.flatMap((page) => {
    const text = readFileSync(join(root, page), 'utf8')
    if (page.endsWith('.md')) return examplesOfPage(page, text)
    return { page, kind: 'program', file: `manual/${basename(page)}`, text }
  })
}

/** Flags that select JSON or answer a prompt, then the end of the command. */
const permittedEnd = /^( --(json|yes|(ca|confirm|[a-z-]*(password|code)-file) \S+))*($|;| [|&<>])/

/** Whether the step has the command, with `$NAME` for the placeholder NAME and `./PATH` for /PATH. */
export function runsCommand(step: string, command: string): boolean {
  const plain = (text: string) => text.replaceAll('$', '').replaceAll('"', "'").replaceAll(' ./', ' /')
  const [, ...ends] = plain(step).split(plain(command).replace(/^(sudo (-u \S+ )?|bin\/)(?=holdfast )/, ''))
  return ends.some((end) => permittedEnd.test(end))
}
