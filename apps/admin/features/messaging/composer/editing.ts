/** Edits of the composer's text. Pure; `applyEdit` puts one into the field. */
import { beginsMention, unspaced } from '@holdfast/api/contract/mentions'

export interface Range {
  start: number
  end: number
}

/** Replaces a range with `text`, and then selects `selection`. */
export interface Edit extends Range {
  text: string
  selection?: Range
}

/** Puts a marker around the selection, or removes it. Spaces at the ends stay outside, where Markdown needs them. */
export function toggleMarker(value: string, selection: Range, marker: string): Edit {
  const selected = value.slice(selection.start, selection.end)
  const inner = selected.trim()
  const start = selection.start + selected.length - selected.trimStart().length
  const end = start + inner.length
  const { length } = marker
  const around = (at: number) => ({ start: at, end: at + inner.length })
  if (value.slice(0, start).endsWith(marker) && value.startsWith(marker, end))
    return { start: start - length, end: end + length, text: inner, selection: around(start - length) }
  // At the end of marked text, the shortcut leaves the marker, as it ends bold type in a word processor.
  if (selected === '' && value.startsWith(marker, end) && value.slice(0, start).includes(marker))
    return { start, end, text: '', selection: around(end + length) }
  return { start, end, text: marker + inner + marker, selection: around(start + length) }
}

const typedName = /^[@＠]([\p{L}\p{M}\p{N}._-]*)$/u
/** Chinese, Japanese, Korean or Thai text is the rest of the sentence, and so is a full stop. */
const continuesWord = new RegExp(`^[._-]*(?!${unspaced})[\\p{L}\\p{M}\\p{N}]`, 'u')

/** The mention that is being typed, up to the caret; null: none, or the caret is in code. */
export function mentionAt(value: string, caret: number): (Range & { query: string }) | null {
  const start = value.slice(0, caret).replaceAll('＠', '@').lastIndexOf('@')
  const query = start < 0 ? undefined : typedName.exec(value.slice(start, caret))?.[1]
  if (query === undefined || !beginsMention(value, start)) return null
  if (value.slice(0, start).split('`').length % 2 === 0) return null
  return { start, end: caret, query }
}

/**
 * Replaces what was typed with the chosen mention, channel or emoji, and a space. The word after the caret is replaced too only if it is
 * the rest of that choice, so no word is lost.
 */
export function completionEdit(value: string, { start, end: caret }: Range, choice: string): Edit {
  const whole = start + choice.length
  const isWritten =
    value.slice(start + 1, whole).toLowerCase() === choice.slice(1).toLowerCase() &&
    whole > caret &&
    !continuesWord.test(value.slice(whole))
  const end = isWritten ? whole : caret
  return { start, end: value[end] === ' ' ? end + 1 : end, text: `${choice} ` }
}

export function applyEdit(field: HTMLTextAreaElement, { start, end, text, selection }: Edit): void {
  field.focus()
  field.setSelectionRange(start, end)
  // Only execCommand keeps the field's undo history.
  if (
    (text !== '' || start < end) &&
    !document.execCommand(text === '' ? 'delete' : 'insertText', false, text)
  ) {
    field.setRangeText(text, start, end, 'end')
    field.dispatchEvent(new Event('input', { bubbles: true }))
  }
  if (selection) field.setSelectionRange(selection.start, selection.end)
}
