import { setImmediate } from 'node:timers/promises'
import { ConnectionStoppedError } from '@holdfast/api/client'
import { HoldfastError } from '@holdfast/api/contract/errors'
import * as fc from 'fast-check'
import { expect, onTestFinished, test } from 'vitest'
import { memoryOutbox } from './outbox-fixture.ts'
import { Sender } from './sender.ts'
import { withOutbox } from './waiting.ts'

const alarm = { ack: { withinMs: 60_000, from: 'any' } }

/** A connection whose frames the test answers. */
function connection(outbox, state = 'live') {
  const handlers = []
  const given = []
  const client = {
    state,
    branch: 'first',
    on: (name, handler) => handlers.push([name, handler]) && (() => {}),
    perform(frame, options) {
      const answer = { ...Promise.withResolvers(), frame, ...options }
      options.signal.addEventListener('abort', () => {
        if (given.includes(answer)) given.splice(given.indexOf(answer), 1)
        answer.reject(new Error('cancelled'))
      })
      given.push(answer)
      return answer.promise
    },
  }
  const stop = new Sender(client, outbox).start()
  const emit = (name, value) => {
    for (const [each, handler] of handlers) if (each === name) handler(value)
    return setImmediate()
  }
  const answer = (error) => {
    const first = given.shift()
    if (error) first.reject(error)
    else first.resolve({ duplicate: false })
    return setImmediate()
  }
  const become = (fields) => emit('state', Object.assign(client, fields))
  return { given, stop, emit, answer, become, bodies: () => given.map(({ frame }) => frame.body ?? frame.t) }
}

async function tab(state) {
  const outbox = memoryOutbox()
  const link = connection(outbox, state)
  onTestFinished(link.stop)
  await setImmediate()
  const send = (body, fields = {}, hasFile = false) => {
    const id = outbox.nextId()
    const files = hasFile ? [outbox.attach(new File(['content'], `${body}.jpg`))] : []
    outbox.add({ t: 'send', channel: 'c', id, body, ...fields }, { files })
    return { id, from: 'me', channel: 'c', key: files[0] }
  }
  const upload = ({ key }, id = 'f_1') => {
    outbox.updateAttachment(key, { id })
    return setImmediate()
  }
  return { ...link, outbox, send, upload, turns: () => outbox.state.operations.map(({ turn }) => turn) }
}

test('regression: texts wait for an earlier message’s files, and other conversations do not', async () => {
  const { send, upload, become, answer, bodies, given } = await tab('waiting')
  send('1')
  const photo = send('2', {}, true)
  send('3')
  send('elsewhere', { channel: 'd' })
  await become({ state: 'live' })
  expect(bodies()).toEqual(['1', 'elsewhere'])
  await answer()
  await answer()
  expect(bodies()).toEqual([])
  await upload(photo)
  expect(given).toMatchObject([{ frame: { body: '2', files: ['f_1'] } }])
  await answer()
  expect(bodies()).toEqual(['3'])
})

test('an alarm and an answer pass an upload, and follow the texts that are ready', async () => {
  const { send, outbox, become, bodies } = await tab('waiting')
  send('1')
  send('2')
  const { from, id } = send('video', {}, true)
  send('later')
  send('fire', { ...alarm, queued: { from, id } })
  outbox.change({ channel: 'c', from: 'ana', id: 'a', seq: 4 }, { t: 'acknowledge' })
  await become({ state: 'live' })
  expect(bodies()).toEqual(['1', '2', 'fire', 'acknowledge'])
})

test('a message passes an upload with the texts before it, and later ones still wait', async () => {
  const { send, outbox, bodies, turns, answer } = await tab()
  const video = send('video', {}, true)
  outbox.change(video, { t: 'react', emoji: '👍' })
  const texts = ['1', '2', '3'].map((body) => send(body))
  expect(turns()).toEqual(['uploading', 'held', 'held', 'held', 'held'])
  outbox.letPass(texts[1].id)
  await setImmediate()
  for (const body of ['1', '2']) {
    expect(bodies()).toEqual([body])
    await answer()
  }
  expect([bodies(), turns()]).toEqual([[], ['uploading', 'held', 'held']])
})

