/** A facility for tests of sources and escalation targets. Anna, a member, manages the channels that `channel` creates. */
import type { OperationFrame } from '@holdfast/api/contract/operations'
import { expect } from 'vitest'
import type { Actor } from './commands.ts'
import type { ChannelRecord, PersonRecord } from './directory.ts'
import { idOf, owner, TestMachine } from './machine-fixture.ts'
import { encodeOperation, operationOf } from './operations/codec.ts'
import { SourceMarks } from './sources.ts'

const actor = (n: number, name: string): Actor => ({ id: idOf('p', n), name, remote: '' })
export const [anna, helpdesk, operator, security] = [
  actor(2, 'anna'),
  actor(3, 'ben'),
  actor(6, 'otto'),
  actor(7, 'sam'),
]

export class SourceSite extends TestMachine {
  #ids = 100

  constructor() {
    super()
    this.setUp().populate()
    const account = { kind: 'person', passwordHash: 'x', mustChange: false }
    for (const [role, { id, name }] of Object.entries({ operator, security }))
      this.run('person.add', { ...account, id, name, displayName: name, role })
  }

  get directory() {
    return this.machine.directory
  }

  get marks(): SourceMarks {
    return new SourceMarks(this.directory, this.db)
  }

  person = (id: string) => this.directory.people.get(id) as PersonRecord
  record = (id: string) => this.directory.channels.get(id) as ChannelRecord
  newId = (prefix: string) => idOf(prefix, this.#ids++)

  /** @returns the code of the refusal, or `done` */
  attempt(name: string, payload: object, by = owner): string {
    return codeOf(this.control(name, payload, by))
  }

  run(name: string, payload: object, by = owner): void {
    expect(this.control(name, payload, by)).not.toHaveProperty('refused')
  }

  setVersion(version: string): void {
    this.db.prepare('UPDATE node SET version = ?').run(version)
    this.machine.load()
  }

  channel(
    name: string,
    { kind = 'group', members = [] as string[], groups = [] as string[], by = anna } = {},
  ) {
    const id = this.newId('c')
    const facts = { id, kind, name, topic: '', directKey: null, retentionDays: null }
    this.run('channel.create', { ...facts, members, groups }, by)
    return id
  }

  add(id: string, members: string[], by = owner): void {
    this.run('channel.addMembers', { id, members, groups: [] }, by)
  }

  program(name: string, channels: string[], fields: object = {}): string {
    const [id, token] = [this.newId('p'), this.newId('t')]
    const facts = { id, name, displayName: name, can: ['post'], networks: [], channels }
    this.run('token.create', { ...facts, token: { id: token, hash: token, lifeMs: null }, ...fields })
    return id
  }

  /** Saves a delivery rule that rings the channel. @returns the alert program's ID */
  alertRule(channel: string): string {
    this.add(channel, [owner.id])
    this.run('channel.setMemberRole', { id: channel, person: owner.id, role: 'poster' })
    this.run('alert.saveRule', {
      version: this.directory.settings.version('alerts.config'),
      rule: { id: 'rule', name: 'All', target: { kind: 'channel', channel } },
      isNew: true,
      newSender: { id: this.newId('p'), name: 'holdfast-alerts' },
    })
    return this.directory.settings.get('alerts.config').senderId as string
  }

  /** @returns the code of the refusal, or `done` */
  perform(personId: string, channel: string, frame: object, fields: object = {}): string {
    const whole = { id: this.newId('m'), channel, ...frame } as OperationFrame
    const operation = operationOf(whole, this.record(channel).no, this.person(personId).no)
    return codeOf(this.apply([encodeOperation({ ...operation, ...fields })]).outcomes[0])
  }

  /** @returns the alarm's sequence */
  raise(sender: string, channel: string, alarmKey: string): number {
    const ack = { withinMs: 60_000, from: 'any' }
    expect(this.perform(sender, channel, { t: 'send', body: 'Fault', ack, alarmKey })).toBe('done')
    return this.record(channel).head
  }

  /** The texts of the channel's notices whose client ID has this prefix. */
  notices(channel: string, prefix = 'source'): string[] {
    const sql =
      'SELECT body FROM message WHERE key / 4294967296 = ? AND kind <> 0 AND clientId LIKE ? ORDER BY key'
    return this.db.prepare(sql).pluck().all(this.record(channel).no, `${prefix}-%`) as string[]
  }
}

const codeOf = (outcome: unknown): string => (outcome as { refused?: string[] }).refused?.[0] ?? 'done'
