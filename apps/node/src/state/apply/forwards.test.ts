import { forwardBody } from '@holdfast/api/contract/forwarding'
import { limits } from '@holdfast/api/contract/limits'
import { expect, test } from 'vitest'
import { systemActor } from '../commands.ts'
import { erasedPersonName } from '../erased.ts'
import { messageKey } from '../keys.ts'
import { idOf, TestMachine } from '../machine-fixture.ts'
import { operationOf, operationText } from '../operations/codec.ts'
import { maxForwards } from './forwards.ts'

const [anna, ben, cara] = [2, 3, 4]
const actorOf = (no: number) => ({ id: idOf('p', no), name: '', remote: '' })
const original = { channel: idOf('c', 1), seq: 3 }
const invented = forwardBody({ comment: 'FYI', author: 'cara', at: 0, text: 'You may lift.' })

/** Anna writes message 3 of channel 1, and Ben forwards it to channel 2. */
function facility(machine: TestMachine, files?: string[]) {
  let count = 0
  const perform = (personNo: number, channelNo: number, frame: object) => {
    const whole = { t: 'send', channel: '', id: `op${count++}`, ...frame } as never
    return machine.apply([JSON.parse(operationText(operationOf(whole, channelNo, personNo)))], 60_000)
      .outcomes[0]
  }
  const message = (seq = 3, channelNo = 2) => {
    const sql = 'SELECT body, files, data FROM message WHERE key = ?'
    const row = machine.db.prepare<[number], Record<string, string>>(sql).get(messageKey(channelNo, seq))
    return { body: row?.body, files: JSON.parse(row?.files ?? '[]'), ...JSON.parse(row?.data ?? '{}') }
  }
  for (const id of files ?? [])
    machine.control(
      'file.add',
      { id, size: 9, digest: 'aa', name: `${id}.txt`, type: 'text/plain' },
      actorOf(anna),
    )
  perform(anna, 1, { id: 'crane', body: 'Crane 2*3* is locked', files })
  const forward = (more = {}) => perform(ben, 2, { body: invented, forward: original, ...more })
  const storedFiles = () => machine.db.prepare('SELECT id FROM file ORDER BY id').pluck().all()
  return { perform, message, forward, storedFiles }
}

const bodyOf = (comment: string, text: string, author = 'anna') =>
  forwardBody({ comment, author, at: 60_000, text })

test('the node copies the author, time, text, format and files, whatever the sender wrote', () => {
  using machine = new TestMachine().setUp().populate()
  const { perform, message, forward } = facility(machine, [idOf('f', 1)])
  forward({ format: 'markdown' })
  expect(message()).toEqual({
    body: bodyOf('FYI', 'Crane 2*3* is locked'),
    files: [expect.objectContaining({ id: idOf('f', 1) })],
    forwarded: {
      from: idOf('p', anna),
      id: 'crane',
      author: 'anna',
      at: 60_000,
      text: 'Crane 2*3* is locked',
    },
  })
  forward({ body: 'FYI', forward: { channel: original.channel, from: idOf('p', anna), id: 'crane' } })
  expect(message(4)).toEqual(message())
  perform(ben, 2, { body: invented })
  expect(message(5)).toEqual({ body: invented, files: [] })
})

test('only a reader of a live message can forward it, and a retry still succeeds', () => {
  using machine = new TestMachine().setUp().populate()
  const { perform, forward } = facility(machine)
  const refusal = (code: string) => ({ refused: [code, expect.any(String)] })
  forward({ id: 'first' })
  expect(forward({ forward: { ...original, seq: 99 } })).toEqual(refusal('not-found'))
  const elsewhere = { channel: idOf('c', 2), from: idOf('p', anna), id: 'crane' }
  expect(forward({ forward: elsewhere })).toEqual(refusal('not-found'))
  expect(forward({ body: 'x'.repeat(limits.bodyBytes) })).toEqual(refusal('bad-request'))
  machine.control('channel.removeMembers', { id: original.channel, members: [idOf('p', cara)], groups: [] })
  expect(perform(cara, 2, { body: 'x', forward: original })).toEqual(refusal('not-member'))
  perform(anna, 1, { t: 'delete', seq: 3 })
  expect(forward()).toEqual(refusal('not-found'))
  expect(forward({ id: 'first' })).toEqual({ value: { seq: 3, duplicate: true } })
})

