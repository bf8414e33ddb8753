'use client'

import { t } from '@lingui/core/macro'
import { Button, Label, LabelGroup, TextInputGroupUtilities } from '@patternfly/react-core'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { SuggestInput } from '../../../components/forms/suggest-input.tsx'
import { useSettled } from '../../../components/hooks/use-settled.ts'
import { trpc } from '../../../lib/api.ts'
import { beginningFirst } from './person-rules.ts'

/** Offered at once; others are found by typing. */
const offeredMax = 12

export interface Picked {
  id: string
  name: string
  displayName: string
}

interface PersonPickerProps {
  label: string
  placeholder?: string
  picked: Picked[]
  onChange: (picked: Picked[]) => void
  /** One person at most. */
  isSingle?: boolean
  /** Ids that are not offered, because they are in already. */
  without?: ReadonlySet<string>
}

/** Finds people by typing a part of their name. Arrows choose, Enter takes, Backspace gives the last one back. */
export function PersonPicker({
  label,
  placeholder,
  picked,
  onChange,
  isSingle = false,
  without,
}: PersonPickerProps) {
  const [isOpen, setIsOpen] = useState(false)
  const [text, setText] = useState('')
  const settled = useSettled(text)
  const query = useQuery(
    trpc.people.list.queryOptions(
      { text: settled, status: 'active', limit: offeredMax * 4 },
      { enabled: isOpen },
    ),
  )
  const taken = new Set(picked.map((person) => person.id))
  const offered = beginningFirst(query.data?.rows ?? [], settled)
    .filter((person) => !taken.has(person.id) && without?.has(person.id) !== true)
    .slice(0, offeredMax)

  const take = ({ id, name, displayName }: Picked) => {
    onChange([...(isSingle ? [] : picked), { id, name, displayName }])
    setText('')
    // The open list would cover the dialog's buttons. Typing opens it again.
    setIsOpen(false)
  }
  const notice =
    query.data === undefined
      ? t`Loading…`
      : settled === ''
        ? t`No more people to choose from`
        : t`No people match “${{ text: settled }}”`

  return (
    <SuggestInput
      isRestricted
      label={label}
      placeholder={picked.length === 0 ? (placeholder ?? t`Type a name`) : ''}
      value={text}
      onChange={setText}
      isOpen={isOpen}
      onOpenChange={setIsOpen}
      suggestions={offered.map((person) => ({
        key: person.id,
        title: person.displayName,
        description: person.name,
        choose: () => take(person),
      }))}
      notice={notice}
      onBackspace={() => picked.length > 0 && onChange(picked.slice(0, -1))}
      before={
        picked.length > 0 && (
          <LabelGroup aria-label={t`${label}: selected`} numLabels={8}>
            {picked.map((person) => (
              <Label
                key={person.id}
                variant="outline"
                textMaxWidth="12rem"
                closeBtnAriaLabel={t`Remove ${{ name: person.displayName }}`}
                onClose={() => onChange(picked.filter((each) => each.id !== person.id))}
              >
                {person.displayName}
              </Label>
            ))}
          </LabelGroup>
        )
      }
      after={
        (text !== '' || picked.length > 0) && (
          <TextInputGroupUtilities>
            <Button
              variant="plain"
              icon={<TimesIcon />}
              aria-label={t`${label}: clear`}
              onClick={() => {
                setText('')
                onChange([])
              }}
            />
          </TextInputGroupUtilities>
        )
      }
    />
  )
}
