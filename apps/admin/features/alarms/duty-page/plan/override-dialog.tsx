'use client'
import type { DutyPeriod, DutyPerson, DutyRoleView } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { useState } from 'react'
import * as z from 'zod'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api } from '../../../../lib/api.ts'
import { nodeNow } from '../../../../lib/clock.ts'
import { useSession } from '../../../../session/use-session.ts'
import { reloadDuty } from '../../duty/use-duty-roles.ts'
import { dayMs, localDateTime } from '../../duty/zoned-time.ts'
import { PeopleField, peopleSchema, TimeField } from './fields.tsx'

const dateTime = z.string().min(1, t`Enter a date and time.`)
const schema = z.object({ people: peopleSchema, from: dateTime, until: dateTime })

/** @param period the calendar's period to cover; by default the next 24 h */
export function OverrideDialog({
  role,
  period,
  onClose,
}: {
  role: DutyRoleView
  period: DutyPeriod | undefined
  onClose: () => void
}) {
  const { personId: id, name, displayName } = useSession()
  const [span] = useState(() => period ?? { from: nodeNow(), until: nodeNow() + dayMs })
  const local = (at: number) => localDateTime(at, role.timeZone)
  // A local time is ambiguous in the hour that a clock change repeats, so an unchanged field sends its instant.
  const exact = (typed: string, at: number) => (typed === local(at) ? new Date(at).toISOString() : typed)
  const preset: DutyPerson[] = role.canManage ? [] : [{ id, name, displayName }]
  const form = useSchemaForm({
    schema,
    values: { people: preset, from: local(span.from), until: local(span.until) },
    send: async ({ people, from, until }) => {
      await api.duty.addOverride.mutate({
        role: role.id,
        people: people.map((person) => person.id),
        from: exact(from, span.from),
        until: exact(until, span.until),
      })
      await reloadDuty()
      onClose()
      return undefined
    },
  })
  return (
    <FormDialog form={form} title={t`Add override`} confirm={t`Save`} onClose={onClose}>
      <p>
        {role.canManage
          ? t`These people replace the planned holders. If overrides overlap, the newest applies.`
          : t`You replace the planned holders. Only the channel’s managers can name other people.`}
      </p>
      <TimeField
        type="datetime-local"
        field={form.field('from')}
        label={t`Start time`}
        help={role.timeZone}
      />
      <TimeField type="datetime-local" field={form.field('until')} label={t`End time`} />
      {role.canManage && <PeopleField field={form.field('people')} label={t`People`} role={role} />}
    </FormDialog>
  )
}
