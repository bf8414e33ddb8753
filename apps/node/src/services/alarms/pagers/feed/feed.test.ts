import { forwardBody } from '@holdfast/api/contract/forwarding'
import { expect, test } from 'vitest'
import { type NtfyEvent, visibleAfter } from '../../../../../test/pager-client.ts'
import { TestMachine } from '../../../../state/machine-fixture.ts'
import { TestClock } from '../../../../trust/clock-fixture.ts'
import { english } from '../pager-languages.ts'
import { ackToken, verifyAckToken } from './ack-token.ts'
import { AlarmTray } from './alarm-tray.ts'
import { Backlog } from './backlog.ts'
import { eventId, groupId, isEventId, positionOf, sentAt, timeOf, uniqueId } from './event-ids.ts'
import { EventWriter } from './event-writer.ts'
import { Items } from './items.ts'
import { LatePages } from './late-pages.ts'
import { MessageTray } from './message-tray.ts'
import { type Item, notificationOf, truncate } from './notifications.ts'
import { keepNewest, pageOf } from './pages.ts'

const page = (seq: number, priority: 'urgent' | 'normal') =>
  pageOf({
    channel: 'c',
    seq,
    id: `m${seq}`,
    from: 'p',
    at: seq,
    kind: 'text',
    body: `text ${seq}`,
    priority,
  })

test('every kind of ID leads back to the time of its message', () => {
  const at = Date.UTC(2027, 0, 1)
  const id = eventId(at, 'sender message')
  const derived = [groupId(id, 30), uniqueId(id, at + 1), uniqueId(id, at + 1)]
  expect(id).toMatch(/^[0-9A-Za-z]{12}$/)
  expect(new Set(derived).size).toBe(3)
  for (const each of derived) expect([positionOf(each), timeOf(each)]).toEqual([id, at])
  expect(derived.filter(isEventId).map(sentAt)).toEqual([at, at + 1, at + 1])
})

test('text is truncated to 4,096 bytes between characters', () => {
  expect(truncate('a'.repeat(4096))).toHaveLength(4096)
  expect(truncate('🚨'.repeat(2000))).toBe(`${'🚨'.repeat(1023)}…`)
})

const pager = { deviceId: 'd', personId: 'q', personNo: 1, topic: 'pager-a', tokenKey: 'key', createdAt: 0 }
const alarm = (id: string): Item => ({
  title: 'Alarm',
  message: id,
  priority: 5,
  path: '/messages',
  alarm: { channel: 'c', from: 'p', id, shown: id, isRollCall: false },
})

function phone(item: (id: string) => Item = alarm) {
  const events: NtfyEvent[] = []
  const send = (event: string) => events.push(JSON.parse(event))
  const writer = new EventWriter({ pager, origin: 'https://node', send }, new TestClock(), eventId(0, ''))
  const alarms = new AlarmTray(writer, { item, omittedFor: () => 0, sent() {}, deferred() {} }, 1)
  const rings = () => events.filter(({ priority = 0 }) => priority > 2).map(({ message }) => message)
  return { events, writer, alarms, rings }
}

test('unstored alarms share the tray, but neither a group nor the sequence IDs of the others', () => {
  const unstored = ({ alarm: ref, path: _, ...item }: Item) => ({ ...item, unstored: ref })
  const { alarms, events } = phone((id) => (id.startsWith('spooled') ? unstored(alarm(id)) : alarm(id)))
  for (const id of ['spooled 1', 'spooled 2', 'spooled 3', 'stored 1', 'stored 2', 'stored 3'])
    alarms.ask({ id, cause: 'new' })
  alarms.flush(0)
  const shown = () => visibleAfter(events).map(({ title, actions }) => [title, actions[0].label])
  expect(shown()).toEqual([
    ['Not yet stored: 3 alarms (3 more open)', 'Silence'],
    ['3 alarms', 'Acknowledge these 3'],
  ])
  alarms.clearEarlier('stored')
  expect(shown()).toHaveLength(1)
  alarms.clearEarlier('unstored')
  expect(shown()).toEqual([])
})

test('a token without `shown` covers the text of its own message', () => {
  const token = ackToken(pager, Buffer.from('["c","p","m"]').toString('base64url'))
  expect(verifyAckToken(token, { find: () => pager })?.answers).toEqual([
    { channel: 'c', from: 'p', id: 'm', shown: 'm' },
  ])
})

test.each([
  ['a', 540],
  ['火', 270],
  ['\n', 11],
])('text beyond the screen is marked, and a truncated one has no button: %j', (sign, fitting) => {
  const all = [fitting, fitting + 1, 4097].map((count) =>
    notificationOf(english, [alarm(sign.repeat(count))], 'alarms'),
  )
  expect(all.map(({ title, buttons }) => [title, buttons?.length])).toEqual([
    ['Alarm', 1],
    ['Tap to read all: Alarm', 1],
    ['Tap to read all: Alarm', undefined],
  ])
})

