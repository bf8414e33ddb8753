import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { textOfHtml } from './mail-html.ts'

const tanks = 'Tank 1 < 10 %  LOW\nTank 2 = 50 %  OK\nTank 3 > 95 %  HIGH'

test.each([
  'O2 <19.5% LEAVE THE ROOM, CO >30 ppm',
  'Level < 2 m: close valve 4 -> call 112',
  '<ALARM> from <ups@site>: T<Tmin and P>5',
  'Pump 3\nT<Tmin, call 112',
])('unescaped text is kept: %j', (text) => {
  expect(textOfHtml(text)).toBe(text)
})

test.each([
  [`<pre>${tanks}</pre>`, tanks],
  ['10<sup>-3</sup> m<sup>3</sup>', '10^-3 m^3'],
  ['2<sup>n+1</sup>, 2<sup>3</sup>4, CO<sub>2</sub>, 10<sub>2</sub>', '2^(n+1), 2^3 4, CO2, 10_2'],
  ['Hall 2<img alt="FIRE" src="a>b">3<img src=x>', 'Hall 2 FIRE 3'],
  ['Give <s>5 mg</s> 0.5 mg', 'Give [struck out: 5 mg] 0.5 mg'],
  ['<span style="text-decoration: line-through"><span>5</span> mg</span> 1', '[struck out: 5 mg] 1'],
  [
    '<table>\n<tr>\n<th></th><th>Bar</th></tr><tr><td><p>P1</p></td>\n<td><p>5</p></td><tr><td>P2<td><td>7</table>8',
    '| Bar\nP1 | 5\nP2 | | 7\n8',
  ],
  ['<ol start=3><li>Close<ul><li>V1</ul><li><p>Call</ol>', '3. Close\n* V1\n4. Call'],
  ['<p>1</p><p>2<br>3</p><b>4</b>.5&nbsp;&deg;C &lt;b&gt; &amp;lt;', '1\n2\n3\n4.5 °C <b> &lt;'],
  ['<a href="http://a/1">Pump</a> <a href="http://a/2">http://a/2</a>', 'Pump (http://a/1) http://a/2'],
  ['<!doctype html><title>t</title><style>a>b{}</style><script>a<b</script><!-- c -->1<o:p></o:p>', '1'],
  ['1<body>2</body></html>3 <input value=4>', '123 4'],
])('%j is %j', (html, text) => {
  expect(textOfHtml(html)).toBe(text)
})

test('no digit, sign or word of the visible text is lost', async () => {
  const word = fc.oneof(
    fc.constantFrom('<', '>', '<=', '->', '<19.5%', '>30', '<-5', '&', '±0.5', '"', "'", 'Tür', '火災'),
    fc.stringMatching(/^[A-Za-z0-9.,%+=/-]{1,8}$/),
  )
  const elements = 'p div pre b font sup sub s td tr table li ol h1 a'.split(' ')
  const piece = fc.oneof(
    word.map((text) => ({ html: `${text} `, visible: text })),
    word.map((text) => ({ html: text.replace(/./gu, (c) => `&#${c.codePointAt(0)};`), visible: text })),
    word.map((text) => ({ html: `<img alt="${text.replaceAll('"', '&quot;')}">`, visible: text })),
    fc
      .constantFrom(
        ...elements.flatMap((name) => [`<${name}>`, `<${name} title="a>b">`, `</${name}>`]),
        ...['\n', '<br/>', '<!-- > -->', '<style>a>b{}</style>'],
      )
      .map((html) => ({ html, visible: '' })),
  )
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 40, size: 'max' }), (pieces) => {
      const text = textOfHtml(pieces.map(({ html }) => html).join(''))
      let position = 0
      for (const { visible } of pieces) {
        const found = text.indexOf(visible, position)
        expect(found, `${visible} in ${text}`).not.toBe(-1)
        position = found + visible.length
      }
    }),
    { numRuns: 500 },
  )
})

test.each(['<div>', '<sup>', '<td>', '</b>', '<ol>'])('50,000 times %s does not hide the text', (tag) => {
  expect(textOfHtml(`${tag.repeat(50_000)}FIRE`)).toContain('FIRE')
})
