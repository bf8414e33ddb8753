/** Markdown never removes or changes a sign, digit or word. The expected texts come from the generators, not from the parser. */
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { messagePlainText, messageTree } from './parse.ts'
import type { TextNode } from './tree.ts'

const runs = { numRuns: 3000 }
const words = (text: string) => text.split(/\s+/).filter(Boolean)

/** The characters that a renderer receives. */
function rendered(node: TextNode): string {
  if (typeof node === 'string') return node
  if ('text' in node) return node.type === 'code' ? node.text : `${node.text}\n`
  const text = node.children.map(rendered).join('')
  if (node.type === 'link') return `${text} (${node.address})`
  if (node.type === 'strike') return `~~${text}~~`
  return node.type === 'bold' || node.type === 'italic' ? text : `${text}\n`
}

function outputs(body: string): string[] {
  const message = { body, data: { format: 'markdown' as const } }
  return [messagePlainText(message), messageTree(message).map(rendered).join('')]
}

const technical = fc.constantFrom(
  ...['>5 mg', '> 5 mg', '>= 38.5', '> max', '>> 3', '<5', '- 18 °C', '+ 4', '- pole', '+ pole', '* 2', '-'],
  ...['007. valve', '3) open', '1. a', '1.', '#3', '# 3', '~5', '~~~', '10~~20', '5~6', '---', '===', '***'],
  ...['__init__.py', '__main__', 'pump_3_a', 'a/_b_/c', '2*3*4', '2**3', '2 *3* 4', '*21*', '*#06#', '5*'],
  ...[
    '*.tmp',
    'logs/*',
    'src/**/a',
    '长*宽*高',
    '(2+3)*(4+5)*(6)',
    'don`t',
    '5`3',
    '|a|b|',
    '[x]',
    'a[1](2)',
  ],
  ...['\\\\nas\\share\\_a_\\*', 'C:\\', '\\#', '&amp;', '&#49;', '<b>', '<!-- a -->', '[1]: http://a.lan'],
  ...['http://a.lan/_a_/*b*?c=1&copy;d', '[a](http://a.lan "not 3")', '- ١٨', 'Straße', 'V12'],
)
const phrase = fc.constantFrom('stop', 'gate 12', 'at -18 °C', 'über 5', 'قف')
/** Pairs of typed and expected text. */
const fragment = fc.oneof(
  { weight: 5, arbitrary: technical.map((text) => [text, text]) },
  fc.tuple(fc.constantFrom('*', '**', '***', '_', '`'), phrase).map(([m, text]) => [m + text + m, text]),
  phrase.map((text) => [`~~${text}~~`, `~~${text}~~`]),
  phrase.map((text) => [`[${text}](http://a.lan/ü\\_1&amp;2)`, `${text} (http://a.lan/ü\\_1&amp;2)`]),
  fc
    .tuple(fc.constantFrom('', 'V12', 'go', 'sh', '-5'), technical)
    .map(([first, text]) => [`\n\`\`\`${first}\n${text}\n\`\`\`\n`, `${first} ${text}`]),
)

test('technical text stays as typed, beside any formatting', async () => {
  const separator = fc.constantFrom(' ', '\n', '\r\n', '\n\n', '\n  ', '\n    ', '\n\t')
  await fc.assert(
    fc.property(fc.array(fc.tuple(fragment, separator), { maxLength: 12 }), (parts) => {
      const body = parts.map(([[typed], after]) => typed + after).join('')
      const expected = words(parts.map(([[, text]]) => text).join(' '))
      for (const output of outputs(body)) expect(words(output)).toEqual(expected)
    }),
    runs,
  )
})

test('any text loses only formatting markers, and no words or numbers merge', async () => {
  const unit = fc.constantFrom(
    ...'*_~`[]()<>-+#\\&;.,:=!"|/ \n\t0127aZü',
    ...[
      '**',
      '~~',
      ' *',
      '* ',
      ' _',
      '_ ',
      ' `',
      '` ',
      '\n```',
      '\n> ',
      '\n- ',
      '\n01. ',
      '](http://a.lan/1)',
    ],
  )
  // A marker between 2 letters or digits is part of its word.
  const content = (text: string) => text.match(/[\p{L}\d]+(?:[*_`.,]+[\p{L}\d]+)*|[^\s*_`[\]]/gu)
  await fc.assert(
    fc.property(fc.string({ unit, maxLength: 40, size: 'max' }), (body) => {
      for (const output of outputs(body)) expect(content(output)).toEqual(content(body))
    }),
    runs,
  )
})
