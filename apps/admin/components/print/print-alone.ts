const sheets = new Set<HTMLElement>()

function mark(): void {
  for (const element of document.querySelectorAll('[data-print]')) element.removeAttribute('data-print')
  for (const sheet of sheets) {
    sheet.dataset.print = 'sheet'
    for (let parent = sheet.parentElement; parent; parent = parent.parentElement)
      parent.dataset.print = 'ancestor'
  }
}

/** A ref: while its element is mounted, the page prints nothing else. CSS alone would need `:has()`, which Firefox 115 lacks. */
export function printAlone(sheet: HTMLElement | null): (() => void) | undefined {
  if (sheet === null) return
  sheets.add(sheet)
  mark()
  return () => {
    sheets.delete(sheet)
    mark()
  }
}
