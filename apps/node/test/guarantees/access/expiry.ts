/** Erasure and retention, which end a history. */

import { cutLink } from '../../edge-harness.ts'
import { eventually, testPassword } from '../../harness.ts'
import { settled } from '../../settled.ts'
import { escalatedTo, raise } from './escalation-operations.ts'
import { deviceChannel, type Facility, staff } from './facility.ts'
import { cancelAlarms, textOf } from './message-operations.ts'
import { addByName, type Channel, expire, get, revoke, updateMembers } from './model.ts'
import { judge, namedChannels, perform, performAs } from './operation.ts'

const dayMs = 86_400_000
/** The age of all messages at the end. */
const days = 3

/** The announcement channel keeps its own messages, but not the escalations of expired alarms. */
const expiringChannels = (f: Facility): Channel[] =>
  namedChannels(f).filter(({ kind }) => kind !== 'announcement')

/** During an outage, the helpdesk writes at the site to a channel from which the core has removed it. */
export async function rejectQueuedMessage(f: Facility): Promise<string> {
  const { name } = f.random.pick(expiringChannels(f).filter((each) => each.name !== f.unreplicated))
  const [sender, marker, { channels }] = [staff.helpdesk, f.newMarker(), f.as(staff.owner)]
  const change = { id: f.id(name), members: [sender] }
  await channels.addMembers.mutate(change)
  await f.replicate()
  const client = await f.edge.node.raw()
  await client.authenticate(f.tokenOf(sender))
  await cutLink(f.edge)
  await channels.removeMembers.mutate(change)
  judge(
    f,
    `${sender} queues ${marker}`,
    true,
    await perform(f, client, name, { t: 'send', body: textOf(marker) }),
  )
  client.terminate()
  f.edge.line.repair()
  // The site shows a queued message until the core has rejected it.
  await settled(f.core, f.edge.node)
  f.model.undelivered.push({ channel: name, sender, markers: [marker] })
  return `${marker} of ${sender} does not reach ${name}`
}

/** The node writes a visitor's name into escalations, as a sender, a caller for help and a missing person. */
export async function eraseVisitor(f: Facility): Promise<string> {
  const [api, channel] = [f.as(staff.owner), get(f.model.channels, deviceChannel)]
  const [name, displayName] = [f.newAuditedMarker(), f.newAuditedMarker()]
  const { id } = await api.people.add.mutate({ name, displayName, role: 'member', password: testPassword })
  f.model.names.push(name, displayName)
  f.addAccount(id, { name, kind: 'person', role: 'member' })
  f.addCredential(name, 'session', (await f.core.signIn(name)).token)
  await cancelAlarms(f, Infinity)
  await api.channels.addMembers.mutate({ id: f.id(channel.name), members: [name] })
  addByName(f.model, channel, name, staff.owner)
  await api.alarmPolicy.set.mutate({ channel: channel.name, steps: [{ people: [staff.helpdesk] }] })
  await escalatedTo(f, staff.helpdesk, await raise(f, channel, { sender: name }))
  await escalatedTo(f, staff.helpdesk, await raise(f, channel, { from: 'all' }))
  const rollCall = await raise(f, channel, { from: 'all', withinMs: dayMs })
  await performAs(f, name, channel.name, { t: 'acknowledge', seq: rollCall.seq, answer: 'help' })
  await escalatedTo(f, staff.helpdesk, rollCall)
  await api.alarmPolicy.set.mutate({ channel: channel.name, steps: [] })
  await f.replicate()
  f.onWritten()
  await api.people.erase.mutate({ id })
  f.model.names = []
  revoke(f.model, name, () => true)
  channel.named.delete(name)
  updateMembers(f.model, staff.owner)
  await cancelAlarms(f, Infinity)
  return `${name}, called ${displayName}, is erased`
}

/** Moves the core's clock, and waits until the channels are empty. */
async function letExpire(f: Facility, channels: readonly Channel[]): Promise<string> {
  const api = f.as(staff.owner)
  f.clock.jump(days * dayMs)
  await eventually('the confirmed time', () =>
    api.time.confirm.mutate({ at: Date.now() + days * dayMs }).catch(() => null),
  )
  for (const { name, readsFrom } of channels) {
    const reader = [...readsFrom.keys()].find((each) => f.model.accounts.has(each) && f.hasToken(each))
    const isEmpty = async () => {
      const page = await f
        .as(reader ?? '')
        .messages.page.query({ channel: f.id(name) })
        .catch(() => null)
      return !JSON.stringify(page).includes(textOf(''))
    }
    if (reader) await eventually(`the expiry of ${name}`, isEmpty)
    expire(f.model, name)
  }
  // Every silence has ended by now.
  for (const silence of f.model.silences) silence.isActive = false
  return `after ${days} days, ${channels.map(({ name }) => name).join(', ')} are empty`
}

export async function expireChannels(f: Facility): Promise<string> {
  const channels = expiringChannels(f)
  await cancelAlarms(f, Infinity)
  for (const { name } of channels)
    await f.as(staff.owner).channels.update.mutate({ id: f.id(name), retentionDays: 1 })
  return letExpire(f, channels)
}

export async function expireDirectConversations(f: Facility): Promise<string> {
  const { settings } = f.as(staff.owner)
  const { version } = await settings.get.query()
  await settings.update.mutate({ version, defaultRetentionDays: 1, directRetention: true })
  return letExpire(
    f,
    [...f.model.channels.values()].filter(({ kind }) => kind === 'direct'),
  )
}
