/** Escalations: their targets are checked when they are used, and their copies follow the alarm. */
import { setTimeout as sleep } from 'node:timers/promises'
import { eventually } from '../../harness.ts'
import { type Facility, people, staff } from './facility.ts'
import { addDirect, appoint, chatting } from './membership-operations.ts'
import { cancelAlarms, post, stored, textOf } from './message-operations.ts'
import {
  addByName,
  addMessage,
  type Channel,
  deleteMessage,
  get,
  isMember,
  type Message,
  updateMembers,
} from './model.ts'
import { choose, entriesAddedBy, namedChannels, type Operation, performAs } from './operation.ts'
import { settles } from './reader.ts'

const escalationSender = 'holdfast-alarms'
const deadlineMs = 1000

type Step = { people: string[]; channels?: string[] }

const setSteps = (f: Facility, author: string, { name }: Channel, steps: Step[]) =>
  f.as(author).alarmPolicy.set.mutate({ channel: name, steps })

/** The helpdesk joins no channel. */
const outsider = (f: Facility, channel: Channel): string =>
  f.random.pick(
    chatting(f, [...people, staff.operator, staff.helpdesk]).filter(
      (name) => f.hasToken(name) && !isMember(channel, name),
    ),
  )

function addCopy(f: Facility, channel: string, seq: number, original: Message): void {
  addMessage(f.model, { channel, sender: escalationSender, markers: original.markers, seq, original })
}

/** Waits for the escalation that a person gets in a direct conversation. */
export async function escalatedTo(f: Facility, name: string, original: Message): Promise<void> {
  const [marker = ''] = original.markers
  const copy = await eventually(`the escalation of ${marker}`, async () => {
    const { alarms } = await f.as(name).alarms.list.query()
    return alarms.find(({ text, channel }) => text.includes(marker) && channel !== f.id(original.channel))
  })
  addCopy(f, addDirect(f, copy.channel, [name, escalationSender]).name, copy.seq, original)
}

/** Raises an alarm that is due at once. */
export async function raise(
  f: Facility,
  channel: Channel,
  options: Parameters<typeof post>[2] = {},
): Promise<Message> {
  await post(f, channel, { alarm: 'open', isUrgent: true, withinMs: deadlineMs, ...options })
  return f.model.messages.at(-1) as Message
}

/** The step's target gets a copy, also from outside the channel. */
async function escalate(f: Facility, change?: (alarm: Message) => Promise<string>): Promise<string> {
  const channel = f.random.pick(namedChannels(f))
  const name = outsider(f, channel)
  await cancelAlarms(f, Infinity)
  const entries = await entriesAddedBy(f, channel.name, () =>
    setSteps(f, staff.owner, channel, [{ people: [name] }]),
  )
  if (channel.kind !== 'open' && !entries.some(({ body }) => body.includes(name)))
    f.violations.push(`missing: a notice in ${channel.name} that its alarms escalate to ${name}`)
  const alarm = await raise(f, channel)
  await escalatedTo(f, name, alarm)
  f.onWritten()
  const line = `the alarm ${alarm.markers[0]} in ${channel.name} escalates to ${name}`
  const changed = await change?.(alarm)
  await setSteps(f, staff.owner, channel, [])
  return changed ? `${line}, and is ${changed}` : line
}

/** A paused step sends nothing to wait for, so this waits until it is overdue. Staff are alerted. */
async function raiseAtPausedStep(f: Facility, channel: Channel): Promise<string> {
  const { markers } = await raise(f, channel)
  await sleep(2 * deadlineMs)
  const isAlerted = await settles(f, async () => {
    const { alerts } = await f.as(staff.owner).alerts.list.query()
    return alerts.some(({ code }) =>
      [channel.name, f.id(channel.name)].some((each) => code === `escalation-empty:${each}`),
    )
  })
  if (!isAlerted) f.violations.push(`missing: an alert that the step of ${channel.name} is paused`)
  await setSteps(f, staff.owner, channel, [])
  return `${markers[0]} is not escalated`
}

export const escalationOperations = {
  escalation: (f) => escalate(f),

  correctEscalated: (f) =>
    escalate(f, async ({ channel, seq, markers }) => {
      const marker = f.newMarker()
      await performAs(f, staff.owner, channel, { t: 'edit', seq, body: textOf(marker) })
      markers.push(marker)
      return `corrected to ${marker}`
    }),

  deleteEscalated: (f) =>
    escalate(f, async (alarm) => {
      await performAs(f, staff.owner, alarm.channel, { t: 'delete', seq: alarm.seq })
      deleteMessage(f.model, alarm)
      return 'deleted'
    }),

  /** The target is an announcement channel, in which the step's author may post at first. */
  async demotedAuthor(f) {
    const [source, target] = [get(f.model.channels, 'cases'), get(f.model.channels, 'news')]
    const author = await appoint(f, source, 'manager')
    if (!author) return null
    await cancelAlarms(f, Infinity)
    await appoint(f, target, 'poster', author)
    await setSteps(f, author, source, [{ people: [], channels: [f.id(target.name)] }])
    const alarm = await raise(f, source)
    const { seq } = await stored(f, staff.owner, target.name, alarm.markers[0] ?? '')
    addCopy(f, target.name, seq, alarm)
    f.onWritten()
    await cancelAlarms(f, Infinity)
    await appoint(f, target, 'member', author)
    return `${author} escalates ${alarm.markers[0]} to ${target.name} and is demoted: ${await raiseAtPausedStep(f, source)}`
  },

  async selfAppointedManager(f) {
    const name = staff.operator
    const channel = choose(
      f,
      namedChannels(f).filter((each) => each.kind === 'group' && !isMember(each, name)),
    )
    if (!channel) return null
    const [{ channels }, id] = [f.as(name), f.id(channel.name)]
    await cancelAlarms(f, Infinity)
    await channels.addMembers.mutate({ id, members: [name] })
    addByName(f.model, channel, name, name)
    f.onWritten()
    const entries = await entriesAddedBy(f, channel.name, () =>
      channels.setMemberRole.mutate({ id, person: f.id(name), role: 'manager' }),
    )
    if (entries.length === 0) f.violations.push(`missing: a notice that ${name} now manages ${channel.name}`)
    await setSteps(f, name, channel, [{ people: [name] }])
    await f.as(staff.owner).channels.removeMembers.mutate({ id, members: [name] })
    channel.named.delete(name)
    updateMembers(f.model, staff.owner)
    return `${name} takes over ${channel.name} and is removed: ${await raiseAtPausedStep(f, channel)}`
  },
} satisfies Record<string, Operation>
