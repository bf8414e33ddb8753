/** The pages of the manual that a node serves: those that docs/README.md lists, except the section for developers. */
import { readFileSync } from 'node:fs'
import { join, posix } from 'node:path'

export const repositoryRoot = join(import.meta.dirname, '../../..')

export interface Section {
  title: string
  /** Paths from the repository's root. */
  sources: string[]
}

const indexSource = 'docs/README.md'
const link = /(!?)\[([^\]]*)\]\(([^)\s#]*)(#[^)\s]*)?\)/g

const read = (source: string): string => readFileSync(join(repositoryRoot, source), 'utf8')
const indexText = (): string => read(indexSource).replace(/\n## Develop\n[\s\S]*/, '')

/** The path below /manual/, with its extension. */
export function targetOf(source: string): string {
  if (source === indexSource) return 'index.md'
  return source === 'CHANGELOG.md' ? 'changelog.md' : posix.relative('docs', source)
}

export const titleOf = (source: string): string => /^# (.+)$/m.exec(read(source))?.[1] ?? source

/** The sections of the index, each with its pages in order. */
export function sections(): Section[] {
  return indexText()
    .split(/^## /m)
    .map((text, index) => {
      const linked = [...text.matchAll(link)].map(([, , , path = '']) => posix.join('docs', path))
      const sources = [...new Set(linked.filter((path) => path.endsWith('.md')))]
      if (index === 0) return { title: 'Start', sources: [indexSource, ...sources] }
      return { title: text.slice(0, text.indexOf('\n')), sources }
    })
}

/** The Markdown of each page by its target. A link to a file that the manual lacks, such as source code, becomes text. */
export function pages(): Map<string, string> {
  const sources = sections().flatMap((section) => section.sources)
  const withOwnLinks = (source: string): string =>
    (source === indexSource ? indexText() : read(source)).replaceAll(
      link,
      (whole, image: string, text: string, path: string, anchor = '') => {
        if (image !== '' || path === '' || /^https?:/.test(path)) return whole
        const linked = posix.join(posix.dirname(source), path)
        return sources.includes(linked) ? `[${text}](/${targetOf(linked)}${anchor})` : text
      },
    )
  return new Map(sources.map((source) => [targetOf(source), withOwnLinks(source)]))
}
