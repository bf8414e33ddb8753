/** Operations that write marked texts. */
import { createSocket } from 'node:dgram'
import type { Entry } from '@holdfast/api/contract/frames'
import { upload } from '../../file-client.ts'
import { eventually } from '../../harness.ts'
import { nextId } from '../../raw-client.ts'
import { deviceChannel, type Facility, people, programs, staff } from './facility.ts'
import {
  addMessage,
  alarmChannels,
  type Channel,
  deleteMessage,
  get,
  type Message,
  mayPost,
} from './model.ts'
import { choose, namedChannels, type Operation, unlessRefused } from './operation.ts'

/** Every text has this word, so that 1 search finds them all. */
export const searchWord = 'secret'
export const textOf = (marker: string) => `${marker} ${searchWord}`
const everyone = [...people, ...Object.values(staff), ...Object.values(programs)]
const hourMs = 3_600_000

type Traits = Pick<Message, 'isUrgent' | 'mentioned' | 'alarm' | 'replyTo' | 'file'>

export async function post(
  f: Facility,
  channel: Channel,
  {
    sender = staff.owner,
    marker = f.newMarker(),
    withinMs = hourMs,
    from = 'any',
    ...traits
  }: Traits & { sender?: string; marker?: string; withinMs?: number; from?: 'any' | 'all' } = {},
): Promise<string> {
  const { seq } = await f.as(sender).messages.post.mutate({
    channel: f.id(channel.name),
    text: [textOf(marker), ...(traits.mentioned ? everyone.map((name) => `@${name}`) : [])].join(' '),
    ...(traits.isUrgent && { priority: 'urgent' }),
    ...(traits.alarm && { ack: { withinMs, from } }),
    ...(traits.replyTo && { reply: traits.replyTo }),
    ...(traits.file && { files: [traits.file] }),
  })
  addMessage(f.model, { channel: channel.name, sender, markers: [marker], seq, ...traits })
  return `${sender} sends ${marker} to ${channel.name}`
}

/** The owner's messages that can be changed. */
const changeable = (f: Facility): Message[] =>
  f.model.messages.filter(({ sender, isDeleted, alarm }) => sender === staff.owner && !isDeleted && !alarm)

const target = (f: Facility, { channel, seq }: Message) => ({ channel: f.id(channel), seq, id: nextId() })

async function sendFrames(
  f: Facility,
  ...frames: ({ t: string; id: string } & Record<string, unknown>)[]
): Promise<void> {
  const client = await f.core.connect(f.core.owner)
  for (const frame of frames) {
    client.send(frame)
    await client.next('ack', ({ id }) => id === frame.id)
  }
  client.terminate()
}

export const stored = (f: Facility, reader: string, channel: string, marker: string): Promise<Entry> =>
  eventually(`${marker} in ${channel}`, async () => {
    const { entries } = await f.as(reader).messages.page.query({ channel })
    return entries.find(({ body }) => body.includes(marker))
  })

/** Cancels the open alarms from before a time. */
export async function cancelAlarms(f: Facility, before: number): Promise<void> {
  for (const message of f.model.messages.filter(({ alarm, at }) => alarm === 'open' && at < before)) {
    await sendFrames(f, { t: 'cancelAlarm', ...target(f, message) })
    message.alarm = 'closed'
  }
}

/** Sends 1 message that rings pagers to every conversation with a possible sender. */
export async function sendToAll(f: Facility): Promise<string> {
  const lines = []
  const urgent = f.random.pick(namedChannels(f))
  for (const channel of namedChannels(f))
    lines.push(
      await post(
        f,
        channel,
        channel === urgent ? { isUrgent: true } : { mentioned: [...channel.readsFrom.keys()] },
      ),
    )
  for (const channel of [...f.model.channels.values()].filter(({ kind }) => kind === 'direct').slice(-3)) {
    const sender = choose(
      f,
      everyone.filter((name) => f.hasToken(name) && mayPost(f.model, name, channel)),
    )
    if (sender) lines.push(await post(f, channel, { sender }))
  }
  return lines.join('; ')
}

