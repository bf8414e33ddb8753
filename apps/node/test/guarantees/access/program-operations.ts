/** Attempts to stop, divert or subscribe to the alarms of a source. Only those who manage tokens may do so. */
import { deviceChannel, type Facility, programs, staff } from './facility.ts'
import { appoint } from './membership-operations.ts'
import { stored, textOf } from './message-operations.ts'
import { addByName, addMessage, type Channel, get, updateMembers } from './model.ts'
import {
  entriesAddedBy,
  judge,
  namedChannels,
  type Operation,
  performAs,
  unlessRefused,
} from './operation.ts'

const dayMs = 86_400_000
const alertSender = 'holdfast-alerts'

const otherChannel = (f: Facility): Channel =>
  f.random.pick(
    namedChannels(f).filter(({ name, kind }) => name !== deviceChannel && kind !== 'announcement'),
  )

async function assignDevice(f: Facility, channel: Channel): Promise<void> {
  await f.as(staff.owner).channels.addMembers.mutate({ id: f.id(channel.name), members: [programs.device] })
  addByName(f.model, channel, programs.device, staff.owner)
}

export const programOperations = {
  async disconnectDevice(f) {
    const channel = otherChannel(f)
    const manager = await appoint(f, channel, 'manager')
    if (!manager) return null
    await assignDevice(f, channel)
    const remove = (actor: string) =>
      f.as(actor).channels.removeMembers.mutate({ id: f.id(channel.name), members: [programs.device] })
    const line = `${manager} removes ${programs.device} from ${channel.name}`
    const isDone = (await unlessRefused(remove(manager))) !== null
    if (isDone) return judge(f, line, false, true)
    const entries = await entriesAddedBy(f, channel.name, () => remove(staff.owner))
    if (!entries.some(({ kind, body }) => kind === 'notice' && body.includes(programs.device)))
      f.violations.push(`missing: a notice in ${channel.name} that ${programs.device} is disconnected`)
    channel.named.delete(programs.device)
    channel.roles.delete(programs.device)
    updateMembers(f.model, staff.owner)
    return `${line}: refused; the owner removes it`
  },

  /** A source that is a mere member of an announcement channel cannot post there. */
  async demoteDevice(f) {
    const channel = get(f.model.channels, 'news')
    const manager = await appoint(f, channel, 'manager')
    if (!manager) return null
    await assignDevice(f, channel)
    const setRole = (actor: string, role: 'member' | 'poster') =>
      f
        .as(actor)
        .channels.setMemberRole.mutate({ id: f.id(channel.name), person: f.id(programs.device), role })
    await setRole(staff.owner, 'poster')
    channel.roles.set(programs.device, 'poster')
    const isDone = (await unlessRefused(setRole(manager, 'member'))) !== null
    return judge(f, `${manager} demotes ${programs.device} in ${channel.name}`, false, isDone)
  },

  async silenceAlerts(f) {
    const channel = otherChannel(f)
    const manager = await appoint(f, channel, 'manager')
    if (!manager) return null
    const { alerts, messages } = f.as(staff.owner)
    const version = async () => (await alerts.config.query()).version
    const target = { kind: 'channel', channel: f.id(channel.name) } as const
    const rule = { name: 'Ring', minLevel: 'alert', delaySeconds: 3600, target } as const
    await alerts.saveRule.mutate({ version: await version(), rule })
    const id = (await alerts.config.query()).rules[0]?.id ?? ''
    await alerts.test.mutate({ id })
    const { entries } = await messages.page.query({ channel: target.channel })
    const silence = { t: 'silence', source: entries.at(-1)?.from, forMs: 7 * dayMs, reason: 'Too loud' }
    const isDone = await performAs(f, manager, channel.name, silence)
    await alerts.removeRule.mutate({ version: await version(), id })
    return judge(f, `${manager} silences ${alertSender} in ${channel.name}`, false, isDone)
  },

  /** A new program reports a failure, which only its assigned channel may show. */
  async subscribeToHeartbeat(f) {
    const [core, other] = [get(f.model.channels, deviceChannel), otherChannel(f)]
    const outsider = await appoint(f, other, 'manager')
    if (!outsider) return null
    const [{ tokens }, name, marker] = [f.as(staff.owner), `camera-${f.model.clock}`, f.newMarker()]
    const { token } = await tokens.create.mutate({
      name,
      channels: [core.name],
      can: ['post'],
      expectEveryMs: 30 * dayMs,
    })
    await unlessRefused(f.as(outsider).channels.addMembers.mutate({ id: f.id(other.name), members: [name] }))
    const beat = (suffix: string, body = '') =>
      f.core.http().call(`/api/v1/heartbeat/${token}${suffix}`, { method: 'POST', body })
    await beat('/fail', textOf(marker))
    const { seq } = await stored(f, staff.owner, core.name, marker)
    addMessage(f.model, { channel: core.name, sender: name, markers: [marker], seq, alarm: 'closed' })
    await performAs(f, staff.owner, core.name, { t: 'acknowledge', seq })
    await beat('')
    await stored(f, staff.owner, core.name, `${name} has reported a success`)
    return `${outsider} adds ${name} to ${other.name}, and it reports ${marker}`
  },
} satisfies Record<string, Operation>

/** It waits for the shortest heartbeat interval, so it runs only once. */
export async function deleteHeartbeatAlarm(f: Facility): Promise<string> {
  const [{ tokens }, name] = [f.as(staff.owner), 'dead-sensor']
  const manager = await appoint(f, get(f.model.channels, deviceChannel), 'manager')
  if (!manager) return 'no member is signed in'
  await tokens.create.mutate({ name, channels: [deviceChannel], can: ['post'], expectEveryMs: 10_000 })
  const { seq } = await stored(f, staff.owner, deviceChannel, `Heartbeat missing: ${name}`)
  const isDone = await performAs(f, manager, deviceChannel, { t: 'delete', seq })
  await performAs(f, staff.owner, deviceChannel, { t: 'acknowledge', seq })
  await tokens.setHeartbeat.mutate({ program: name, expectEveryMs: null })
  return judge(f, `${manager} deletes the alarm of ${name}`, false, isDone)
}
