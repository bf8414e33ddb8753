'use client'

import { Trans } from '@lingui/react/macro'
import { Button, Form, ModalBody, ModalFooter } from '@patternfly/react-core'
import { type FormEvent, type ReactNode, useEffect, useEffectEvent, useId, useState } from 'react'
import { failureOf } from '../../lib/errors.ts'
import { BusyButton } from '../busy-button.tsx'
import { FailureAlert } from '../failures/failure-alert.tsx'
import { useToasts } from '../notice/toasts.tsx'
import { Dialog } from './dialog.tsx'

export interface ActionDialogProps {
  title: string
  /** The verb of the action, as on the button that led here. */
  confirm: string
  /** Replaces "Cancel" where the action itself cancels something. */
  dismiss?: string
  variant?: 'small' | 'medium' | 'large'
  isDanger?: boolean
  /** It raises an alarm, so its button is red. */
  isAlarm?: boolean
  /** Its text is read out when it opens. */
  isQuestion?: boolean
  isReady?: boolean
  /** Only the button confirms. For a dialog with a search box, where Enter must not. */
  needsClick?: boolean
  isPending: boolean
  error: unknown
  onSubmit: (event: FormEvent) => void
  onClose: () => void
  /** Between the button and the way back. */
  actions?: ReactNode
  children: ReactNode
}

/**
 * A dialog that does one thing, and says beside the button why it failed. The user need not wait for the node: a dialog that is closed
 * meanwhile only hides, so that its action finishes, and a failure becomes a toast.
 */
export function ActionDialog(props: ActionDialogProps) {
  const { variant = 'small', isReady = true, needsClick = false, isPending } = props
  const id = useId()
  const toasts = useToasts()
  const [isHidden, setIsHidden] = useState(false)
  const finish = useEffectEvent(() => {
    if (props.error) toasts.failure(failureOf(props.error))
    props.onClose()
  })
  useEffect(() => {
    if (isHidden && !isPending) finish()
  }, [isHidden, isPending])
  if (isHidden) return null
  const close = isPending ? () => setIsHidden(true) : props.onClose
  return (
    <Dialog
      title={props.title}
      titleIconVariant={props.isDanger ? 'warning' : undefined}
      variant={variant}
      onClose={close}
      aria-describedby={props.isQuestion ? `${id}-body` : undefined}
    >
      <ModalBody id={`${id}-body`}>
        <Form
          id={`${id}-form`}
          onSubmit={needsClick ? (event) => event.preventDefault() : props.onSubmit}
          noValidate
        >
          {props.children}
        </Form>
      </ModalBody>
      <ModalFooter className="hf-dialog-footer">
        <FailureAlert error={props.error} />
        <BusyButton
          {...(needsClick ? { onClick: props.onSubmit } : { type: 'submit', form: `${id}-form` })}
          variant={props.isAlarm ? 'danger' : props.isDanger ? 'warning' : 'primary'}
          isDisabled={!isReady}
          isBusy={isPending}
        >
          {props.confirm}
        </BusyButton>
        {props.actions}
        <Button variant="link" onClick={close}>
          {isPending ? <Trans>Close</Trans> : (props.dismiss ?? <Trans>Cancel</Trans>)}
        </Button>
      </ModalFooter>
    </Dialog>
  )
}