/** Queues a message at the edge node during an outage. @returns a function that waits until the core has stored it */
export async function sendAtSite(
  f: Facility,
): Promise<{ message: Omit<Message, 'at'>; storedSeq: () => Promise<number> }> {
  const { name } = f.random.pick(namedChannels(f).filter((each) => each.name !== f.unreplicated))
  const [marker, id] = [f.newMarker(), nextId()]
  f.siteClient.send({ t: 'send', channel: f.id(name), id, body: textOf(marker), priority: 'urgent' })
  await f.siteClient.next('pending', (frame) => frame.id === id)
  return {
    message: { channel: name, sender: staff.owner, markers: [marker], seq: 0, isUrgent: true },
    storedSeq: async () => (await stored(f, staff.owner, f.id(name), marker)).seq,
  }
}

export const messageOperations = {
  async file(f) {
    const marker = f.newMarker()
    const file = await upload(f.core, f.core.owner, Buffer.from(marker), { name: `${marker}.txt` })
    return `${await post(f, f.random.pick(namedChannels(f)), { marker, file })} with a file`
  },

  async reply(f) {
    const root = choose(
      f,
      changeable(f).filter(({ replyTo }) => !replyTo),
    )
    if (!root) return null
    return `${await post(f, get(f.model.channels, root.channel), { replyTo: root.seq })} as a reply to ${root.markers[0]}`
  },

  alarm: async (f) =>
    `${await post(f, f.random.pick(namedChannels(f)), { alarm: 'open', isUrgent: true })} as an alarm`,

  /** Prefers a message that some member may not read. */
  async edit(f) {
    const isHidden = ({ channel, at }: Message) =>
      [...get(f.model.channels, channel).readsFrom.values()].some((from) => from > at)
    const message = choose(f, changeable(f).filter(isHidden)) ?? choose(f, changeable(f))
    if (!message) return null
    const marker = f.newMarker()
    await sendFrames(f, { t: 'edit', ...target(f, message), body: textOf(marker) })
    message.markers.push(marker)
    message.mentioned = []
    return `${message.markers[0]} in ${message.channel} is edited to ${marker}`
  },

  async delete(f) {
    const message = choose(f, changeable(f))
    if (!message) return null
    await sendFrames(f, { t: 'delete', ...target(f, message) })
    deleteMessage(f.model, message)
    return `${message.markers[0]} is deleted`
  },

  async annotate(f) {
    const message = choose(f, changeable(f))
    if (!message) return null
    await sendFrames(
      f,
      { t: 'pin', ...target(f, message), pinned: true },
      { t: 'react', ...target(f, message), emoji: '👍' },
      { t: 'prefer', ...target(f, message), saved: true },
    )
    return `${message.markers[0]} is pinned, reacted to and saved`
  },

  /** Every account tries 1 channel. The marker of a refused text is readable by nobody. */
  async tryPosts(f) {
    const lines = []
    for (const sender of everyone.filter((name) => f.hasToken(name))) {
      const channel = f.random.pick([...f.model.channels.values()])
      const isAllowed = mayPost(f.model, sender, channel)
      const posted = await unlessRefused(post(f, channel, { sender }))
      const line = posted?.result ?? `${sender} may not send to ${channel.name}`
      if (Boolean(posted) !== isAllowed) f.violations.push(`${posted ? 'not refused' : 'refused'}: ${line}`)
      lines.push(line)
    }
    return lines.join('; ')
  },

  /** A syslog line names no channel. */
  async deviceAlarm(f) {
    const marker = f.newMarker()
    const socket = createSocket('udp4')
    await new Promise((sent) =>
      socket.send(`<12>1 - panel door - - - ${textOf(marker)}`, f.syslogPort, '127.0.0.1', sent),
    )
    socket.close()
    await stored(f, staff.owner, deviceChannel, marker)
    for (const { name } of alarmChannels(f.model, programs.device)) {
      const { seq } = await stored(f, staff.owner, name, marker)
      addMessage(f.model, { channel: name, sender: programs.device, markers: [marker], seq, isInput: true })
    }
    return `${programs.device} sends ${marker} by syslog`
  },
} satisfies Record<string, Operation>
