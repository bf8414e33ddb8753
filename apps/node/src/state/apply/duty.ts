/** Creates duty roles, and changes their plans and overrides. People are given by their IDs. */
import { dutyLimits } from '@holdfast/api/contract/duty-limits'
import { channelAliases, channelMention } from '@holdfast/api/contract/mentions'
import { managesAlarms } from '../alarm-policy.ts'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import type { Actor } from '../commands.ts'
import { admit, isMember } from '../conversation.ts'
import { canHold, demandRole, storedRoles } from '../duty/admit.ts'
import { type DutyRole, hasEnded } from '../duty/roles.ts'
import { deleteSetting, storeSetting } from '../store-setting.ts'

/** @param people of an override, which any member may change if it names only that member */
function demandPlanner(
  { directory }: Applying,
  role: DutyRole,
  actor: Actor,
  people?: readonly string[],
): void {
  const [channel, person] = [directory.channels.get(role.channel), directory.people.get(actor.id)]
  if (channel === undefined || person === undefined || !isMember(channel, person.no))
    refuse('forbidden', `You are not in the channel of the duty role "${role.name}".`)
  if (!managesAlarms(channel, person) && !people?.every((id) => id === person.id))
    refuse(
      'forbidden',
      `Only a manager of the channel may change ${people ? "other people's overrides" : 'its duty roles'}.`,
    )
}

function demandUnusedHandle({ directory }: Applying, { id, handle }: DutyRole): void {
  const other = storedRoles(directory).find((each) => each.handle === handle && each.id !== id)
  if (other !== undefined) refuse('conflict', `The duty role "${other.name}" exists already.`)
  const names = [channelMention, ...channelAliases, ...[...directory.groups.values()].map(({ name }) => name)]
  if (names.includes(handle) || directory.personNamed(handle) !== undefined)
    refuse('conflict', `@${handle} already mentions a person, a group or the channel. Choose another name.`)
}

function demandHolders({ directory }: Applying, role: DutyRole, people: readonly string[]): void {
  for (const id of people) {
    const person = directory.people.get(id)
    if (!canHold(directory, role, person))
      refuse(
        'bad-request',
        `${person?.name ?? id} cannot hold this role: only active people in #${directory.channels.get(role.channel)?.name} can.`,
      )
  }
}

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
  admit('change', directory.channels.get(role.channel), directory.people.get(actor.id))
  demandPlanner(applying, role, actor)
  demandUnusedHandle(applying, role)
  if (ids.includes(role.id)) refuse('conflict', 'This duty role exists already.')
  if (ids.length >= dutyLimits.roles)
    refuse('too-many', `A facility can have ${dutyLimits.roles} duty roles.`)
  const policy = directory.settings.get(`alarms.policy.${role.channel}`)
  const first = [...(policy.ringFirst ?? []).filter((id) => ids.includes(id)), role.id]
  if (ringFirst && first.length > dutyLimits.ringFirst)
    refuse('too-many', `A channel can ring ${dutyLimits.ringFirst} duty roles first.`)
  storeSetting(applying, `duty.role.${role.id}`, role)
  storeSetting(applying, 'duty.roles', [...ids, role.id])
  if (ringFirst) storeSetting(applying, `alarms.policy.${role.channel}`, { ...policy, ringFirst: first })
  audit(applying, actor, role, { action: 'duty.created', timeZone: role.timeZone, ringFirst })
}

const update: Handler<{
  role: string
  version?: number | undefined
  changes: Partial<Pick<DutyRole, 'name' | 'handle' | 'timeZone' | 'shifts'>>
}> = (applying, { changes, ...p }, actor) => {
  const before = demandRole(applying.directory, p.role)
  demandPlanner(applying, before, actor)
  if (p.version !== undefined && p.version !== before.version)
    refuse('conflict', 'Someone else changed this duty role; reload it and try again.')
  // A take without an end would hide the new plan.
  const overrides = before.overrides.filter(({ until }) => until !== null || !changes.shifts?.length)
  const role = { ...before, ...changes, overrides, version: before.version + 1 }
  if (role.handle !== before.handle) demandUnusedHandle(applying, role)
  // A suspended person may stay in the plan, so that the turns of the others do not move.
  const kept = new Set(before.shifts.flatMap(({ people }) => people))
  demandHolders(
    applying,
    role,
    role.shifts.flatMap(({ people }) => people).filter((id) => !kept.has(id)),
  )
  storeSetting(applying, `duty.role.${role.id}`, role)
  audit(applying, actor, role, { action: 'duty.changed', ...changes })
}

/** Escalation steps that name the role then reach its whole channel. */
const remove: Handler<{ role: string }> = (applying, p, actor) => {
  const role = demandRole(applying.directory, p.role)
  demandPlanner(applying, role, actor)
  storeSetting(
    applying,
    'duty.roles',
    applying.directory.settings.get('duty.roles').filter((id) => id !== role.id),
  )
  deleteSetting(applying, `duty.role.${role.id}`)
  audit(applying, actor, role, { action: 'duty.removed' })
}

const addOverride: Handler<{ role: string; id: string; people: string[]; from: number; until: number }> = (
  applying,
  { role: roleId, ...override },
  actor,
) => {
  const role = demandRole(applying.directory, roleId)
  demandPlanner(applying, role, actor, override.people)
  demandHolders(applying, role, override.people)
  const kept = role.overrides.filter((each) => !hasEnded(each, applying.at))
  if (kept.length >= dutyLimits.overrides)
    refuse('too-many', `A duty role can have ${dutyLimits.overrides} overrides.`)
  storeSetting(applying, `duty.role.${role.id}`, {
    ...role,
    overrides: [...kept, { ...override, at: applying.at }],
  })
  audit(applying, actor, role, { action: 'duty.override-added', ...override })
}

const removeOverride: Handler<{ role: string; id: string }> = (applying, p, actor) => {
  const role = demandRole(applying.directory, p.role)
  const override = role.overrides.find(({ id, isTaken }) => id === p.id && !isTaken)
  demandPlanner(applying, role, actor, override?.people ?? [])
  const { id, people, from, until } = override ?? refuse('not-found', 'This duty role has no such override.')
  storeSetting(applying, `duty.role.${role.id}`, {
    ...role,
    overrides: role.overrides.filter((each) => each !== override),
  })
  audit(applying, actor, role, { action: 'duty.override-removed', id, people, from, until })
}

export const dutyHandlers = {
  'duty.create': { apply: create, by: 'person', feature: 'dutyRoles' },
  'duty.update': { apply: update, by: 'person', feature: 'dutyRoles' },
  'duty.remove': { apply: remove, by: 'person', feature: 'dutyRoles' },
  'duty.addOverride': { apply: addOverride, by: 'person', feature: 'dutyRoles' },
  'duty.removeOverride': { apply: removeOverride, by: 'person', feature: 'dutyRoles' },
} satisfies Handlers
