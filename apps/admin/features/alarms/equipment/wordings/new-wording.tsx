'use client'

import type { InputOutcome, SourceRulesView } from '@holdfast/api/contract/equipment'
import { t } from '@lingui/core/macro'
import { Button } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useId } from 'react'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { StatusLabel } from '../../../../components/status-label.tsx'
import { confirmedEffect } from '../../card/wording-effect.ts'
import css from '../source/source.module.css'
import { confirmWordings, refreshWordings } from './set-wordings.ts'

interface NewWordingProps {
  view: SourceRulesView
  /** From a preview, so it refers to the current rules, and the user may change them. */
  wording: NonNullable<InputOutcome['newWording']>
}

export function NewWording({ view, wording }: NewWordingProps) {
  const id = useId()
  const confirm = useMutation({
    mutationFn: () => confirmWordings(view.source.id, [wording]),
    onSuccess: refreshWordings,
  })
  return (
    <div className={css.wording}>
      <StatusLabel status="info">{t`New wording`}</StatusLabel>{' '}
      <Button
        variant="link"
        isInline
        aria-describedby={id}
        isDisabled={confirm.isPending}
        onClick={() => confirm.mutate()}
      >{t`Confirm`}</Button>
      <div id={id} className={css.detail}>
        {confirmedEffect(wording, view.rules[wording.position - 1]?.do)}
      </div>
      <FailureAlert error={confirm.error} />
    </div>
  )
}
