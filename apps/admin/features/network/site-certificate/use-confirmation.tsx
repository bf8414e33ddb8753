'use client'

import { needsConfirmation } from '@holdfast/api/contract/certificate'
import { t } from '@lingui/core/macro'
import { Checkbox } from '@patternfly/react-core'
import { useId, useState } from 'react'

/** Offers a confirmation after the node has refused a change as risky. It applies only to the refused input. */
export function useConfirmation() {
  const id = useId()
  const [refused, setRefused] = useState<string | null>(null)
  const [isChecked, setIsChecked] = useState(false)

  async function send<Input>(
    input: Input,
    mutate: (input: Input & { confirm: boolean }) => Promise<unknown>,
  ) {
    const text = JSON.stringify(input)
    try {
      await mutate({ ...input, confirm: isChecked && text === refused })
    } catch (error) {
      setRefused(needsConfirmation(error) ? text : null)
      setIsChecked(false)
      throw error
    }
  }

  const checkbox = refused !== null && (
    <Checkbox
      id={id}
      label={t`Confirm the change, although clients may be locked out`}
      isChecked={isChecked}
      onChange={(_event, checked) => setIsChecked(checked)}
    />
  )
  return { send, checkbox }
}