test('regression: a change does not pass its own message behind one with files', async () => {
  const { send, outbox, upload, become, bodies, answer } = await tab('waiting')
  const photo = send('photo', {}, true)
  outbox.change(send('text'), { t: 'react', emoji: '👍' })
  outbox.change({ channel: 'c', from: 'me', id: 'a', seq: 1 }, { t: 'delete' })
  await upload(photo)
  await become({ state: 'live' })
  for (const expected of [['photo', 'delete'], ['delete', 'text'], ['text'], ['react']]) {
    expect(bodies()).toEqual(expected)
    await answer()
  }
})

test('regression: a correction or deletion of another message does not wait for an upload', async () => {
  const { send, outbox, bodies, answer } = await tab()
  send('video', {}, true)
  outbox.edit({ channel: 'c', from: 'me', id: 'a', seq: 1 }, { body: '5 mg' })
  outbox.change({ channel: 'c', from: 'me', id: 'b', seq: 2 }, { t: 'delete' })
  await setImmediate()
  expect(bodies()).toEqual(['5 mg'])
  await answer()
  expect(bodies()).toEqual(['delete'])
})

test.each([
  ['5 mg', []],
  ['50 mg', ['5 mg']],
])(
  'regression: a queued message leaves corrected, and is edited only if the node has %s',
  async (body, edits) => {
    const { send, outbox, bodies, become, emit } = await tab('waiting')
    const message = send('50 mg')
    outbox.edit(message, { body: '5 mg' })
    await become({ state: 'live' })
    expect(bodies()).toEqual(['5 mg'])
    await emit('entry', { ...message, seq: 1, body })
    expect(bodies()).toEqual(edits)
  },
)

test('regression: a refused file fails its message, which keeps its caption and holds nothing', async () => {
  const { send, outbox, bodies, turns, answer } = await tab()
  const photo = send('crack in the hull', {}, true)
  send('please confirm')
  outbox.updateAttachment(photo.key, { failure: 'Too large.' })
  await setImmediate()
  expect([bodies(), outbox.find(photo.id).failure.text]).toEqual([['please confirm'], 'Too large.'])
  await answer()
  outbox.detach(photo.key)
  await setImmediate()
  expect([bodies(), turns()]).toEqual([['crack in the hull'], ['due']])
})

test('a refusal stays with its reason until it is sent again, and an ended session refuses nothing', async () => {
  const { send, outbox, answer, bodies, become, turns } = await tab()
  const { id } = send('1')
  await setImmediate()
  await answer(new HoldfastError('not-member', 'You are not in this channel.'))
  expect(outbox.find(id).failure).toEqual({ code: 'not-member', text: 'You are not in this channel.' })
  outbox.retry(id)
  await setImmediate()
  expect(bodies()).toEqual(['1'])
  await become({ state: 'stopped' })
  await answer(new ConnectionStoppedError('session-ended', 'The session has ended.'))
  expect(turns()).toEqual(['due'])
})

test('a delay is noted, and a withdrawn message is cancelled and deleted in case the node has it', async () => {
  const { send, outbox, given, answer } = await tab()
  const message = send('wrong')
  outbox.change(message, { t: 'react', emoji: '👍' })
  await setImmediate()
  given[0].onDelayed({ code: 'no-quorum', message: 'Too few nodes.' })
  expect(outbox.find(message.id).delay).toBe('Too few nodes.')
  outbox.withdraw(message.id)
  await setImmediate()
  expect(given).toMatchObject([{ frame: { t: 'delete', queued: { from: 'me', id: message.id } } }])
  await answer(new HoldfastError('not-found', 'It was not delivered.'))
  expect(outbox.state.operations).toEqual([])
})

test('files that a failover or the node’s clean-up has lost are uploaded again', async () => {
  const { send, outbox, upload, given, answer, turns } = await tab()
  const photo = send('photo', {}, true)
  await upload(photo)
  await upload(photo, null)
  await upload(photo, 'f_2')
  expect(given).toMatchObject([{ frame: { files: ['f_2'] } }])
  const gone = new HoldfastError('not-found', 'An attached file is no longer available.')
  await answer(gone)
  expect(turns()).toEqual(['uploading'])
  await upload(photo, 'f_3')
  await answer(gone)
  expect(outbox.find(photo.id).failure.code).toBe('not-found')
})

