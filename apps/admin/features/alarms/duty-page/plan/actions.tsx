'use client'
/** Opens the dialogs that change a role. They load on demand. */
import type { DutyCalendar, DutyPeriod, DutyPlanView, DutyRoleView } from '@holdfast/api/contract/duty'
import { t } from '@lingui/core/macro'
import { lazy } from 'react'
import { Confirm } from '../../../../components/chat/confirm.tsx'
import { showDialog } from '../../../../components/chat/dialogs.tsx'
import { api } from '../../../../lib/api.ts'
import { changeQuery } from '../../../../lib/navigation/page-query.ts'
import { paths } from '../../../../lib/paths.ts'
import { reloadDuty } from '../../../../live/duty/use-duty-roles.ts'

const loadRoleDialogs = () => import('./role-dialogs.tsx')
const CreateDialog = lazy(async () => ({ default: (await loadRoleDialogs()).CreateDialog }))
const EditDialog = lazy(async () => ({ default: (await loadRoleDialogs()).EditDialog }))
const PlanDialog = lazy(async () => ({ default: (await import('./plan-dialog.tsx')).PlanDialog }))
const OverrideDialog = lazy(async () => ({ default: (await import('./override-dialog.tsx')).OverrideDialog }))

export const createRole = (): void => showDialog((close) => <CreateDialog onClose={close} />)

export const editRole = (calendar: DutyCalendar): void =>
  showDialog((close) => <EditDialog calendar={calendar} onClose={close} />)

export const editPlan = (role: DutyRoleView, view: DutyPlanView): void =>
  showDialog((close) => <PlanDialog role={role} view={view} onClose={close} />)

export const addOverride = (role: DutyRoleView, period?: DutyPeriod): void =>
  showDialog((close) => <OverrideDialog role={role} period={period} onClose={close} />)

export const confirmRemoval = (title: string, text: string, run: () => Promise<unknown>): void =>
  showDialog((close) => (
    <Confirm isDanger title={title} confirm={t`Remove`} run={run} onClose={close}>
      <p>{text}</p>
    </Confirm>
  ))

export const removeRole = ({ id, name }: DutyRoleView): void =>
  confirmRemoval(
    t`Remove “${name}”?`,
    t`Its plan and overrides are deleted, and alarms no longer ring its holder first. Any escalation step that names this role then rings the role’s whole channel.`,
    async () => {
      await api.duty.remove.mutate({ role: id }).finally(reloadDuty)
      changeQuery(paths.duty(), { replace: true })
    },
  )
