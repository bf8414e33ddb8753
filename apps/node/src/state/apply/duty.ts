/** Creates duty roles, and changes their plans and overrides. People are given by their IDs. */

import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { msg } from '@holdfast/api/contract/node-text'
import { dutyCreateRefusal, dutyQuotaRefusal } from '@holdfast/api/contract/permissions/duty'
import { demand } from '@holdfast/api/contract/permissions/refusal'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { admit, factsOf } from '../conversation.ts'
import { demandRole, storedRoles } from '../duty/admit.ts'
import { admitUpdate, demandHolders, demandPlanner, demandUnusedHandle } from '../duty/planning.ts'
import { type DutyRole, hasEnded, type RoleChanges } from '../duty/roles.ts'
import { deleteSetting, storeSetting } from '../store-setting.ts'

function audit(
  applying: Applying,
  actor: Actor,
  role: DutyRole,
  { action, ...detail }: { action: string } & Record<string, unknown>,
): void {
  applying.audit(actor, {
    action,
    target: role.channel,
    detail: { role: role.id, name: role.name, ...detail },
  })
}

const create: Handler<
  Pick<DutyRole, 'id' | 'name' | 'handle' | 'channel' | 'timeZone'> & { ringFirst: boolean }
> = (applying, { ringFirst, ...fields }, actor) => {
  const { directory } = applying
  const role: DutyRole = { ...fields, version: 1, shifts: [], overrides: [] }
  const ids = directory.settings.get('duty.roles')
  const { channel, person } = admit(
    'read',
    directory.channels.get(role.channel),
    directory.people.get(actor.id),
  )
  demand(dutyCreateRefusal(person, factsOf(channel, person)))
  demandUnusedHandle(directory, role)
  if (ids.includes(role.id)) refuse('conflict', msg`This duty role exists already.`)
  if (ids.length >= dutyLimits.roles)
    refuse('too-many', msg`A facility can have ${dutyLimits.roles} duty roles.`)
  const ownRoles = storedRoles(directory).filter(({ createdBy }) => createdBy === person.id)
  demand(dutyQuotaRefusal(person, ownRoles.length))
  role.createdBy = person.id
  const policy = directory.settings.get(`alarms.policy.${role.channel}`)
  const first = [...(policy.ringFirst ?? []).filter((id) => ids.includes(id)), role.id]
  if (ringFirst && first.length > dutyLimits.ringFirst)
    refuse('too-many', msg`A channel can ring ${dutyLimits.ringFirst} duty roles first.`)
  storeSetting(applying, `duty.role.${role.id}`, role)
  storeSetting(applying, 'duty.roles', [...ids, role.id])
  if (ringFirst) storeSetting(applying, `alarms.policy.${role.channel}`, { ...policy, ringFirst: first })
  audit(applying, actor, role, { action: 'duty.created', timeZone: role.timeZone, ringFirst })
}

const update: Handler<{
  role: string
  version?: number | undefined
  changes: RoleChanges
}> = (applying, { changes, ...p }, actor) => {
  const before = demandRole(applying.directory, p.role)
  demandPlanner(applying.directory, before, actor.id)
  const role = admitUpdate(applying.directory, before, changes, p.version)
  storeSetting(applying, `duty.role.${role.id}`, role)
  audit(applying, actor, role, { action: 'duty.changed', ...changes })
}

/** Escalation steps that name the role then reach its whole channel. */
const remove: Handler<{ role: string }> = (applying, p, actor) => {
  const role = demandRole(applying.directory, p.role)
  demandPlanner(applying.directory, role, actor.id)
  storeSetting(
    applying,
    'duty.roles',
    applying.directory.settings.get('duty.roles').filter((id) => id !== role.id),
  )
  deleteSetting(applying, `duty.role.${role.id}`)
  audit(applying, actor, role, { action: 'duty.removed' })
}

const addOverride: Handler<{
  role: string
  id: string
  people: string[]
  from: number
  until: number
  replaces?: string
}> = (applying, { role: roleId, ...override }, actor) => {
  const role = demandRole(applying.directory, roleId)
  demandPlanner(applying.directory, role, actor.id, override.people)
  demandHolders(applying.directory, role, override.people)
  const kept = role.overrides.filter((each) => !hasEnded(each, applying.at))
  if (kept.length >= dutyLimits.overrides)
    refuse('too-many', msg`A duty role can have ${dutyLimits.overrides} overrides.`)
  storeSetting(applying, `duty.role.${role.id}`, {
    ...role,
    overrides: [...kept, { ...override, at: applying.at }],
  })
  audit(applying, actor, role, { action: 'duty.override-added', ...override })
}

const removeOverride: Handler<{ role: string; id: string }> = (applying, p, actor) => {
  const role = demandRole(applying.directory, p.role)
  const override = role.overrides.find(({ id, isTaken }) => id === p.id && !isTaken)
  demandPlanner(applying.directory, role, actor.id, override?.people ?? [])
  const { id, people, from, until } =
    override ?? refuse('not-found', msg`This duty role has no such override.`)
  storeSetting(applying, `duty.role.${role.id}`, {
    ...role,
    overrides: role.overrides.filter((each) => each !== override),
  })
  audit(applying, actor, role, { action: 'duty.override-removed', id, people, from, until })
}

export const dutyHandlers = {
  'duty.create': { apply: create, by: 'person' },
  'duty.update': { apply: update, by: 'person' },
  'duty.updateCycle': { apply: update, by: 'person' },
  'duty.addCover': { apply: addOverride, by: 'person' },
  'duty.remove': { apply: remove, by: 'person' },
  'duty.addOverride': { apply: addOverride, by: 'person' },
  'duty.removeOverride': { apply: removeOverride, by: 'person' },
} satisfies Handlers
