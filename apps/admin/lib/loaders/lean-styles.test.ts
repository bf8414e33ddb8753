import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { expect, test } from 'vitest'
import loader, { inlineConstants } from './lean-styles.ts'

function load(name: string) {
  const resourcePath = createRequire(import.meta.url).resolve(`@patternfly/${name}`)
  const source = readFileSync(resourcePath, 'utf8')
  return { source, lean: loader.call({ resourcePath }, source) }
}

test('the base styles keep the light and dark themes and load no font', () => {
  const { lean } = load('react-core/dist/styles/base.css')
  expect(lean).toContain(':root:where(.pf-v6-theme-dark) {')
  expect(lean).not.toMatch(/@font-face|pficon|theme-glass/)
})

test('a button declares less than half of its variables', () => {
  const { source, lean } = load('react-styles/css/components/Button/button.css')
  const declared = (css: string) => css.slice(0, css.indexOf('}')).split('\n').length
  expect(declared(lean)).toBeLessThan(declared(source) / 2)
})

test('only constants become fallbacks', () => {
  const kept = `  --pf-v6-c-a--shared: 1px;
  --pf-v6-c-a--changed: 2px;
  --pf-v6-c-a--derived: var(--pf-v6-c-a--changed);
  --pf-v6-c-a--invalid: initial;
}
.pf-v6-c-a:hover {
  --pf-v6-c-a--changed: `
  const css = `.pf-v6-c-a {\n  --pf-v6-c-a--gap: var(--pf-t--gap);\n${kept}var(--pf-v6-c-a--gap);\n}\n`
  expect(inlineConstants(css, (name) => name.endsWith('shared'))).toBe(
    `.pf-v6-c-a {\n${kept}var(--pf-v6-c-a--gap, var(--pf-t--gap));\n}\n`,
  )
})
