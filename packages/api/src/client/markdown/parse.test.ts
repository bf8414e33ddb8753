import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { messagePlainText, messageTree } from './parse.ts'
import { plainText, type TextNode, textParts } from './tree.ts'

const parse = (body: string) => messageTree({ body, data: { format: 'markdown' } })

/** A tree in one line, without its paragraphs. */
const shown = (nodes: readonly TextNode[]): string =>
  nodes
    .map((node) => {
      if (typeof node === 'string') return node
      if ('text' in node) return `<${node.type}:${node.text}>`
      if (node.type === 'paragraph') return shown(node.children)
      const detail = node.type === 'link' ? ` ${node.host}` : ''
      return `<${node.type}${detail}:${shown(node.children)}>`
    })
    .join('')

test.each([
  ['**a** *b* _c_ ~~d~~ `*e*`', '<bold:a> <italic:b> <italic:c> <strike:d> <code:*e*>'],
  ['**a**\nb', '<bold:a>\nb'],
  ['(**_a_**), ***b***: **-5 °C**', '(<bold:<italic:a>>), <bold:<italic:b>>: <bold:-5 °C>'],
  ['> a\n> **b**\nc', '<quote:> a\n> <bold:b>>c'],
  ['- a\n  + b', '<list:<item:- a><item:  + b>>'],
  ['3. a\n07) b', '<list:<item:3. a><item:07) b>>'],
  ['```\nls *\n  -l\n```', '<codeBlock:ls *\n  -l>'],
  ['请**注意**安全', '请<bold:注意>安全'],
  ['**https://a.lan/_b_/c**', '<bold:https://a.lan/_b_/c>'],
  ['[https://bank.lan](https://bank.lan@evil.lan/x)', '<link evil.lan:https://bank.lan>'],
  ['[a](https://аpple.lan)', '<link xn--pple-43d.lan:a>'],
  ['[a](mailto:bo@a.lan)', '<link bo@a.lan:a>'],
])('%j is %s', (body, tree) => {
  expect(shown(parse(body))).toBe(tree)
})

test.each([
  'pump_3_a and pump_4_b',
  '2*3*4',
  '2**3**4',
  'a*b*c',
  '2 * 3 * 4',
  '(2+3)*(4+5)*(6)',
  'rm /var/*/log/* *.tmp *.bak',
  '\\\\server\\share\\*.txt C:\\*',
  '# heading *\n---',
  '<b onclick="x">a</b> &amp; *',
  '[a](javascript:alert(1)) [a](data:text/html,x) [a](/relative) [a](//a.lan) [a](http://)',
  'call handlers[name]() again',
  '![a]( )',
  '[a]: http://a.lan *',
  '*',
  '![a](http://a.lan/a.png)',
  '>5 mg\n> 5 mg\n- 18 °C\n+ 4 °C',
  '_tmp_.txt',
  '**a*',
  '- ',
  '```',
])('%j stays as typed', (body) => {
  expect(shown(parse(body))).toBe(body)
})

test('a message without the format is not parsed', () => {
  expect(messageTree({ body: '**a**' })).toEqual(['**a**'])
})

test.each(['>', '> ', '- ', '1. ', '*', '*a ', '*a* ', '[', '[a](', '`a``', '~~a ', 'http://*', '![', '*\n'])(
  '32 KB of %j lose no text',
  (piece) => {
    const body = `${piece.repeat(32_000 / piece.length)}end${'*'.repeat(700)}`
    const tree = parse(body)
    expect(plainText(tree)).toContain('end')
    expect(JSON.stringify(tree).length).toBeLessThan(200_000)
  },
)

test('a message with too many elements is plain text', () => {
  const body = '*a* '.repeat(2000)
  expect(parse(body)).toEqual([body])
})

test('every link has a known scheme', async () => {
  const piece = fc.constantFrom(
    ...['*', '**', '_', '~~', '`', '> ', '- ', '1. ', '\n', '\n\n', '  ', '[', '](http://a.lan)', '](js:a)'],
    ...['\n```\n', '<i>', '\\', ' word '],
  )
  const links = (nodes: readonly TextNode[]): string[] =>
    nodes.flatMap((node) =>
      typeof node === 'string' || 'text' in node
        ? []
        : [...(node.type === 'link' ? [node.href] : []), ...links(node.children)],
    )
  await fc.assert(
    fc.property(fc.array(piece, { maxLength: 40, size: 'max' }), (pieces) => {
      const body = pieces.join('')
      for (const href of links(parse(body))) expect(href).toBe('http://a.lan/')
    }),
    { numRuns: 1000 },
  )
})

test('only the mentions that the node resolved are parts', () => {
  expect(textParts('@Bo @cy @channel @constructor http://a.lan', { names: { bo: 'p_1' } })).toEqual([
    { kind: 'mention', text: '@Bo', target: 'p_1' },
    { kind: 'text', text: ' @cy @channel @constructor ' },
    { kind: 'link', text: 'http://a.lan' },
  ])
})

test('only a Markdown message loses its markers in plain text', () => {
  const body = '**Stop** pump_3_a\n\n> Forwarded from Ana, 2026-01-05 10:00 UTC:\n> `2*3*4` '
  expect(messagePlainText({ body, data: { format: 'markdown' } })).toBe(
    'Stop pump_3_a\n> Forwarded from Ana, 2026-01-05 10:00 UTC:\n> 2*3*4',
  )
  expect(messagePlainText({ body })).toBe(body)
})

test('a fence may share its line with text', () => {
  const tree = (body: string) => messageTree({ body, data: { format: 'markdown' } })
  const paragraph = (text: string) => ({ type: 'paragraph', children: [text] })
  const code = { type: 'codeBlock', text: 'error 12' }
  expect(tree('```\nerror 12```\n@bo look')).toEqual([code, paragraph('@bo look')])
  expect(tree('log:```\nerror 12\n```@bo look')).toEqual([paragraph('log:'), code, paragraph('@bo look')])
})

test('an alias of @channel is highlighted if the message addresses the channel', () => {
  expect(textParts('请＠all看', { channel: true })).toEqual([
    { kind: 'text', text: '请' },
    { kind: 'mention', text: '＠all', target: 'channel' },
    { kind: 'text', text: '看' },
  ])
  expect(textParts('@all', { names: { bo: 'p_1' } })).toEqual([{ kind: 'text', text: '@all' }])
})
