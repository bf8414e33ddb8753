'use client'

import { limits } from '@holdfast/api/contract/limits'
import type { PersonView } from '@holdfast/api/contract/people'
import { plural, t } from '@lingui/core/macro'
import { FormGroup, FormSelect, FormSelectOption } from '@patternfly/react-core'
import { useId, useState } from 'react'
import type { BulkAction } from '../../../components/bulk/bulk.ts'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { api } from '../../../lib/api.ts'
import { useAllowed, useSession } from '../../../session/use-session.ts'
import { useAllGroups } from '../groups/use-all-groups.ts'
import { LapsingResources } from '../ownership/lapsing-resources.tsx'
import { type BulkPersonAction, skipReason } from '../pickers/person-rules.ts'

type Words = Pick<BulkAction<PersonView>, 'title' | 'question' | 'body' | 'details' | 'isDanger'>

const accountActions: Record<BulkPersonAction, Words> = {
  unlock: {
    title: t`Unlock`,
    question: (count) => plural(count, { one: 'Unlock # account?', other: 'Unlock # accounts?' }),
  },
  resume: {
    title: t`Resume`,
    question: (count) => plural(count, { one: 'Resume # account?', other: 'Resume # accounts?' }),
  },
  endSessions: {
    title: t`End sessions`,
    question: (count) =>
      plural(count, { one: 'End all sessions of # account?', other: 'End all sessions of # accounts?' }),
    body: (
      <p>{t`Every browser, terminal and device is signed out within 1 second and must sign in again.`}</p>
    ),
  },
  suspend: {
    title: t`Suspend`,
    question: (count) => plural(count, { one: 'Suspend # account?', other: 'Suspend # accounts?' }),
    body: (
      <p>{t`All sessions end within 1 second, and sign-in is blocked. Messages and memberships are kept.`}</p>
    ),
    details: (people) => <LapsingResources people={people} />,
    isDanger: true,
  },
}

/** The bulk actions that the signed-in role may use on people. */
export function usePeopleBulk(): BulkAction<PersonView>[] {
  const session = useSession()
  const may = useAllowed()
  const [groupId, setGroupId] = useState('')
  const add = (people: readonly PersonView[]) =>
    api.groups.addMembers.mutate({ id: groupId, members: people.map(({ id }) => id) })
  const addToGroup: BulkAction<PersonView> = {
    key: 'addToGroup',
    title: t`Add to group`,
    question: (count) =>
      plural(count, { one: 'Add # account to a group?', other: 'Add # accounts to a group?' }),
    body: <GroupSelect value={groupId} onChange={setGroupId} />,
    isReady: groupId !== '',
    skip: ({ status }) => (status === 'erased' ? t`The account is erased.` : null),
    run: (person) => add([person]),
    // Each response lists the whole group, so one call per person would transfer a quadratic amount of data.
    batch: { size: limits.listRows, run: add },
  }
  return [
    ...(may('groups.addMembers') ? [addToGroup] : []),
    ...(Object.keys(accountActions) as BulkPersonAction[])
      .filter((key) => may(`people.${key}`))
      .map((key) => ({
        key,
        ...accountActions[key],
        skip: (person: PersonView) => skipReason(session, person, key),
        run: ({ id }: PersonView) => api.people[key].mutate({ id }),
      })),
  ]
}

function GroupSelect({ value, onChange }: { value: string; onChange: (id: string) => void }) {
  const id = useId()
  const groups = useAllGroups()
  return (
    <FormGroup label={t`Group`} fieldId={id}>
      <FormSelect id={id} value={value} onChange={(_event, chosen) => onChange(chosen)}>
        <FormSelectOption value="" label={groups.data?.length === 0 ? t`No groups yet` : t`Choose a group`} />
        {groups.data?.map((group) => (
          <FormSelectOption
            key={group.id}
            value={group.id}
            label={group.name}
            isDisabled={group.refusedChanges?.includes('add')}
          />
        ))}
      </FormSelect>
      <FailureAlert error={groups.error} onRetry={() => void groups.refetch()} />
    </FormGroup>
  )
}
