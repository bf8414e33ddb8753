/** Undelivered messages, and every kind of operation in an edge node's outbox. */
import type { CutLine } from '../../cut-line.ts'
import { eventually } from '../../harness.ts'
import type { SiteManifest } from '../fixture.ts'
import type { FixtureNode } from '../fixture-node.ts'
import { initialState, perform } from '../operations.ts'
import { weekMs } from './alarms.ts'
import type { Recording } from './recording.ts'
import { addSiteCertificate } from './site-certificates.ts'
import { prepareSiteDuty } from './site-duty.ts'

const ack = { withinMs: weekMs, from: 'any' }
const offlineUser = 'operator-1'

/** The methods are steps, to be called in their order. ben acts at the site, and the owner at the core. */
export class SiteOperations {
  readonly #recording: Recording
  readonly #edge: FixtureNode
  #token = ''
  #channels = { chat: '', alarms: '', closing: '' }
  #cachedFile = ''
  #dutyFrames: object[] = []

  constructor(recording: Recording, edge: FixtureNode) {
    this.#recording = recording
    this.#edge = edge
  }

  /** With the link up: creates the targets of the later operations, and fills the site's caches. */
  async prepare(): Promise<void> {
    const recording = this.#recording
    const chat = await recording.addChannel('site-chat', ['ben', 'anna', offlineUser])
    const alarms = await recording.addChannel('site-alarms', ['ben', 'ирина'])
    this.#channels = { chat, alarms, closing: await recording.addChannel('site-closing', ['ben']) }
    await recording.mutate('channels.setMemberRole', {
      id: chat,
      person: recording.account('ben').id,
      role: 'manager',
    })
    for (const text of ['To edit', 'To delete', 'To contest'])
      await recording.mutate('messages.post', { channel: chat, text }, 'ben')
    await recording.run(
      'anna',
      'send',
      'site-chat',
      'Cached file',
      '--file',
      recording.scratchFile('cached.txt', 'Cached at the site\n'),
    )
    for (const text of ['Acknowledged at the site', 'To acknowledge'])
      await recording.mutate('messages.post', { channel: alarms, text, ack })
    await recording.mutate('messages.post', { channel: alarms, text: 'To cancel', ack }, 'ben')

    await recording.login(offlineUser, { node: this.#edge })
    const person = recording.account(offlineUser).id
    const { rows } = await recording.query<{ rows: { id: string; status: string }[] }>('devices.list', {
      person,
    })
    for (const { id, status } of rows)
      if (status === 'pending') await recording.mutate('devices.approve', { id })
    await recording.login(offlineUser, { node: this.#edge })
    const [file] = await recording.run<{ id: string }>(offlineUser, 'files', 'list', 'site-chat')
    this.#cachedFile = file?.id ?? ''
    await recording.run(
      offlineUser,
      'files',
      'get',
      this.#cachedFile,
      '--out',
      recording.scratchFile('download', ''),
    )
    const irina = await this.#edge.connect((await this.#edge.signIn(recording.account('ирина'))).token)
    await perform(irina, { t: 'acknowledge', channel: alarms, seq: 1 })
    await irina.close()
    this.#token = (await this.#edge.signIn(recording.account('ben'))).token
    await initialState(this.#edge, this.#token)
    this.#dutyFrames = await prepareSiteDuty(recording, this.#edge, this.#token)
    await addSiteCertificate(recording, 'pier.chat.example.org', 'pier')
  }

  /** A first outage, after which the core rejects 3 messages and an edit. ben discards 1 message. */
  async leaveUndelivered(link: CutLine): Promise<void> {
    const recording = this.#recording
    const { chat, closing: channel } = this.#channels
    link.cut()
    await this.#queue({ t: 'send', channel, body: '**Undelivered**', format: 'markdown', priority: 'high' })
    await this.#queue({ t: 'send', channel, body: 'Undelivered alarm', ack })
    const discarded = await this.#queue({ t: 'send', channel, body: 'Discarded' })
    await this.#queue({ t: 'edit', channel: chat, seq: 3, body: 'Undelivered edit' })
    const ben = await recording.connect('ben')
    await ben.edit(chat, 3, 'Edited at the core')
    await ben.close()
    await recording.mutate('channels.removeMembers', { id: channel, members: ['ben'] })
    link.repair()
    await eventually(
      '4 undelivered messages',
      async () => (await recording.query<unknown[]>('messages.setAside', undefined, 'ben')).length === 4,
    )
    await recording.mutate('messages.settle', { ids: [discarded], post: false }, 'ben')
    await recording.mutate('channels.addMembers', { id: channel, members: ['ben'] })
  }

  /** In the last outage, before the courier request is written. */
  async queueForCourier(): Promise<void> {
    const { chat: channel, alarms } = this.#channels
    await this.#queue({ t: 'react', channel, seq: 1, emoji: '👍' })
    await this.#queue({ t: 'send', channel, body: '*By courier*, @anna', format: 'markdown' })
    await this.#queue({ t: 'send', channel: alarms, body: 'Raised by courier', ack })
  }

  async queueRemainder(): Promise<SiteManifest> {
    const recording = this.#recording
    const { chat: channel, alarms, closing } = this.#channels
    const queuedTarget = async (frame: object) => ({
      from: recording.account('ben').id,
      id: await this.#queue({ t: 'send', ...frame }),
    })
    await this.#queue({ t: 'edit', channel, seq: 1, body: 'Edited at the site' })
    await this.#queue({ t: 'delete', channel, seq: 2 })
    await this.#queue({ t: 'pin', channel, seq: 1, pinned: true })
    await this.#queue({ t: 'prefer', channel, favourite: true, seq: 1, saved: true })
    const queued = await queuedTarget({ channel, body: 'Queued' })
    await this.#queue({ t: 'edit', channel, seq: 0, queued, body: 'Queued and edited' })
    await this.#queue({ t: 'react', channel, seq: 0, queued, emoji: '⚓' })
    await this.#queue({ t: 'send', channel, queued, body: 'Queued reply' })
    await this.#queue({
      t: 'delete',
      channel,
      seq: 0,
      queued: await queuedTarget({ channel, body: 'Withdrawn' }),
    })
    await recording.run(
      'ben',
      'send',
      'site-chat',
      'Queued file',
      '--file',
      recording.scratchFile('queued.txt', 'Queued at the site\n'),
    )
    await recording.run('ben', 'send', '@dora', 'In a new direct conversation')
    await recording.login(offlineUser, { node: this.#edge })
    await recording.run(offlineUser, 'send', 'site-chat', 'From an offline session')

    await this.#queue({ t: 'acknowledge', channel: alarms, seq: 2 })
    await this.#queue({ t: 'cancelAlarm', channel: alarms, seq: 3 })
    const raised = await queuedTarget({
      channel: alarms,
      body: 'Raised at the site',
      priority: 'urgent',
      ack: { ...ack, from: 'all' },
    })
    await this.#queue({ t: 'remind', channel: alarms, seq: 0, queued: raised })
    for (const frame of this.#dutyFrames) await this.#queue(frame)
    await this.#queue({ t: 'send', channel: closing, body: 'Rejected after the update' })
    await recording.mutate('channels.removeMembers', { id: closing, members: ['ben'] })

    const token = this.#token
    const queries: SiteManifest['queries'] = []
    for (const [procedure, input] of [
      ['alarms.list', { state: 'all' }],
      ['alarmPolicy.templates'],
      ['messages.setAside'],
      ['profiles.list'],
      ['duty.list'],
      ['silences.list'],
    ] as const)
      queries.push({ as: 'ben', procedure, input, result: await this.#edge.query(token, procedure, input) })
    return {
      token,
      offlineUser,
      cachedFile: this.#cachedFile,
      queries,
      initialState: await initialState(this.#edge, token),
    }
  }

  async #queue(frame: object): Promise<string> {
    const client = await this.#edge.connect(this.#token)
    const id = await perform(client, frame, 'pending')
    await client.close()
    return id
  }
}