test('a message has a limited number of forwards', () => {
  using machine = new TestMachine().setUp().populate()
  const { forward } = facility(machine)
  for (let n = 0; n < maxForwards; n++) forward()
  expect(forward()).toEqual({ refused: ['too-many', expect.any(String)] })
})

test('an edit of a forward changes only the comment', () => {
  using machine = new TestMachine().setUp().populate()
  const { perform, message, forward } = facility(machine)
  forward()
  const before = message()
  for (const body of ['Look', invented.replace('FYI', 'Look')]) {
    perform(ben, 2, { t: 'edit', seq: 3, body, format: 'markdown' })
    expect(message()).toEqual({ ...before, body: bodyOf('Look', 'Crane 2*3* is locked') })
  }
})

test('a correction reaches a forward only while its sender may read the original', () => {
  using machine = new TestMachine().setUp().populate()
  const { perform, message, forward } = facility(machine)
  forward()
  perform(anna, 1, { t: 'edit', seq: 3, body: 'Crane **4** is locked', format: 'markdown' })
  expect(message()).toMatchObject({ body: bodyOf('FYI', 'Crane **4** is locked'), format: 'markdown' })
  machine.control('channel.removeMembers', { id: original.channel, members: [idOf('p', ben)], groups: [] })
  perform(anna, 1, { t: 'edit', seq: 3, body: 'The code is 4711' })
  expect(message()).toMatchObject({
    body: bodyOf('FYI', 'This message was changed.'),
    forwarded: { ended: 'changed', text: 'This message was changed.' },
  })
})

test('a deletion takes the text and the files out of a forward, and out of its forwards', () => {
  using machine = new TestMachine().setUp().populate()
  const { perform, message, forward, storedFiles } = facility(machine, [idOf('f', 1)])
  forward()
  forward({ body: bodyOf('', '') })
  for (const seq of [3, 4]) perform(cara, 1, { body: 'Next', forward: { channel: idOf('c', 2), seq } })
  expect([4, 5].map((seq) => message(seq, 1).forwarded.author)).toEqual(['ben', 'anna'])
  perform(anna, 1, { t: 'delete', seq: 3 })
  expect(message()).toMatchObject({ body: bodyOf('FYI', 'This message was deleted.'), files: [] })
  expect(JSON.stringify(machine.db.prepare('SELECT * FROM message').all())).not.toContain('Crane')
  expect(storedFiles()).toEqual([])
})

test('the author removes a file from a forward in a channel where they could not delete it', () => {
  using machine = new TestMachine().setUp().populate()
  const { message, forward, storedFiles } = facility(machine, [idOf('f', 1), idOf('f', 2)])
  forward()
  machine.control('file.remove', { id: idOf('f', 1), entry: 'removal' }, actorOf(anna))
  expect(message().files).toEqual([expect.objectContaining({ id: idOf('f', 2) })])
  expect(storedFiles()).toEqual([idOf('f', 2)])
})

test('retention ends a forward’s quote, and an erasure its author’s name', () => {
  using machine = new TestMachine().setUp().populate()
  const { message, forward } = facility(machine)
  forward()
  const time = { certain: 3 * 86_400_000, now: 3 * 86_400_000 }
  machine.db
    .prepare("INSERT OR REPLACE INTO setting (key, value, updatedAt) VALUES ('time', ?, 0)")
    .run(JSON.stringify({ n_1: time, n_2: time }))
  machine.db.exec('UPDATE channel SET retentionDays = 1 WHERE no = 1')
  machine.restart()
  machine.control('channel.expire', { id: original.channel, floor: 4 }, systemActor)
  expect(message().body).toBe(bodyOf('FYI', 'This message was deleted.'))
  machine.control('person.eraseAndKeepName', { id: idOf('p', anna) })
  expect(message().body).toBe(bodyOf('FYI', 'This message was deleted.', erasedPersonName))
  expect(message().forwarded.author).toBe(erasedPersonName)
})
