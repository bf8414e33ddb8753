/** A dialog's focus trap listens on the document. These listeners on the window run before and after it. */

const dialogQuery = '[aria-modal="true"]'

/** Adds the banners to the Tab cycle of an open dialog. Returns the function that ends this. */
export function joinDialogTabOrder(stack: HTMLElement): () => void {
  const stopAt = (index: number) =>
    [...stack.querySelectorAll<HTMLElement>('button:enabled, a[href], [tabindex="0"]')].at(index)
  const isInStack = ({ target }: Event) => target instanceof Node && stack.contains(target)
  const hideFromTrap = (event: Event) => {
    if (isInStack(event) && document.querySelector(dialogQuery)) event.stopPropagation()
  }
  // At either end of the stack, the trap gets the key and moves the focus back into the dialog.
  const moveWithinStack = (event: KeyboardEvent) => {
    if (event.key === 'Tab' && event.target !== stopAt(event.shiftKey ? 0 : -1)) hideFromTrap(event)
  }
  const enterOnWrap = ({ key, shiftKey, target, defaultPrevented }: KeyboardEvent) => {
    if (key !== 'Tab' || !defaultPrevented || !(target instanceof Element) || !target.closest(dialogQuery))
      return
    const onwards = shiftKey ? Node.DOCUMENT_POSITION_PRECEDING : Node.DOCUMENT_POSITION_FOLLOWING
    const hasWrapped = !(target.compareDocumentPosition(document.activeElement ?? target) & onwards)
    if (hasWrapped) stopAt(shiftKey ? -1 : 0)?.focus()
  }
  const ended = new AbortController()
  const { signal } = ended
  window.addEventListener('focusin', hideFromTrap, { capture: true, signal })
  window.addEventListener('keydown', moveWithinStack, { capture: true, signal })
  window.addEventListener('keydown', enterOnWrap, { signal })
  return () => ended.abort()
}
