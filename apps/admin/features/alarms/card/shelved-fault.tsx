'use client'
import type { Entry } from '@holdfast/api/contract/frames'
import { useContext, useEffect } from 'react'
import { shorten } from '../../../lib/text/shorten.ts'
import { AlarmsContext, useAlarms } from '../../../live/alarms/use-alarms.ts'
import { useEntryText } from '../../../live/use-entry-text.ts'
import css from './lists.module.css'

const previewCharacters = 200

/** Below a notice of shelving: the current text of its alarm. The notice stores only a reference, so no copy outlives the message. */
export function ShelvedFault({ notice: { data } }: { notice: Entry }) {
  const store = useContext(AlarmsContext)
  const target = data?.shelves
  const alarm = useAlarms(() => target && store?.of(target))
  const text = useEntryText(alarm?.text ?? '', alarm)
  useEffect(() => target && store?.lookUp(target), [store, target])
  return text !== '' && <bdi className={css.shelved}>{shorten(text, previewCharacters, 1)}</bdi>
}
