import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { expect, test } from 'vitest'
import loader from './single-icon.ts'

test('an icon keeps one drawing, with whole numbers', () => {
  const path = createRequire(import.meta.url).resolve('@patternfly/react-icons/dist/esm/icons/bell-icon.js')
  const lean = loader(readFileSync(path, 'utf8'))
  expect(lean).not.toContain('rhUiIcon')
  expect(lean).toMatch(/"svgPathData":"M448 0c17 0 32 6 45 19[^".]+"/)
})

test('a drawing on a coarse grid keeps its fractions', () => {
  const source = 'icon: {"width":32,"height":32,"svgPathData":"M1.5 2.5h3.25Z"}'
  expect(loader(source)).toBe(source)
})
