import { readFileSync } from 'node:fs'
import { createRequire } from 'node:module'
import { expect, test } from 'vitest'
import { uiFolder } from '../../locales/extract.ts'
import loader, { inlineConstants, splitTokens, withoutUnusedRules } from './lean-styles.ts'

function load(name: string) {
  const resourcePath = createRequire(import.meta.url).resolve(`@patternfly/${name}`)
  const source = readFileSync(resourcePath, 'utf8')
  const context = { resourcePath, getOptions: () => ({ uiFolder }), addContextDependency() {} }
  return { source, lean: loader.call(context, source) }
}

test('the base styles keep the light and dark themes and load no font', () => {
  const { lean } = load('react-core/dist/styles/base.css')
  expect(lean).toContain(':root:where(.pf-v6-theme-dark) {')
  expect(lean).not.toMatch(/@font-face|pficon|theme-glass/)
})

test('each token is declared either by the base styles or by those that every component imports', () => {
  const declarations = (css: string) => css.match(/--pf-t--[\w-]+: .*/g) ?? []
  const { source, lean } = load('react-core/dist/styles/base.css')
  const [first, rest] = [lean, load('react-core/dist/styles/base-no-reset.css').lean].map(declarations)
  expect([...first, ...rest].sort()).toEqual(declarations(withoutUnusedRules(source)).sort())
  expect(first.length).toBeLessThan(rest.length / 2)
  for (const sheet of ['components/Button/button', 'layouts/Stack/stack'])
    expect(load(`react-styles/css/${sheet}.css`).lean).toMatch(/^@import .*base-no-reset/)
})

test('the base styles keep the tokens that the UI reads or sets, and those that they derive from in any theme', () => {
  const rule = (selector: string, ...lines: string[]) =>
    `${selector} {\n${lines.map((line) => `  --pf-t--${line};\n`).join('')}}\n`
  const base =
    rule(':root', 'read: 1', 'set: 2', 'night: 3', 'other: 4') +
    rule('.dark', 'read: var(--pf-t--night)', 'other: 5')
  expect(splitTokens(base, 'a { --pf-t--set: var(--pf-t--read) }')).toEqual({
    first: rule(':root', 'read: 1', 'set: 2', 'night: 3') + rule('.dark', 'read: var(--pf-t--night)'),
    rest: rule(':root', 'other: 4') + rule('.dark', 'other: 5'),
  })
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
