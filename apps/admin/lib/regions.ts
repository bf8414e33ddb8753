/**
 * F6 and Shift+F6 move the focus between the regions of a page, in document order. Ctrl may be held too, for systems that keep F6.
 * A region has the attribute `data-region`. Its value selects the element that takes the focus; the default is its first control.
 */
import { isUsable } from './keep-focus.ts'

const region = '[data-region]:not([data-region] *)'
const modal = '[aria-modal="true"], dialog[open]'
/** The alarm banner stays reachable from a dialog. */
const banner = '[data-focus-layer="interruption"]'
/** An alarm's button is left out, so that a stray Enter answers nothing. */
const control =
  ':is(a[href], button, input, select, textarea, [tabindex="0"]):not([tabindex="-1"], [data-guarded])'

function entryOf(area: HTMLElement): HTMLElement | undefined {
  const find = (selector: string) => [...area.querySelectorAll<HTMLElement>(selector)].find(isUsable)
  return find(area.dataset.region || control) ?? find(control)
}

function moveFocus(event: KeyboardEvent): void {
  if (event.key !== 'F6' || event.altKey || event.metaKey) return
  const active = document.activeElement ?? document.body
  const areas = [
    ...document.querySelectorAll<HTMLElement>(document.querySelector(modal) ? `${modal}, ${banner}` : region),
  ].filter((area) => !area.contains(active))
  if (event.shiftKey) areas.reverse()
  const onwards = event.shiftKey ? Node.DOCUMENT_POSITION_PRECEDING : Node.DOCUMENT_POSITION_FOLLOWING
  const ahead = areas.filter((area) => active.compareDocumentPosition(area) & onwards)
  const next = [...ahead, ...areas].map(entryOf).find(Boolean)
  if (next === undefined) return
  event.preventDefault()
  next.focus()
}

/** Returns the function that stops it. */
export function cycleRegions(): () => void {
  window.addEventListener('keydown', moveFocus, true)
  return () => window.removeEventListener('keydown', moveFocus, true)
}
