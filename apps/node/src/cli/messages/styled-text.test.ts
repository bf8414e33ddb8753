import { expect, test } from 'vitest'
import { forTerminal } from '../output.ts'
import { styledText } from './styled-text.ts'

const markdown = (body: string) => forTerminal(styledText({ body, data: { format: 'markdown' } }))

test('blocks are laid out, and a link shows its target', () => {
  expect(
    markdown('**Steps** ~~old~~\n9. open\nslowly\n\n> [manual](http://a.lan/m)\n> - b\n\n```\nls\n```'),
  ).toBe('Steps ~~old~~\n9. open\nslowly\n\n│ manual (http://a.lan/m)\n│ \n│ • b\n\n    ls')
  expect(markdown('9. open\nslowly\n10. close')).toBe('9. open\n   slowly\n10. close')
})

test('control characters in any node are escaped', () => {
  expect(markdown('**a\u001b[2J** `\u0007` [\u202eb](http://a.lan/\u009b)')).toBe(
    'a\\x1b[2J \\x07 \\u202eb (http://a.lan/%C2%9B)',
  )
})

test('plain text stays as it is', () => {
  expect(styledText({ body: '- **a**\n\n\n  b' })).toBe('- **a**\n\n\n  b')
})
