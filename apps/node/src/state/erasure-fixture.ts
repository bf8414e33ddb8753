/** A facility for tests of erasure. */
import { type Actor, commandTypes } from './commands.ts'
import { idOf, owner, TestMachine } from './machine-fixture.ts'

export const kaja: Actor = { id: idOf('p', 7), name: 'kaja', remote: '' }

/** The populated fixture, with an operator and Kaja Lindqvist, who are in no channel. */
export class ErasureFacility extends TestMachine {
  readonly #operator: Actor
  #sent = 0

  constructor() {
    super()
    this.setUp().populate()
    this.#operator = this.person(6, 'Eva', { role: 'operator' })
    this.person(7, 'Kaja Lindqvist', { role: 'owner', name: kaja.name })
  }

  must(name: string, payload: unknown, actor: Actor = owner): void {
    const outcome = JSON.stringify(this.control(name, payload, actor))
    if (outcome.includes('refused')) throw new Error(`${name}: ${outcome}`)
  }

  person(no: number, displayName: string, { role = 'member', name = `person${no}` } = {}): Actor {
    const id = idOf('p', no)
    this.must('person.add', {
      id,
      name,
      displayName,
      role,
      kind: 'person',
      passwordHash: null,
      mustChange: false,
    })
    return { id, name, remote: '' }
  }

  addByRole(people: readonly Actor[], channelNo = 1): void {
    const members = people.map(({ id }) => id)
    this.must('channel.addMembers', { id: idOf('c', channelNo), members, groups: [] }, this.#operator)
  }

  /** Gives the notices of staff access the first stored format: text messages that have only the names. */
  withPlainNotices(): void {
    const sql = "SELECT key, clientId FROM message WHERE clientId LIKE 'added-%'"
    for (const { key, clientId } of this.db.prepare<[], { key: number; clientId: string }>(sql).all())
      this.db
        .prepare('UPDATE message SET kind = 0, data = NULL, clientId = ? WHERE key = ?')
        .run(clientId.split('-').slice(0, 3).join('-'), key)
    this.db.exec('DELETE FROM reference')
  }

  upload(no: number, name: string, by: Actor): void {
    this.must('file.add', { id: idOf('f', no), size: 9, digest: 'aa'.repeat(32), name, type: 'a/b' }, by)
  }

  /** To channel 1. @returns its sequence number */
  send(by: Actor, text: string, fileNos: readonly number[] = []): number {
    const no = this.machine.directory.people.get(by.id)?.no
    const files = fileNos.length === 0 ? [] : [fileNos.map((each) => idOf('f', each))]
    const [seq] = this.apply([
      [commandTypes.message, 1, no, `m${++this.#sent}`, text, 0, null, ...files],
    ]).outcomes
    if (typeof seq !== 'number') throw new Error(`not sent: ${JSON.stringify(seq)}`)
    return seq
  }

  erase({ id }: Actor): void {
    this.must('person.eraseAndKeepName', { id })
  }

  /** The texts of a channel's messages and notices, after the 2 of the fixture. */
  texts(channelNo = 1): string[] {
    const sql = 'SELECT body FROM message WHERE key / 4294967296 = ? AND kind IN (0, 3) ORDER BY key'
    return this.db.prepare<[number], string>(sql).pluck().all(channelNo).slice(2)
  }
}
