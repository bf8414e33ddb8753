'use client'
import type { DutyPeriod, DutyPerson, DutyRoleView } from '@holdfast/api/contract/duty'
import { instantAt } from '@holdfast/api/contract/time-zone'
import { t } from '@lingui/core/macro'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import * as z from 'zod'
import { CheckboxField, SelectField } from '../../../../components/forms/choice-field.tsx'
import { FormDialog } from '../../../../components/forms/form-dialog.tsx'
import { TextField } from '../../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../../components/forms/use-schema-form.ts'
import { api, trpc } from '../../../../lib/api.ts'
import { nodeNow } from '../../../../lib/clock.ts'
import { reloadDuty } from '../../../../live/duty/use-duty-roles.ts'
import { dayMs, localDateTime } from '../../../../live/duty/zoned-time.ts'
import { useSession } from '../../../../session/use-session.ts'
import { PeopleField, peopleSchema } from './fields.tsx'
import css from './grid/grid.module.css'
import { LivePreview } from './preview.tsx'

const dateTime = z.string().min(1, t`Enter a date and time.`)
const schema = z.object({
  people: peopleSchema,
  from: dateTime,
  until: dateTime,
  isFromSecond: z.boolean(),
  isUntilSecond: z.boolean(),
  replaces: z.string(),
})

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
  const readings = (typed: string) => {
    const wallMs = Date.parse(`${typed}Z`)
    return Number.isNaN(wallMs) ? undefined : instantAt(wallMs, role.timeZone)
  }
  const isSecond = (at: number) => at >= (readings(local(at))?.second ?? Infinity)
  // A local time is ambiguous in the hour that a clock change repeats, so the node gets its instant.
  const exact = (typed: string, wantsSecond: boolean, initial: number) => {
    if (typed === local(initial) && wantsSecond === isSecond(initial)) return new Date(initial).toISOString()
    const { at, second } = readings(typed) ?? {}
    return at === undefined || second === undefined
      ? typed
      : new Date(wantsSecond ? second : at).toISOString()
  }
  const preset: DutyPerson[] = role.canManage ? [] : [{ id, name, displayName }]
  const overrideOf = ({
    people,
    from,
    until,
    isFromSecond,
    isUntilSecond,
    replaces,
  }: z.infer<typeof schema>) => ({
    people: people.map((person) => person.id),
    from: exact(from, isFromSecond, span.from),
    until: exact(until, isUntilSecond, span.until),
    ...(replaces !== '' && { replaces }),
  })
  const members = useQuery(trpc.channels.get.queryOptions({ id: role.channel?.id ?? '' })).data?.members ?? []
  // The holders of the period come first.
  const replaceable = new Map(
    [...(period?.people ?? role.holders), ...members.filter(({ isProgram }) => !isProgram)].map((each) => [
      each.id,
      each.displayName,
    ]),
  )
  const form = useSchemaForm({
    schema,
    values: {
      people: preset,
      from: local(span.from),
      until: local(span.until),
      isFromSecond: isSecond(span.from),
      isUntilSecond: isSecond(span.until),
      replaces: '',
    },
    send: async (values) => {
      await api.duty.addOverride.mutate({ role: role.id, ...overrideOf(values) })
      await reloadDuty()
      onClose()
    },
  })
  const typed = schema.safeParse(form.watch()).data
  return (
    <FormDialog variant="medium" form={form} title={t`Add override`} confirm={t`Save`} onClose={onClose}>
      {!role.canManage && <p>{t`You will be on duty. Only the channel’s managers can name other people.`}</p>}
      <SelectField
        field={form.field('replaces')}
        label={t`Replaces`}
        help={t`A cover for one person leaves the rest of the crew and the other shifts alone.`}
        options={[
          { value: '', label: t`Everyone on duty` },
          ...[...replaceable].map(([value, label]) => ({ value, label })),
        ]}
      />
      <div className={css.times}>
        <TextField
          type="datetime-local"
          field={form.field('from')}
          label={t`Start time`}
          help={role.timeZone}
        />
        <TextField type="datetime-local" field={form.field('until')} label={t`End time`} />
      </div>
      {readings(form.watch('from'))?.second !== undefined && (
        <CheckboxField
          field={form.field('isFromSecond')}
          label={t`The start time occurs twice on that day. Use the second one, after the clocks go back.`}
        />
      )}
      {readings(form.watch('until'))?.second !== undefined && (
        <CheckboxField
          field={form.field('isUntilSecond')}
          label={t`The end time occurs twice on that day. Use the second one, after the clocks go back.`}
        />
      )}
      {role.canManage && <PeopleField field={form.field('people')} label={t`People`} role={role} />}
      <LivePreview role={role} change={typed ? { override: overrideOf(typed) } : null} />
    </FormDialog>
  )
}
