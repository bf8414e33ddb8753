/** Builds the manual with VitePress into `dist`. */
import { cpSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { build } from 'vitepress'
import { pages, repositoryRoot, sections, targetOf, titleOf } from './pages.ts'

const staged = join(import.meta.dirname, 'generated')
const { version }: { version: string } = JSON.parse(
  readFileSync(join(repositoryRoot, 'package.json'), 'utf8'),
)

rmSync(staged, { recursive: true, force: true })
for (const [target, text] of pages()) {
  mkdirSync(dirname(join(staged, target)), { recursive: true })
  writeFileSync(join(staged, target), text)
}
cpSync(join(repositoryRoot, 'docs/images'), join(staged, 'images'), { recursive: true })
const sidebar = sections().map(({ title, sources }) => ({
  text: title,
  items: sources.map((source) => ({ text: titleOf(source), link: `/${targetOf(source)}` })),
}))
writeFileSync(join(staged, 'site.json'), JSON.stringify({ version, sidebar }))
await build(import.meta.dirname)
