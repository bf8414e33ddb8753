'use client'

import { Modal, type ModalProps } from '@patternfly/react-core'
import { useOverlay } from './overlays.ts'
import { useUnsavedChanges } from './unsaved-changes.ts'

const dialog = '.pf-v6-c-modal-box'
const field = `${dialog}__body :is(input:not([type=hidden], [type=file]), textarea, select):enabled`
const wayBack = `${dialog}__footer .pf-m-link:enabled`
const inside = `${dialog}__body .pf-v6-c-button:enabled`
const button = `${dialog}__footer .pf-v6-c-button:enabled`
const closer = `${dialog}__close .pf-v6-c-button`

/** `wanted` in a dialog that has nothing of `better`: in a list of selectors the document's order decides, not the list's. */
const lacking = (better: string[], wanted: string) => `${dialog}:not(:has(${better.join(', ')})) ${wanted}`

/**
 * Where the keyboard starts in a dialog: in its first field, or, where it only asks, on the way back, or, where it only
 * tells, on what copies it. None of them does harm when Enter is pressed too early.
 */
const firstFocus = [
  field,
  lacking([field], wayBack),
  lacking([field, wayBack], inside),
  lacking([field, wayBack, inside], button),
  lacking([field, inside, button], closer),
].join(', ')

/**
 * Where a control puts the list that it opens: into the dialog in which it is, because a dialog hides everything else from
 * screen readers.
 */
export const listPlace = () => [...document.querySelectorAll<HTMLElement>(dialog)].at(-1) ?? document.body

/** The one dialog of the UI. */
export function Dialog(props: Omit<ModalProps, 'ref' | 'elementToFocus'>) {
  useOverlay(props.isOpen === true, () => props.onClose?.(new KeyboardEvent('keydown', { key: 'Escape' })))
  return <Modal {...props} elementToFocus={firstFocus} />
}

/** A dialog with what is shown once: its button closes it, and neither Escape nor a cross does. */
export function OnceDialog(props: Omit<ModalProps, 'ref' | 'elementToFocus' | 'onClose' | 'onEscapePress'>) {
  useUnsavedChanges(props.isOpen === true)
  return <Dialog {...props} onEscapePress={() => {}} />
}
