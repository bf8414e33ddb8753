import { readFileSync } from 'node:fs'
import { plural, t } from '@lingui/core/macro'
import { createElement } from 'react'
import { renderToStaticMarkup } from 'react-dom/server'
import { expect, test } from 'vitest'
import { Trans, TranslationProvider } from '../components/trans.tsx'
import { cataloguePath, renderCatalogue } from './catalogue.ts'

test('en.po lists the messages in the code; `npm run docs` updates it', async () => {
  expect(readFileSync(cataloguePath, 'utf8')).toBe(await renderCatalogue())
})

test('plurals follow the number, with digit grouping', () => {
  const devices = (count: number) => plural(count, { one: '# device', other: '# devices' })
  expect([devices(1), devices(12_000)]).toEqual(['1 device', '12,000 devices'])
})

test('a value that looks like message syntax stays text', () => {
  const name = "<0>{x}</0> \\u0041 # '"
  expect(t`Remove ${name}?`).toBe(`Remove ${name}?`)
  const sentence = createElement(Trans, {
    id: 'sentence',
    message: '<0>Remove</0> {name}?',
    values: { name: '<0>x</0>' },
    components: { 0: createElement('b') },
  })
  expect(renderToStaticMarkup(createElement(TranslationProvider, null, sentence))).toBe(
    '<b>Remove</b> &lt;0&gt;x&lt;/0&gt;?',
  )
})
