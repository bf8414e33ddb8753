'use client'
import type { DutyPerson, DutyRoleView } from '@holdfast/api/contract/duty'
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { containing } from '@holdfast/api/contract/fold-text'
import { t } from '@lingui/core/macro'
import { TextInput } from '@patternfly/react-core'
import { TimesIcon } from '@patternfly/react-icons/dist/esm/icons/times-icon'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import * as z from 'zod'
import { IconButton } from '../../../../components/chat/icon-button.tsx'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { CustomField, type FieldProps } from '../../../../components/forms/custom-field.tsx'
import { trpc } from '../../../../lib/api.ts'
import { personName } from '../../../../live/duty/duty-text.ts'
import css from '../../duty/duty.module.css'

const shownMembers = 8

export const peopleSchema = z
  .array(z.custom<DutyPerson>())
  .min(1, t`Choose at least one person.`)
  .max(dutyLimits.people)

interface PeopleFieldProps extends FieldProps<DutyPerson[]> {
  role: DutyRoleView
}

/** Members of the role's channel. In the search box, Enter adds the first match. */
export function PeopleField({ role, ...props }: PeopleFieldProps) {
  const { data, error } = useQuery(trpc.channels.get.queryOptions({ id: role.channel?.id ?? '' }))
  const [text, setText] = useState('')
  const isWanted = containing(text)
  const members = (data?.members ?? []).filter(
    (each) => !each.isProgram && !each.isSuspended && isWanted(`${each.displayName} ${each.name}`),
  )
  return (
    <CustomField {...props}>
      {({ control, value, onChange }) => {
        const matches = members
          .filter(({ id }) => !value.some((each) => each.id === id))
          .slice(0, shownMembers)
        const add = ({ id, name, displayName }: DutyPerson) => {
          onChange([...value, { id, name, displayName }])
          setText('')
        }
        return (
          <>
            <Chosen people={value} onChange={onChange} />
            <TextInput
              {...control}
              type="search"
              autoComplete="off"
              placeholder={t`Search members`}
              value={text}
              onChange={(_event, typed) => setText(typed)}
              onKeyDown={(event) => {
                if (event.key !== 'Enter') return
                event.preventDefault()
                if (text.trim() !== '' && matches[0]) add(matches[0])
              }}
            />
            <div className={css.matches}>
              {matches.map((person) => (
                <button
                  key={person.id}
                  type="button"
                  title={`@${person.name}`}
                  aria-label={t`Add ${{ name: person.displayName }}`}
                  onClick={() => add(person)}
                >
                  + <bdi>{person.displayName}</bdi>
                </button>
              ))}
              {data && members.length === 0 && t`No member of the role’s channel matches.`}
            </div>
            <FailureAlert error={error} />
          </>
        )
      }}
    </CustomField>
  )
}

function Chosen({ people, onChange }: { people: DutyPerson[]; onChange: (people: DutyPerson[]) => void }) {
  return (
    <ul>
      {people.map((person) => (
        <li key={person.id} className={css.chosen}>
          <span>{personName(person)}</span>
          <IconButton
            icon={<TimesIcon />}
            label={t`Remove ${{ name: person.displayName }}`}
            onClick={() => onChange(people.filter((each) => each !== person))}
          />
        </li>
      ))}
    </ul>
  )
}
