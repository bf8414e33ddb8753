'use client'
import type { Wording } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useId } from 'react'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import css from './alarms.module.css'
import { GuardedButton } from './guarded-button.tsx'

interface NewWordingProps {
  source: string
  wording: Wording
  tabIndex: number | undefined
  position: number | undefined
}

/** Offers to confirm the wording of an alarm that a rule would otherwise have kept quiet. */
export function NewWording({ source, wording, ...props }: NewWordingProps) {
  const id = useId()
  const toasts = useToasts()
  // The message keeps its mark after the wording is confirmed.
  const confirmed = useQuery(trpc.equipment.wordings.queryOptions({ source }))
  const confirm = useMutation({
    mutationFn: () => api.equipment.setWordings.mutate({ source, confirm: [wording] }),
    onSuccess: () => confirmed.refetch(),
    onError: (error) => toasts.failure(failureOf(error)),
  })
  if (confirmed.data === undefined) return null
  if (confirmed.data.wordings.some((each) => each.id === wording.id))
    return <p className={css.facts}>{t`The wording is confirmed, so its rule now keeps this text quiet.`}</p>
  return (
    <div className={css.facts}>
      <p id={id}>
        {t`A rule would keep this text quiet if its wording were confirmed. After you confirm it, these words no longer ring, also with other numbers. This alarm does not change.`}
      </p>
      <div className={css.buttons}>
        <GuardedButton {...props} aria-describedby={id} onClick={() => confirm.isPending || confirm.mutate()}>
          {t`Confirm wording`}
        </GuardedButton>
      </div>
    </div>
  )
}
