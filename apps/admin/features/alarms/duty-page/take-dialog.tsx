'use client'
import { nextShift } from '@holdfast/api/client/duty-plan/next-shift'
import type { DutyRoleView } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { FormGroup, FormSelect, FormSelectOption } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useId, useState } from 'react'
import { ConfirmDialog } from '../../../components/dialogs/confirm-dialog.tsx'
import { useNow } from '../../../components/hooks/use-now.ts'
import { trpc } from '../../../lib/api.ts'
import { formatDuration } from '../../../lib/format.ts'
import { holderNames, momentText } from '../../../live/duty/duty-text.ts'
import { endOfDuty } from '../../../live/duty/roles.ts'
import { reloadDuty, useDutyRoles } from '../../../live/duty/use-duty-roles.ts'
import { usePerform } from '../../../live/use-operation.ts'
import { useSession } from '../../../session/use-session.ts'

const durationsMs = [1, 2, 4, 8, 12, 24].map((hours) => hours * 3_600_000)

interface TakeDialogProps {
  role: DutyRoleView
  channel: string
  timeZone: string | undefined
  onClose: () => void
}

/** Says whom a take replaces and until when. It follows a handover that happens while it is open. */
export function TakeDialog({ role: opened, channel, timeZone, onClose }: TakeDialogProps) {
  const role = useDutyRoles().roles.find(({ id }) => id === opened.id) ?? opened
  const [id, now, perform, { personId }] = [useId(), useNow(), usePerform(), useSession()]
  const shift = nextShift(role, personId, now)
  // A stand-in who arrives early would otherwise lose the role when the shift begins.
  const [choice, setChoice] = useState(shift?.isImminent ? 'shift' : '0')
  const forMs = choice === 'shift' ? (shift?.forMs ?? 0) : Number(choice)
  const { data, isPending } = useQuery(
    trpc.duty.calendar.queryOptions({ role: role.id, days: 1, past: true }),
  )
  const plannedEnd = data?.takeUntil === undefined ? role.until : data.takeUntil
  const until = forMs === 0 ? plannedEnd : choice === 'shift' && shift ? shift.until : now + forMs
  const own = useQuery(trpc.duty.shifts.queryOptions({})).data?.shifts ?? []
  const end = endOfDuty(role.id, until, own)
  const replaced = role.holders.filter((each) => each.id !== personId)
  const take = async () => {
    await perform({ t: 'takeDuty', channel, role: role.id, ...(forMs > 0 && { forMs }) })
    void reloadDuty()
  }
  return (
    <ConfirmDialog
      title={t`Take “${{ name: role.name }}”?`}
      confirm={t`Take duty`}
      run={take}
      onClose={onClose}
    >
      <div aria-live="polite" aria-busy={isPending}>
        <p>
          <strong>
            {end === null
              ? t`You will be on duty until you release the role.`
              : t`You will be on duty until ${{ time: momentText(end, timeZone) }}.`}
          </strong>{' '}
          {end !== until && t`This includes your own next shift.`}
        </p>
        {replaced.length > 0 && (
          <p>{t`You replace ${{ names: holderNames(replaced) }}, who will be told.`}</p>
        )}
        {role.next &&
          (until ?? Infinity) > role.next.from &&
          !role.next.people.some(({ id }) => id === personId) && (
            <p>{t`From ${{ time: momentText(role.next.from, timeZone) }}, you replace ${{ names: holderNames(role.next.people) }}.`}</p>
          )}
        {role.holders.length === 0 && <p>{t`Nobody is on duty now.`}</p>}
      </div>
      <FormGroup label={t`Duration`} fieldId={id}>
        <FormSelect id={id} value={choice} onChange={(_event, value) => setChoice(value)}>
          <FormSelectOption
            value={0}
            label={plannedEnd === null ? t`Until released` : t`Until the next handover`}
          />
          {shift && <FormSelectOption value="shift" label={t`Until the end of the next shift`} />}
          {durationsMs.map((ms) => (
            <FormSelectOption key={ms} value={ms} label={formatDuration(ms)} />
          ))}
        </FormSelect>
      </FormGroup>
    </ConfirmDialog>
  )
}
