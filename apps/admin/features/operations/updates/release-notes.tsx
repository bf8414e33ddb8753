import { Content } from '@patternfly/react-core'
import { createElement } from 'react'
import { type NoteBlock, noteBlocks } from './note-blocks.ts'

const element = (block: NoteBlock) =>
  block.kind === 'list'
    ? createElement('ul', null, ...block.items.map((item) => createElement('li', null, item)))
    : createElement(block.kind === 'heading' ? 'h4' : 'p', null, block.text)

export function ReleaseNotes({ notes }: { notes: string }) {
  return createElement(Content, { className: 'hf-gap-above' }, ...noteBlocks(notes).map(element))
}
