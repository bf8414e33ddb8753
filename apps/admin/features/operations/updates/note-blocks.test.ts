import { expect, test } from 'vitest'
import { noteBlocks } from './note-blocks.ts'

test('release notes become headings, lists and paragraphs, with wrapped lines joined', () => {
  expect(noteBlocks('## Fixed\nBack up\nfirst.\n\n- One\n  item\n- <b>Two</b>\n\n-5 stays text')).toEqual([
    { kind: 'heading', text: 'Fixed' },
    { kind: 'paragraph', text: 'Back up first.' },
    { kind: 'list', items: ['One item', '<b>Two</b>'] },
    { kind: 'paragraph', text: '-5 stays text' },
  ])
})
