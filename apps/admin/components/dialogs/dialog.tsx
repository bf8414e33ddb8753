'use client'

import { Modal, ModalHeader, type ModalHeaderProps, type ModalProps } from '@patternfly/react-core'
import { useId } from 'react'
import { useOverlay } from './overlays.ts'
import { useUnsavedChanges } from './unsaved-changes.ts'

const dialog = '.pf-v6-c-modal-box'
const field = `${dialog}__body :is(input:not([type=hidden], [type=file]), textarea, select):enabled`
const wayBack = `${dialog}__footer .pf-m-link:enabled`
const inside = `${dialog}__body .pf-v6-c-button:enabled`
const button = `${dialog}__footer .pf-v6-c-button:enabled`
const closer = `${dialog}__close .pf-v6-c-button`

/**
 * The initial focus: the first field, else Cancel, else a copy button. None of them does harm when Enter is pressed too early.
 * If that control is below the fold, the body takes the focus, so that the dialog opens at its top.
 */
function initialFocus(): HTMLElement {
  const box = [...document.querySelectorAll<HTMLElement>(dialog)].at(-1) ?? document.body
  const body = box.querySelector<HTMLElement>(`${dialog}__body`) ?? box
  const control = [field, wayBack, inside, button, closer]
    .map((selector) => box.querySelector<HTMLElement>(selector))
    .find((element) => element !== null)
  const fold = body.getBoundingClientRect().bottom
  if (control && !(body.contains(control) && control.getBoundingClientRect().bottom > fold)) return control
  body.tabIndex = 0
  return body
}

interface DialogProps extends Omit<ModalProps, 'ref' | 'elementToFocus' | 'isOpen' | 'title'> {
  /** Its heading and its accessible name. A dialog without one needs `aria-label`. */
  title?: string
  titleIconVariant?: ModalHeaderProps['titleIconVariant']
  description?: string
  /** False if the content has its own. Hiding the button is not enough: the focus trap would still stop at it, and block Tab. */
  hasCloseButton?: boolean
}

/** The one dialog of the UI. It is open while it is rendered. */
export function Dialog({
  title,
  titleIconVariant,
  description,
  hasCloseButton = true,
  onClose,
  children,
  ...props
}: DialogProps) {
  const id = useId()
  useOverlay(true, () => onClose?.(new KeyboardEvent('keydown', { key: 'Escape' })))
  const closing = onClose && (hasCloseButton ? { onClose } : { onEscapePress: onClose })
  // PatternFly passes the value to focus-trap, which also accepts a function.
  return (
    <Modal
      isOpen
      aria-labelledby={title === undefined ? undefined : id}
      {...closing}
      {...props}
      elementToFocus={initialFocus as unknown as HTMLElement}
    >
      {title !== undefined && <ModalHeader {...{ title, titleIconVariant, description }} labelId={id} />}
      {children}
    </Modal>
  )
}

/** A dialog with what is shown once: its button closes it, and neither Escape nor a cross does. */
export function OnceDialog(props: Omit<DialogProps, 'onClose' | 'onEscapePress'>) {
  useUnsavedChanges(true)
  return <Dialog {...props} onEscapePress={() => {}} />
}
