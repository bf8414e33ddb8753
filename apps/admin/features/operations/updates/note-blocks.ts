export type NoteBlock = { kind: 'heading' | 'paragraph'; text: string } | { kind: 'list'; items: string[] }

/** The headings, lists and paragraphs of release notes in Markdown. Inline markup stays text. */
export function noteBlocks(notes: string): NoteBlock[] {
  const blocks: NoteBlock[] = []
  let continues = false
  for (const line of notes.split('\n').map((each) => each.trim())) {
    const last = blocks.at(-1)
    const [, mark, text = ''] = /^(?:(#{1,6}|[-*]) +)?(.*)$/s.exec(line) ?? []
    if (mark?.startsWith('#')) blocks.push({ kind: 'heading', text })
    else if (mark !== undefined) {
      if (last?.kind === 'list') last.items.push(text)
      else blocks.push({ kind: 'list', items: [text] })
    } else if (text !== '') {
      if (!continues || last === undefined || last.kind === 'heading')
        blocks.push({ kind: 'paragraph', text })
      else if (last.kind === 'list') last.items.push(`${last.items.pop()} ${text}`)
      else last.text += ` ${text}`
    }
    continues = line !== ''
  }
  return blocks
}
