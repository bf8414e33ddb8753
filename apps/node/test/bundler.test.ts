import { readFileSync } from 'node:fs'
import { join } from 'node:path'
import { transformSync } from 'esbuild'
import { expect, test } from 'vitest'
import { repoRoot } from './source-files.ts'

const { markConstantsPure } = await import(join(repoRoot, 'scripts/lib/bundler/pure-contract.ts'))
const shake = (source: string) =>
  transformSync(markConstantsPure(source), { loader: 'ts', format: 'esm', treeShaking: true }).code

test('an unused schema is dropped, and a used one stays', () => {
  const code = shake(`const unused = z
  .object({
    a: z.string(),
  })
  .strict() // A comment.
const used = z.number()
export const list = z.array(used)
`)
  expect(code).not.toContain('strict')
  expect(code).toContain('z.number()')
})

test('a text of several lines is not altered', () => {
  const source = 'const text = dedent(`first\nsecond`)\n'
  expect(markConstantsPure(source)).toBe(source)
})

test('line numbers stay the same, for source maps', () => {
  const source = readFileSync(join(repoRoot, 'packages/api/src/contract/frames.ts'), 'utf8')
  const marked = markConstantsPure(source)
  expect(marked).not.toBe(source)
  expect(marked.split('\n')).toHaveLength(source.split('\n').length)
})
