/**
 * Moves the focus when the focused element is removed, disabled or hidden. A browser would drop it on the body, and a keyboard
 * or screen reader user would have to start again at the top of the page. From the lost element outwards, the first match wins:
 *
 * 1. A row that has gone passes the focus to the next row, or else to the previous one.
 * 2. A layer that has gone returns it to the place where it was before.
 * 3. A container or layer that remains takes it. A control that was only disabled, such as a busy button, gets it back afterwards.
 *
 * Rows and containers take the focus themselves, so that a repeated key press activates nothing. Code that knows a better place
 * calls `focus()` as usual.
 */

const row = 'li, tr'
/** A layer that opens by itself has `data-focus-layer="interruption"`. */
const layer = '[role=dialog], [role=menu], [data-focus-layer]'
const container = `${row}, ${layer}, [tabindex]:not(button, a, input), form, section, nav, main`
const control = 'button, a, input, select, summary'
/** An alarm's button, which only the user may focus. */
const guarded = '[data-guarded]'
/** More than the number of layers that can be open at once. */
const maxPositions = 8

/** A focused element and its ancestors, innermost first. A removed element no longer knows them. */
type Place = { element: HTMLElement; neighbours: HTMLElement[] }[]

function placeOf(focused: HTMLElement): Place {
  const place: Place = []
  for (let element: HTMLElement | null = focused; element; element = element.parentElement)
    place.push({
      element,
      neighbours: element.matches(row)
        ? [element.nextElementSibling, element.previousElementSibling].filter(
            (each) => each instanceof HTMLElement,
          )
        : [],
    })
  return place
}

const layerOf = (place: Place) => place.find(({ element }) => element.matches(layer))?.element

export const isUsable = (element: Element): boolean =>
  element.getClientRects().length > 0 &&
  getComputedStyle(element).visibility === 'visible' &&
  !element.matches(':disabled, [inert], [inert] *')

function focus(element: HTMLElement): boolean {
  if (element.tabIndex < 0 && !element.hasAttribute('tabindex')) {
    element.tabIndex = -1
    element.addEventListener('blur', () => element.removeAttribute('tabindex'), { once: true })
  }
  element.focus({ preventScroll: true })
  return document.activeElement !== document.body && document.activeElement?.matches(':disabled') === false
}

/**
 * The successors of the last place, best first.
 * @param avoided a selector of the elements that must not get the focus back
 */
function* successors(positions: readonly Place[], avoided: string): Generator<HTMLElement> {
  for (const [depth, { element, neighbours }] of (positions.at(-1) ?? []).entries()) {
    if (isUsable(element)) {
      if (depth === 0 ? !element.matches(avoided) : element.matches(container)) yield element
      continue
    }
    for (const neighbour of neighbours.filter(isUsable))
      yield neighbour.querySelector<HTMLElement>(':scope > div[tabindex]') ?? neighbour
    if (!element.matches(layer)) continue
    const isInterruption = element.dataset.focusLayer === 'interruption'
    // On a touch screen, a text field would raise the keyboard.
    const field = matchMedia('(pointer: coarse)').matches ? ', textarea, input' : ''
    yield* successors(positions.slice(0, -1), `${avoided}${field}${isInterruption ? `, ${control}` : ''}`)
  }
}

function returnWhenEnabled(disabled: HTMLElement, standIn: HTMLElement): void {
  const observer = new MutationObserver(() => {
    if (document.activeElement === standIn) disabled.focus({ preventScroll: true })
  })
  observer.observe(disabled, { attributeFilter: ['disabled'] })
  standIn.addEventListener('blur', () => observer.disconnect(), { once: true })
}

/** Returns the function that stops it. */
export function keepFocus(): () => void {
  /** The last focus in each layer, in the order of their use. */
  let positions: Place[] = []
  let watched: HTMLElement | null = null
  /** A key that is held down would repeat at the successor. */
  let ignoresRepeats = false
  /** The places before a run of F6 presses. The regions that the focus only passes through are not places to return to. */
  let departure: Place[] | null = null

  const check = () => {
    if (watched === null) return
    const active = document.activeElement
    if (isUsable(watched)) {
      // The user has left it, for example by a click on the background.
      if (active !== watched) watched = null
      return
    }
    if (active !== watched && active !== document.body) return
    const lost = watched
    watched = null
    ignoresRepeats = true
    const main = [...document.querySelectorAll('main')].filter(isUsable)
    const successor = [...successors(positions, guarded), ...main].find(focus)
    if (successor && lost.isConnected && lost.matches(`:disabled:not(${guarded})`))
      returnWhenEnabled(lost, successor)
  }
  // Only the ancestors are observed, and only a lost focus forces a layout, so rendering elsewhere costs nothing.
  const observer = new MutationObserver(() => {
    if (document.activeElement !== watched || watched?.matches(':disabled')) check()
  })
  const onFocus = ({ target }: FocusEvent) => {
    if (!(target instanceof HTMLElement)) return
    const place = placeOf(target)
    const others = positions.filter(
      (each) => layerOf(each) !== layerOf(place) && layerOf(each)?.isConnected !== false,
    )
    positions = [...others, place].slice(-maxPositions)
    watched = target
    observer.disconnect()
    for (const { element } of place)
      observer.observe(element, { childList: true, attributeFilter: ['disabled'] })
  }
  const onKeyDown = (event: KeyboardEvent) => {
    if (event.key === 'F6') {
      departure ??= positions
      positions = departure
    } else if (event.key !== 'Shift' && event.key !== 'Control') departure = null
    ignoresRepeats &&= event.repeat
    if (!ignoresRepeats || (event.key !== 'Enter' && event.key !== ' ')) return
    event.preventDefault()
    event.stopPropagation()
  }
  const onPointerDown = () => {
    departure = null
  }

  const listening = new AbortController()
  const options = { capture: true, signal: listening.signal }
  window.addEventListener('focusin', onFocus, options)
  // With a related target, the focus is on its way there, even if leaving has hidden the old element.
  window.addEventListener('focusout', ({ relatedTarget }) => relatedTarget || queueMicrotask(check), options)
  window.addEventListener('keydown', onKeyDown, options)
  window.addEventListener('pointerdown', onPointerDown, options)
  return () => {
    listening.abort()
    observer.disconnect()
  }
}
