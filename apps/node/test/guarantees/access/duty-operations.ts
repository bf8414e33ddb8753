/** Operations on duty roles and maintenance silences. Each named channel has 1 role, which its alarms do not ring first. */
import { nextId } from '../../raw-client.ts'
import { always, assertChangeDays, assertInvalidPlansRefused, dayAndNight } from '../duty/plans.ts'
import { type Facility, people, staff } from './facility.ts'
import { searchWord } from './message-operations.ts'
import { addMessage, canHold, type DutyRole, get, holderOf, type Model, takeRole } from './model.ts'
import {
  choose,
  judge,
  namedChannels,
  type Operation,
  perform,
  performAs,
  unlessRefused,
} from './operation.ts'
import { settles } from './reader.ts'

/** Longer than a run. */
export const dutyLengthMs = 6 * 3_600_000

/** Longer than the 12 hours for which a member may shelve a fault. */
const maintenanceMs = 13 * 3_600_000

const pickRole = (f: Facility): DutyRole => f.random.pick([...f.model.dutyRoles.values()])
const candidates = (f: Facility, role: DutyRole) => people.filter((name) => canHold(f.model, role, name))
const manages = (f: Facility, role: DutyRole, name: string) =>
  canHold(f.model, role, name) &&
  (get(f.model.channels, role.channel).roles.get(name) === 'manager' ||
    get(f.model.accounts, name).role !== 'member')
/** Signed-in people without an administrative role, whose rights thus come from the channel alone. */
const actors = (f: Facility) =>
  people.filter((name) => f.hasToken(name) && get(f.model.accounts, name).role === 'member')

const takeFrame = (f: Facility, { name }: DutyRole) => ({
  t: 'takeDuty',
  role: f.id(name),
  forMs: dutyLengthMs,
})
/** It names a key and is short, so it counts as shelving. */
const silenceFrame = (reason: string) => ({ t: 'silence', key: nextId(), forMs: dutyLengthMs, reason })

export async function createRoles(f: Facility): Promise<void> {
  const api = f.as(staff.owner)
  for (const { name: channel, readsFrom } of namedChannels(f)) {
    const [name, planned] = [`duty-${channel}`, f.random.pick(people.filter((each) => readsFrom.has(each)))]
    const { id: role } = await api.duty.create.mutate({ name, channel, timeZone: 'UTC', ringFirst: false })
    await api.duty.update.mutate({ role, ...dayAndNight(staff.owner, planned) })
    await assertChangeDays(api, role, staff.owner, planned)
    await api.duty.update.mutate({ role, shifts: always(planned) })
    f.ids.set(name, role)
    f.model.dutyRoles.set(channel, { name, channel, marker: f.newMarker(), claims: [{ person: planned }] })
  }
}

/** Compares the holders that a node lists with the model. */
export async function checkHolders(f: Facility, place: 'core' | 'edge', model: Model): Promise<void> {
  const api = (place === 'core' ? f.core : f.edge.node).api(f.tokenOf(staff.owner))
  for (const role of model.dutyRoles.values()) {
    if (place === 'edge' && role.channel === f.unreplicated) continue
    const expected = holderOf(model, role) ?? ''
    const listed = async () =>
      String((await api.duty.list.query()).roles.find(({ name }) => name === role.name)?.people)
    if (!(await settles(f, async () => (await listed()) === expected)))
      f.violations.push(
        `wrong holder: ${role.name} at the ${place} has "${await listed()}" instead of "${expected}"`,
      )
  }
}

/**
 * During an outage, a member takes the channel's role at the core. Then the owner takes it at the site, and starts a silence.
 * @returns a function that applies the site's changes to a model
 */
export async function actOnBothSides(f: Facility, channel: string): Promise<(model: Model) => void> {
  const role = get(f.model.dutyRoles, channel)
  const rival = candidates(f, role).find((name) => f.hasToken(name))
  if (rival && (await performAs(f, rival, role.channel, takeFrame(f, role)))) takeRole(role, rival)
  const [marker, id] = [f.newAuditedMarker(), nextId()]
  for (const frame of [takeFrame(f, role), { ...silenceFrame(marker), id }])
    judge(f, `${frame.t} at the site`, true, await perform(f, f.siteClient, channel, frame))
  return (model) => {
    takeRole(get(model.dutyRoles, channel), staff.owner)
    model.silences.push({ id, channel, marker, at: model.clock++, isActive: true })
  }
}