test('after a restore of the node, a change names its message by ID, because the sequence may be another’s', async () => {
  const { outbox, become, given } = await tab()
  await become({ state: 'waiting' })
  outbox.change({ channel: 'c', from: 'me', id: 'm', seq: 7 }, { t: 'delete' })
  await new Promise((resolve) => setTimeout(resolve, 5))
  await become({ state: 'live', branch: 'restored' })
  expect(given).toMatchObject([{ frame: { seq: 0, queued: { from: 'me', id: 'm' } } }])
})

test('an edge node’s queue takes over, and a change that the core refuses later comes back', async () => {
  const { send, outbox, emit, given, bodies } = await tab()
  const message = send('1')
  outbox.change(message, { t: 'edit', body: '2' })
  await setImmediate()
  const pending = { t: 'pending', kind: 'text', ...message }
  await emit('pending', pending)
  expect(bodies()).toEqual(['1', '2'])
  await emit('pending', { ...pending, kind: 'edit', id: given[1].frame.id })
  const shown = withOutbox(new Map([['c', [pending]]]), outbox.state, 'me')
  expect([shown.get('c'), outbox.state.operations.length]).toEqual([[pending], 1])
  await emit('pending', { ...pending, refused: true })
  given[1].reject(new HoldfastError('forbidden', 'Not allowed.'))
  await setImmediate()
  expect(outbox.state.operations).toMatchObject([{ frame: { body: '2' }, turn: 'failed' }])
})

test('2 connections that lose frames and answers store each conversation once and in order', async () => {
  const step = fc.record({
    action: fc.constantFrom('text', 'file', 'alarm', 'upload', 'store', 'store', 'lose', 'drop'),
    link: fc.constantFrom(0, 1),
    pick: fc.nat(5),
  })
  const run = async (steps) => {
    const outbox = memoryOutbox()
    const links = [connection(outbox), connection(outbox)]
    const [written, stored] = [[], new Map()]
    const uploading = () => Object.values(outbox.state.attachments).filter(({ id }) => id === null)
    /** A node may take the frames of a connection in any order, as after a refusal that passes. */
    const store = ({ given }, pick, answers) => {
      const index = pick % given.length
      if (given[index] === undefined) return
      const { frame, resolve } = given[index]
      const duplicate = stored.has(frame.id)
      if (!duplicate) stored.set(frame.id, frame)
      if (answers && given.splice(index, 1)) resolve({ duplicate })
    }
    for (const { action, link, pick } of steps) {
      const frame = { t: 'send', channel: `c${pick % 2}`, id: outbox.nextId(), body: action }
      if (action === 'text' || action === 'file' || action === 'alarm') {
        written.push(frame)
        const files = action === 'file' ? [outbox.attach(new File([''], 'a'))] : []
        outbox.add({ ...frame, ...(action === 'alarm' && alarm) }, { files })
        await setImmediate()
        if (action === 'alarm') expect(outbox.find(frame.id).turn).toBe('due')
      } else if (action === 'upload') outbox.updateAttachment(uploading().at(-1)?.key, { id: 'f' })
      else if (action === 'drop') {
        links[link].stop()
        links[link] = connection(outbox)
      } else store(links[link], written.some(({ body }) => body === 'alarm') ? 0 : pick, action === 'store')
      await setImmediate()
    }
    for (const { key } of uploading()) outbox.updateAttachment(key, { id: 'f' })
    for (let left = written.length * 2; left > 0; left -= 1) {
      await setImmediate()
      store(links[0], 0, true)
    }
    await setImmediate()
    for (const { stop } of links) stop()
    const order = (frames, channel) =>
      frames.filter((each) => each.channel === channel && each.body !== 'alarm').map(({ id }) => id)
    expect([stored.size, outbox.state.operations, outbox.state.attachments]).toEqual([written.length, [], {}])
    for (const channel of ['c0', 'c1'])
      expect(order([...stored.values()], channel)).toEqual(order(written, channel))
  }
  await fc.assert(fc.asyncProperty(fc.array(step, { maxLength: 40, size: 'max' }), run))
})
