import { writtenDigest } from '@holdfast/api/client/signed'
import { limits } from '@holdfast/api/contract/limits'
import { operationNames, operationRules, operationSchemas } from '@holdfast/api/contract/operations'
import { isChange } from '@holdfast/api/contract/protocol'
import { commonEmoji, emojiOf } from '@holdfast/api/contract/reactions'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { Pages } from '../../reader/pages.ts'
import { asCommand } from '../command-shape.ts'
import { idOf, sequenceFault } from '../machine-fixture.ts'
import { machinePool } from '../machine-pool-fixture.ts'
import { encodeOperation, frameOf, operationOf, operationText, parseOperation } from './codec.ts'
import { knownKinds, withPlaceholders } from './placeholders.ts'

const populated = machinePool()

const channel = idOf('c', 1)
let made = 0
const command = (personNo, frame) =>
  JSON.parse(
    JSON.stringify(encodeOperation(operationOf({ channel, id: `op${made++}`, ...frame }, 1, personNo))),
  )
const react = (personNo, emoji, more = {}) => command(personNo, { t: 'react', seq: 1, emoji, ...more })
const pageText = (machine) =>
  new Pages(machine.db).page({ channelNo: 1, channelId: channel, from: 1, after: 0, limit: 200 }).text
const entriesOf = (text) => JSON.parse(`[${text}]`)

test('every operation survives the log, the outbox and the link with its signature', async () => {
  const [seq, body, format] = [fc.nat(0xffff_ffff), fc.string({ minLength: 1 }), fc.constant('markdown')]
  const fields = {
    send: fc.record(
      {
        body,
        format,
        reply: seq,
        priority: fc.constantFrom('normal', 'urgent'),
        files: fc.constant([idOf('f', 1)]),
      },
      { requiredKeys: ['body', 'priority'] },
    ),
    edit: fc.record({ seq, body, format }, { requiredKeys: ['seq', 'body'] }),
    delete: fc.record({ seq }),
    acknowledge: fc.record({ seq }),
    remind: fc.record({ seq }),
    cancelAlarm: fc.record({ seq }),
    clearAlarm: fc.record({ seq }),
    handBackAlarm: fc.record({ seq }),
    escalateAlarm: fc.record({ seq, step: fc.nat(9) }),
    markSafe: fc.record({ seq, person: fc.constant(idOf('p', 1)), remove: fc.boolean() }),
    reopenAlarm: fc.record({ seq }),
    takeDuty: fc.constant({ role: idOf('dr', 1), forMs: 1000 }),
    releaseDuty: fc.constant({ role: idOf('dr', 1), holder: idOf('p', 1) }),
    silence: fc.record({ key: body, forMs: fc.constant(1000), reason: fc.constant(' Seal change ') }),
    endSilence: fc.constant({ silence: 's' }),
    pin: fc.record({ seq, pinned: fc.boolean() }),
    prefer: fc.record(
      { seq, saved: fc.boolean(), unreadFrom: seq, notify: fc.constant('none') },
      { requiredKeys: [] },
    ),
    react: fc.record({ seq, emoji: fc.constantFrom(...Object.values(commonEmoji)), remove: fc.boolean() }),
  }
  const queued = fc.record({ queued: fc.constant({ from: idOf('p', 2), id: 'q' }) }, { requiredKeys: [] })
  for (const t of operationNames)
    await fc.assert(
      fc.property(fields[t], queued, async (own, target) => {
        const frame = { t, channel, id: 'x', ...own, ...('queued' in operationSchemas[t].shape && target) }
        const text = operationText(operationOf(frame, 1, 2))
        expect(asCommand(JSON.parse(text))).not.toBeNull()
        const forwarded = frameOf(parseOperation(text), channel)
        expect(forwarded).toEqual(frame)
        expect(await writtenDigest(forwarded)).toBe(await writtenDigest(frame))
      }),
      { numRuns: 40 },
    )
})

test('a signature covers the fields of later kinds', async () => {
  const frame = { t: 'react', channel, id: 'x', seq: 1, emoji: '👍' }
  const changes = [{}, { emoji: '👎' }, { remove: true }, { queued: { from: idOf('p', 2), id: 'q' } }]
  const digests = await Promise.all(changes.map((change) => writtenDigest({ ...frame, ...change })))
  expect(new Set(digests).size).toBe(changes.length)
})

test('clients, which do not load the table, count the same kinds as unread', () => {
  for (const { kind, isUnread } of operationRules) expect(isChange(kind), kind).toBe(!isUnread)
})