export const dutyOperations = {
  async takeDuty(f) {
    const [role, lines] = [pickRole(f), [] as string[]]
    for (const name of actors(f)) {
      const isDone = await performAs(f, name, role.channel, takeFrame(f, role))
      if (isDone) takeRole(role, name)
      lines.push(judge(f, `${name} takes ${role.name}`, canHold(f.model, role, name), isDone))
    }
    return lines.join('; ')
  },

  /** All overrides of a role overlap. */
  async override(f) {
    const [role, lines] = [pickRole(f), [] as string[]]
    const until = new Date(Date.now() + dutyLengthMs).toISOString()
    for (const name of [...actors(f), staff.owner]) {
      const person = choose(f, candidates(f, role))
      if (!person) return null
      const added = await unlessRefused(
        f.as(name).duty.addOverride.mutate({ role: role.name, people: [person], until }),
      )
      if (added) role.claims.push({ person })
      const isAllowed = name === person || manages(f, role, name)
      lines.push(judge(f, `${name} overrides ${role.name} with ${person}`, isAllowed, added !== null))
    }
    return lines.join('; ')
  },

  async refusedPlans(f) {
    const role = pickRole(f)
    await assertInvalidPlansRefused(f.as(staff.owner), role.name, staff.owner, staff.helpdesk)
    for (const name of [...actors(f), staff.helpdesk].filter((each) => !manages(f, role, each))) {
      const saved = await unlessRefused(f.as(name).duty.update.mutate({ role: role.name, shifts: [] }))
      judge(f, `${name} plans ${role.name}`, false, saved !== null)
    }
    return `invalid and unauthorized plans for ${role.name}`
  },

  /** In any channel: a holder who is not in it must not get the text. */
  async mentionRole(f) {
    const [role, { name: channel, readsFrom }] = [pickRole(f), f.random.pick(namedChannels(f))]
    const [holder, marker] = [holderOf(f.model, role), f.newMarker()]
    if (!holder) return null
    const text = `${marker} ${searchWord} @${role.name}`
    const { seq } = await f.as(staff.owner).messages.post.mutate({ channel: f.id(channel), text })
    const mentioned = readsFrom.has(holder) ? [holder] : []
    addMessage(f.model, { channel, sender: staff.owner, markers: [marker], seq, mentioned })
    return `${marker} in ${channel} mentions ${role.name}, held by ${holder}`
  },

  async silence(f) {
    const [role, lines] = [pickRole(f), [] as string[]]
    const { channel } = role
    for (const name of [...actors(f), staff.owner]) {
      const [marker, id] = [f.newAuditedMarker(), nextId()]
      const isDone = await performAs(f, name, role.channel, { ...silenceFrame(marker), id })
      if (isDone) f.model.silences.push({ id, channel, marker, at: f.model.clock++, isActive: true })
      lines.push(
        judge(f, `${name} starts the silence ${marker} in ${channel}`, canHold(f.model, role, name), isDone),
      )
      if (manages(f, role, name)) continue
      const maintenance = { ...silenceFrame(f.newMarker()), forMs: maintenanceMs }
      judge(
        f,
        `${name} starts maintenance in ${channel}`,
        false,
        await performAs(f, name, role.channel, maintenance),
      )
    }
    return lines.join('; ')
  },

  async endSilence(f) {
    const silence = f.model.silences.filter(({ isActive }) => isActive).at(-2)
    if (!silence) return null
    const role = get(f.model.dutyRoles, silence.channel)
    silence.isActive = false
    const isDone = await performAs(f, staff.owner, role.channel, { t: 'endSilence', silence: silence.id })
    return judge(f, `the silence ${silence.marker} is ended`, true, isDone)
  },
} satisfies Record<string, Operation>
