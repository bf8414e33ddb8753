'use client'
import type { EscalationTarget } from '@holdfast/api/contract/alarm-policy'
import { containing } from '@holdfast/api/contract/fold-text'
import { allowed } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'
import { TextInput } from '@patternfly/react-core'
import { useState } from 'react'
import { CustomField } from '../../../components/forms/custom-field.tsx'
import type { FormField } from '../../../components/forms/use-schema-form.ts'
import { formatList } from '../../../lib/format.ts'
import { useDutyRoles } from '../../../live/duty/use-duty-roles.ts'
import { useDirectory } from '../../../live/people/use-directory.ts'
import { useLive } from '../../../live/use-messaging.tsx'
import css from './alarm-policy.module.css'
import { targetTitle } from './target-text.ts'

const shownTargets = 50

/** The saved targets, the channels in which the user may post with their duty roles, and the people who can read messages. */
function useCandidates(saved: EscalationTarget[]): EscalationTarget[] {
  const channels = [...useLive((state) => state.channels).values()]
    .filter(({ kind, mayPost }) => kind !== 'direct' && mayPost)
    .map(({ id, name }) => ({ kind: 'channel' as const, id, name, displayName: name, problem: null }))
  const roles = useDutyRoles()
    .roles.filter((role) => channels.some(({ id }) => id === role.channel?.id))
    .map(({ id, handle, name }) => ({
      kind: 'role' as const,
      id,
      name: handle,
      displayName: name,
      problem: null,
    }))
  const people = useDirectory()
    .people.filter(
      ({ kind, status, role }) => kind === 'person' && status === 'active' && allowed('frame.sync', role),
    )
    .map(({ id, name, displayName }) => ({ kind: 'person' as const, id, name, displayName, problem: null }))
  return [
    ...saved,
    ...[...roles, ...channels, ...people].filter(({ id }) => !saved.some((each) => each.id === id)),
  ]
}

export function TargetsField(props: { field: FormField<EscalationTarget[]>; saved: EscalationTarget[] }) {
  const [text, setText] = useState('')
  const isWanted = containing(text.trim().replace(/^[#@]/, ''))
  const matches = useCandidates(props.saved)
    .filter((target) => isWanted(`${targetTitle(target)} ${target.name ?? ''}`))
    .slice(0, shownTargets)
  return (
    <CustomField
      field={props.field}
      label={t`Duty roles, channels and people`}
      help={t`They receive the text of the alarm, even if they are not in this channel.`}
    >
      {({ control, value, onChange }) => (
        <>
          <TextInput
            {...control}
            type="search"
            autoComplete="off"
            placeholder={t`Search for a channel or person`}
            value={text}
            onChange={(_event, typed) => setText(typed)}
          />
          <div className={css.targets}>
            {matches.map((target) => {
              const others = value.filter(({ id }) => id !== target.id)
              const isChosen = others.length < value.length
              return (
                <label key={target.id}>
                  <input
                    type="checkbox"
                    checked={isChosen}
                    onChange={() => onChange(isChosen ? others : [...others, target])}
                  />
                  <bdi>{targetTitle(target)}</bdi> {target.kind === 'role' && <small>{t`Duty role`}</small>}
                  {target.kind === 'person' && target.name !== null && (
                    <small dir="auto">@{target.name}</small>
                  )}
                </label>
              )
            })}
            {matches.length === 0 && <p>{t`No channel or person matches.`}</p>}
          </div>
          <p aria-live="polite">
            {value.length > 0 && t`Selected: ${{ targets: formatList(value.map(targetTitle)) }}`}
          </p>
        </>
      )}
    </CustomField>
  )
}
