'use client'
import { isLongWording, storedWording, type NewWording as Wording } from '@holdfast/api/contract/source-rules'
import { t } from '@lingui/core/macro'
import { useMutation, useQuery } from '@tanstack/react-query'
import { useId } from 'react'
import { Link } from '../../../components/link.tsx'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { api, trpc } from '../../../lib/api.ts'
import { failureOf } from '../../../lib/errors.ts'
import { formatList } from '../../../lib/format.ts'
import { paths } from '../../../lib/paths.ts'
import css from './alarms.module.css'
import { GuardedButton } from './guarded-button.tsx'
import { confirmedEffect, positionOf } from './wording-effect.ts'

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
    mutationFn: () => api.equipment.setWordings.mutate({ source, confirm: [storedWording(wording)] }),
    onSuccess: () => confirmed.refetch(),
    onError: (error) => toasts.failure(failureOf(error)),
  })
  if (confirmed.data === undefined) return null
  const position = positionOf(wording, confirmed.data.rules)
  const rule = confirmed.data.rules[position - 1]
  if (rule === undefined)
    return <p className={css.facts}>{t`The rule for this wording has been changed or removed.`}</p>
  if (confirmed.data.wordings.some((each) => each.id === wording.id))
    return <p className={css.facts}>{t`The wording is confirmed, so its rule now keeps this text quiet.`}</p>
  const phrases = rule.when.contains?.map((text) => t`“${text}”`) ?? []
  // The alarm may show less of a long text than the wording covers.
  const isLong = isLongWording(wording)
  return (
    <div className={css.wording}>
      <p id={id} className={css.facts}>
        {phrases.length > 0 && `${t`Rule ${position} looks for ${{ phrases: formatList(phrases) }}.`} `}
        {confirmedEffect({ position, action: wording.action }, rule.do)}{' '}
        {t`That can include the same words with other numbers. This alarm does not change.`}
      </p>
      {isLong ? (
        <Link href={paths.wordingReview()} tabIndex={props.tabIndex}>{t`Review this long wording`}</Link>
      ) : (
        <div className={css.buttons}>
          <GuardedButton
            {...props}
            aria-describedby={id}
            onClick={() => confirm.isPending || confirm.mutate()}
          >
            {t`Confirm wording`}
          </GuardedButton>
        </div>
      )}
    </div>
  )
}