test('a page has the reactions of a message, and a notice for a client that does not know them', () => {
  using machine = populated()
  const first = react(2, '👍')
  const { outcomes } = machine.apply([
    first,
    react(3, '👍'),
    react(3, '👍'),
    react(2, '👀'),
    react(2, '👍', { remove: true }),
    first,
  ])
  expect(outcomes.at(-1)).toEqual({ value: { seq: 3, duplicate: true } })
  const text = pageText(machine)
  expect(entriesOf(text)[0].reactions).toEqual([
    { emoji: '👍', people: [idOf('p', 3)] },
    { emoji: '👀', people: [idOf('p', 2)] },
  ])
  expect(entriesOf(withPlaceholders(text, knownKinds(['reaction', 'later'])))).toEqual(entriesOf(text))
  const { at: _, ...old } = entriesOf(withPlaceholders(text, knownKinds()))[2]
  expect(old).toEqual({
    channel,
    seq: 3,
    id: first[3],
    from: idOf('p', 2),
    kind: 'notice',
    body: 'reacted with 👍 to message 1',
  })
  machine.apply([command(1, { t: 'delete', seq: 1 })])
  expect(entriesOf(pageText(machine))[0]).not.toHaveProperty('reactions')
  expect(machine.apply([react(2, '👍'), react(2, '👍', { seq: 3 })]).outcomes).toMatchObject([
    { refused: ['conflict', 'Message 1 was deleted.'] },
    { refused: ['not-found', 'There is no message 3 in this channel.'] },
  ])
  expect(sequenceFault(machine.db)).toBeNull()
})

test('a signature stays valid when an older node drops the data of a message', async () => {
  const frame = { t: 'send', channel, id: 'x', body: '*hot*' }
  expect(await writtenDigest({ ...frame, format: 'markdown' })).toBe(await writtenDigest(frame))
})

test('the data of a message follows its edits, reaches old clients, and goes with its deletion', () => {
  using machine = populated()
  const [format, mentions] = ['markdown', { channel: true }]
  const data = () =>
    entriesOf(withPlaceholders(pageText(machine), []))
      .slice(2)
      .map((entry) => [entry.kind, entry.data])
  machine.apply([command(2, { t: 'send', reply: 1, body: '@channel', format, mentions }), react(2, '👍')])
  expect(data()).toEqual([
    ['text', { format, mentions }],
    ['notice', undefined],
  ])
  machine.apply([command(2, { t: 'edit', seq: 3, body: 'nobody' })])
  expect(data().filter(([kind]) => kind !== 'notice')).toEqual([
    ['text', { format }],
    ['edit', { format }],
  ])
  machine.apply([command(2, { t: 'delete', seq: 3 })])
  expect(machine.db.prepare('SELECT kind FROM message WHERE data IS NOT NULL').pluck().all()).toEqual([4])
})

test('a user at the limit can still remove a reaction, and does not stop others', () => {
  using machine = populated()
  machine.apply(Array.from({ length: limits.annotationsPerPerson }, () => react(2, '👍')))
  const { outcomes } = machine.apply([react(2, '👀'), react(2, '👍', { remove: true }), react(3, '👀')])
  expect(outcomes.map((outcome) => outcome.refused?.[0])).toEqual(['too-many', undefined, undefined])
})

test('an operation finds a queued target by its id, also in the same batch', () => {
  using machine = populated()
  const [queued, lost] = ['q', 'never stored'].map((id) => ({ from: idOf('p', 2), id }))
  const { outcomes } = machine.apply([
    command(2, { t: 'send', id: 'q', body: 'valve 3' }),
    command(2, { t: 'edit', seq: 0, queued, body: 'valve 4' }),
    command(3, { t: 'send', queued, body: 'which?' }),
    command(3, { t: 'send', queued: lost, body: 'plain' }),
    command(3, { t: 'edit', seq: 0, queued, body: 'not mine' }),
    command(2, { t: 'delete', seq: 0, queued: lost }),
  ])
  expect(outcomes.slice(4).map(({ refused }) => refused[0])).toEqual(['forbidden', 'not-found'])
  expect(
    entriesOf(pageText(machine))
      .slice(2)
      .map(({ body, target }) => [body, target]),
  ).toEqual([
    ['valve 4', undefined],
    ['valve 4', 3],
    ['which?', 3],
    ['plain', undefined],
  ])
})

test('an edge node shows an entry of a newer core as a notice', () => {
  using machine = populated()
  machine.apply([react(2, '👍')])
  machine.db.exec('UPDATE message SET kind = 99 WHERE data IS NOT NULL')
  expect(entriesOf(pageText(machine)).map(({ kind }) => kind)).toEqual(['text', 'text', 'notice'])
})

test.each([
  [':eyes:', '👀'],
  ['+1', '👍'],
  ['❤', '❤️'],
  ['👍\ufe0f', '👍'],
  ['👍🏽', '👍🏽'],
  ['constructor', 'constructor'],
])('%s is typed for %s', (typed, emoji) => {
  expect(emojiOf(typed)).toBe(emoji)
})
