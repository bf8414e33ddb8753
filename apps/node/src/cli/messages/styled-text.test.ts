import { expect, test } from 'vitest'
import { forTerminal } from '../output.ts'
import { styledText } from './styled-text.ts'

const markdown = (body: string) => forTerminal(styledText({ body, data: { format: 'markdown' } }))

test('blocks are laid out, and a link shows its target', () => {
  expect(
    markdown('**Steps** ~~old~~\n\n9. open\n9) close\n\n> [manual](http://a.lan/m)\n\n```V12\nV14\n```'),
  ).toBe('Steps ~~old~~\n\n9. open\n9) close\n\n> manual (http://a.lan/m)\n\n    V12\n    V14')
})

test('control characters in any node are escaped', () => {
  expect(markdown('**a\u001b[2J** `\u0007` [\u202eb](http://a.lan/\u009b)')).toBe(
    'a\\x1b[2J \\x07 \\u202eb (http://a.lan/%C2%9B)',
  )
})

test('plain text stays as it is', () => {
  expect(styledText({ body: '- **a**\n\n\n  b' })).toBe('- **a**\n\n\n  b')
})