test("5,000 alarms ring a few times without burying another sender's, and repeats show all of them", () => {
  const { events, alarms, rings } = phone()
  for (let n = 0; n < 5000; n++) {
    alarms.ask({ id: n === 2000 ? 'gas fault2000' : `plc fault${n}`, cause: 'new' })
    alarms.flush(n)
  }
  for (let now = 5000; now < 60_000; now += 250) alarms.flush(now)
  expect(rings().length).toBeLessThan(12)
  expect(rings().join()).toContain('gas')
  for (let n = 0; n < 500; n++) alarms.repeat()
  expect(
    new Set(
      rings()
        .join()
        .match(/fault\d+/g),
    ).size,
  ).toBe(5000)
  expect(visibleAfter(events)).toHaveLength(9)
})

test('each repeat rings the strictest alarm, and the others in turn', () => {
  const { events, alarms, rings } = phone((id) => ({ ...alarm(id), dueAt: id === 'b' ? 1 : 2 }))
  for (const id of ['a', 'b', 'c']) alarms.ask({ id, cause: 'new' })
  alarms.flush(0)
  for (let n = 0; n < 3; n++) alarms.repeat()
  expect([rings().join(''), visibleAfter(events).length]).toEqual(['abcabcbab', 3])
})

const modules = (count: number, from = 0) =>
  Array.from(
    { length: count },
    (_, n) => `plc Input module ${from + n} in cabinet 4 has lost communication with the controller`,
  )

/** A phone whose alarms arrive in rings, 5 seconds apart. */
function stormPhone(fields: Record<string, Partial<Item>> = {}) {
  const { events, alarms, rings } = phone((id) => ({ ...alarm(id), dueAt: 1_800_000, ...fields[id] }))
  let now = 0
  const ring = (ids: string[], cause: 'new' | 'updated' | 'reminder' = 'new') => {
    for (const id of ids) {
      alarms.ask({ id, cause })
      if (cause === 'new') alarms.flush(now)
    }
    now += 5000
    alarms.flush(now)
  }
  const repeat = () => {
    const before = rings().length
    alarms.repeat()
    return rings().slice(before).join()
  }
  const visible = () =>
    visibleAfter(events)
      .filter(({ actions }) => actions)
      .map(({ message }) => message)
      .join()
  return { ring, repeat, visible, rings }
}

test.each([40, 150])('another text among %i alarms is in the next ring, stays and repeats', (count) => {
  const { ring, repeat, visible } = stormPhone()
  ring(modules(count).toSpliced(16, 0, 'plc FIRE in cabinet 4'))
  expect(visible()).toContain('FIRE')
  for (let n = 1; n <= 5; n++) ring(modules(40, 1000 * n))
  expect(visible()).toContain('FIRE')
  expect(Array.from({ length: 8 }, repeat).join()).toContain('FIRE')
})

test('different texts that exceed a ring follow in the next rings', () => {
  const { ring, rings } = stormPhone()
  const texts = modules(40).map((text, n) => `${text} ${'i'.repeat(n + 1)}.`)
  for (const ids of [texts, [], [], []]) ring(ids)
  expect(texts.filter((text) => !rings().join().includes(text))).toEqual([])
})

test.each([
  ['/messages', 'https://node/messages?view=alarms'],
  [undefined, undefined],
])('alarms without a place are counted and listed, strictest first, until they end: %s', (path, click) => {
  const all = modules(300)
  const { events, alarms } = phone((id) => ({ ...alarm(id), path, dueAt: 1000 - all.indexOf(id) }))
  const list = () => visibleAfter(events).find(({ sequence_id }) => sequence_id === 'overflow')
  for (const id of all) alarms.ask({ id, cause: 'new' })
  for (let now = 0; now < 60_000; now += 5000) {
    alarms.flush(now)
    const cards = JSON.stringify(visibleAfter(events).filter(({ actions }) => actions))
    const waiting = all.filter((id) => !cards.includes(id)).reverse()
    const listed = list()!.message!.match(/plc .*/g)!
    expect([list()?.title, list()?.priority, list()?.click]).toEqual([
      `More open alarms: ${waiting.length}`,
      2,
      click,
    ])
    expect(listed).toEqual(click ? waiting.slice(0, listed.length) : waiting)
    if (click) expect(list()?.message).toContain(`Not listed here: ${waiting.length - listed.length}.`)
    alarms.end(all.shift() as string)
  }
  for (const id of all) alarms.end(id)
  alarms.flush(60_000)
  expect([visibleAfter(events), alarms.isPending]).toEqual([[], false])
})

test('a waiting alarm of high priority is listed and gets a notice', () => {
  const { events, alarms } = phone((id) => ({ ...alarm(id), priority: 4 }))
  for (const id of modules(200)) alarms.ask({ id, cause: 'new' })
  alarms.flush(0)
  expect(events.some(({ sequence_id }) => sequence_id === 'overflow')).toBe(true)
  expect(modules(200).every((id) => alarms.end(id))).toBe(true)
})

test.each(['urgent', 'normal'] as const)('each of 900 all-clears is listed or counted: %s', (priority) => {
  using machine = new TestMachine().setUp()
  const { events, writer } = phone()
  const tray = new MessageTray(writer, new Items(machine.machine.directory, { dueAt: () => 0 }), () => false)
  const pages = modules(900).map((body, n) =>
    pageOf({ ...page(n + 1, priority).entry, body, data: { allClear: true } }),
  )
  tray.resume([], keepNewest(keepNewest(pages, 600), 500))
  const text = visibleAfter(events)
    .map(({ message }) => message)
    .join('\n')
  expect(text).toContain('Open Holdfast for the first 400.')
  expect(text.match(/plc .*/g)).toEqual(modules(500, 400))
})

test('only a forward names its author in the title', () => {
  using machine = new TestMachine().setUp()
  const items = new Items(machine.machine.directory, { dueAt: () => 0 })
  const forwarded = { from: 'q', author: 'Ana', at: 0, text: 'hot' }
  const body = forwardBody({ ...forwarded, comment: 'FYI' })
  const itemOf = (data = {}) => items.of(pageOf({ ...page(1, 'normal').entry, body, data }), english)
  expect(itemOf({ forwarded })).toMatchObject({
    title: `${itemOf().title}, forwarded from Ana`,
    message: 'FYI\n\n> hot',
  })
  expect(itemOf().message).toBe(body)
})

test('in the backlog, subjects take turns and unseen alarms precede reminders', () => {
  const backlog = new Backlog()
  backlog.add({ id: 'gas seen', cause: 'reminder', item: alarm('gas seen') })
  for (const id of ['plc a1', 'plc a2', 'plc a3', 'plc fire', 'ups low'])
    backlog.add({ id, cause: 'new', item: alarm(id) })
  const order = () => backlog.next(10, undefined).map(({ id }) => id)
  expect(order()).toEqual(['plc a1', 'ups low', 'plc fire', 'plc a2', 'plc a3', 'gas seen'])
  backlog.delete('plc a1')
  expect(order()).toEqual(['ups low', 'plc fire', 'plc a2', 'plc a3', 'gas seen'])
})

test.each<Partial<Item>>([{ dueAt: 300_000 }, { isAboutPeople: true, dueAt: 3_600_000 }])(
  'the strictest alarm survives a storm of its own subject, and is in every repeat: %j',
  (fields) => {
    const all = modules(400)
    const strictest = all[20] as string
    const { ring, repeat, visible } = stormPhone({ [strictest]: fields })
    for (let n = 0; n < all.length; n += 40) {
      ring(all.slice(n, n + 40))
      expect(visible()).toContain(strictest)
    }
    ring(
      all.filter((id) => id !== strictest && visible().includes(id)),
      'updated',
    )
    expect(visible()).toContain(strictest)
    const repeats = Array.from({ length: 10 }, repeat)
    for (const each of repeats) expect(each).toContain(strictest)
    expect(new Set(repeats).size).toBe(10)
  },
)

test('held chat does not delay an urgent message, and groups list every text', () => {
  using machine = new TestMachine().setUp()
  const { events, writer, rings } = phone()
  const tray = new MessageTray(writer, new Items(machine.machine.directory, { dueAt: () => 0 }), () => false)
  for (let seq = 1; seq <= 56; seq++) tray.add(page(seq, 'normal'), 0)
  tray.add(page(57, 'urgent'), 0)
  expect(rings().at(-1)).toBe('text 57')
  for (let seq = 58; seq <= 200; seq++) tray.add(page(seq, 'urgent'), 0)
  tray.flush(5000)
  expect(
    rings()
      .join()
      .match(/text \d+/g),
  ).toHaveLength(200)
  expect(rings().length).toBeLessThan(20)
  expect(visibleAfter(events).length).toBeLessThanOrEqual(9)
})

test('a flapping source’s all-clears are silent, and take only 1 place from chat', () => {
  using machine = new TestMachine().setUp()
  const { events, writer, rings } = phone()
  const tray = new MessageTray(writer, new Items(machine.machine.directory, { dueAt: () => 0 }), () => false)
  const allClear = (seq: number) => pageOf({ ...page(seq, 'normal').entry, data: { allClear: true } })
  tray.resume([], [page(1, 'normal'), page(2, 'normal')])
  for (let seq = 3; seq <= 100; seq++) tray.add(allClear(seq), seq * 5000)
  expect(visibleAfter(events).map(({ message }) => message)).toEqual([
    'text 1',
    'text 2',
    expect.stringContaining('replaced at least 97.'),
    'text 100',
  ])
  expect(rings()).toEqual(['text 1', 'text 2'])
  tray.resume(
    [],
    [101, 102, 103].flatMap((seq) => [page(seq, 'normal'), allClear(seq + 10)]),
  )
  expect(visibleAfter(events)).toHaveLength(4)
})

test('a late page rewinds only the cursors that preceded its arrival, also after a restart', () => {
  let stored: unknown
  const values = {
    read: () => (stored === undefined ? null : { value: stored, writtenAt: 0 }),
    note: (_: string, value: unknown) => {
      stored = structuredClone(value)
    },
  }
  const late = new LatePages(values, 100)
  for (const at of [300, 150, 200, 400]) late.arrived(at)
  for (const each of [late, new LatePages(values, 500)])
    expect([120, 300, 400].map((cursor) => each.rewind(cursor))).toEqual([120, 150, 400])
})
