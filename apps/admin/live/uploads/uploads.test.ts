import { setTimeout } from 'node:timers/promises'
import { UnreachableError } from '@holdfast/api/client/errors'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { expect, onTestFinished, test, vi } from 'vitest'
import { memoryOutbox } from '../outbox/outbox-fixture.ts'
import type { SendFile, SendOptions } from './file-upload.ts'
import { Uploads } from './uploads.ts'

/** Node grants Web Locks in later tasks. */
async function settled() {
  for (let turn = 0; turn < 4; turn += 1) await setTimeout()
}

/** A tab whose node answers when it is told to; `tried` has what it was asked for, and `ended` what was stopped and why. */
async function page(outbox = memoryOutbox()) {
  const tried: (SendOptions & PromiseWithResolvers<string>)[] = []
  const ended: [string, unknown][] = []
  const send: SendFile = (_content, options) => {
    const { name, signal, onFound, onBegun } = options
    const answer = Promise.withResolvers<string>()
    tried.push({ ...options, ...answer })
    onFound({ hasMetadata: name === 'photo', picture: null })
    onBegun({ address: `/files/uploads/${name}` })
    const onAbort = () => {
      ended.push([name, signal.reason === 'paused' ? 'paused' : 'given up'])
      answer.reject(signal.reason)
    }
    signal.addEventListener('abort', onAbort)
    return answer.promise.finally(() => signal.removeEventListener('abort', onAbort))
  }
  const newest = (name: string) => tried.findLast((each) => each.name === name)
  const finish = (name: string) => settled(newest(name)?.resolve(`f_${name}`))
  const fail = (name: string, cause: Error) =>
    settled(newest(name)?.reject(new Error(cause.message, { cause })))
  const removed: string[] = []
  const uploads = new Uploads({ outbox, send, removeFile: (id) => removed.push(id) })
  const filesOf = (names: string[]) => names.map((name) => new File(['content'], name))
  const attach = (...names: string[]) => settled(outbox.attachToDraft('channel', filesOf(names)))
  const queue = (fields: object, ...names: string[]) => {
    const files = filesOf(names).map((each) => outbox.attach(each))
    return settled(outbox.add({ t: 'send', channel: 'c', body: 'text', ...fields }, { files }))
  }
  const stop = uploads.start()
  onTestFinished(stop)
  await settled()
  const files = () => Object.values(outbox.state.attachments)
  const names = () => tried.map(({ name }) => name)
  const progress = () => uploads.progress.getState()[files()[0].key]
  return {
    ...{ outbox, uploads, stop, tried, ended, removed },
    attach,
    queue,
    finish,
    fail,
    files,
    names,
    progress,
  }
}

const refusal = new HoldfastError('too-large', 'The file is too large.')

test('a few files are uploaded at a time, and the next one when there is room', async () => {
  const { names, files, attach, finish } = await page()
  await attach('a', 'b', 'c', 'd')
  expect(names()).toEqual(['a', 'b'])
  await finish('b')
  expect([names(), files().map(({ id }) => id)]).toEqual([
    ['a', 'b', 'c'],
    [null, 'f_b', null, null],
  ])
})

test('a message’s files do not wait for a draft’s, nor an alarm’s for either', async () => {
  const { names, attach, queue } = await page()
  await attach('a', 'b', 'c')
  await queue({}, 'd', 'e', 'f')
  await queue({ priority: 'high' }, 'note')
  expect(names()).toEqual(['a', 'b', 'd', 'e', 'note'])
})

test('a failover uploads the running and the finished files of the lost node again', async () => {
  const { uploads, tried, files, attach, finish } = await page()
  await attach('a', 'b', 'c')
  for (const i of [0, 1]) tried[i].onBegun({ address: `https://lost/files/uploads/${i}` })
  await finish('a')
  await finish('c')
  uploads.restartFrom('https://lost')
  await settled()
  expect(files().map(({ id }) => id)).toEqual([null, null, 'f_c'])
  expect(tried.slice(3).toSorted((x, y) => x.name.localeCompare(y.name))).toMatchObject([
    { name: 'a', begun: null },
    { name: 'b', begun: null },
  ])
})

test('an unreachable node fails no file, and a reconnect resumes stalled and resting uploads', async () => {
  const { uploads, tried, files, attach, fail, progress } = await page()
  await attach('a', 'b')
  await fail('a', new UnreachableError('The node is not responding.'))
  expect([files()[0].failure, progress().delay]).toEqual([null, 'The node is not responding.'])
  uploads.resume()
  await settled()
  expect(tried.slice(2).map(({ begun }) => begun?.address)).toEqual(['/files/uploads/a', '/files/uploads/b'])
})

test('a refusal stands beside its file, and the message still goes when it is sent again', async () => {
  const { outbox, tried, files, queue, finish, fail } = await page()
  await queue({}, 'a', 'b')
  await finish('a')
  await fail('b', refusal)
  expect(files().map(({ failure }) => failure)).toEqual([null, refusal.message])
  await settled(outbox.retry(outbox.state.operations[0].frame.id))
  expect(tried.at(-1)?.begun).toEqual({ address: '/files/uploads/b' })
  await finish('b')
  expect(outbox.state.operations[0].turn).toBe('due')
})

test('regression: while the node lets a file wait, its reason is known', async () => {
  const { tried, attach, progress } = await page()
  await attach('a')
  tried[0].onBreak('The malware scanner does not answer.')
  expect(progress().delay).toBe('The malware scanner does not answer.')
  tried[0].onProgress(3)
  expect(progress().delay).toBeNull()
})

test('regression: the node keeps nothing of what is removed when it is whole, paused, refused or running', async () => {
  const { outbox, uploads, removed, ended, files, attach, finish, fail } = await page()
  await attach('whole', 'paused', 'refused', 'running')
  await finish('whole')
  await fail('refused', refusal)
  outbox.updateAttachment(files()[1].key, { isPaused: true })
  uploads.takeBack(files())
  for (const { key } of files()) outbox.detach(key)
  expect(removed).toEqual(['f_whole', 'paused', 'refused'])
  expect([ended, outbox.state.drafts]).toEqual([
    [
      ['paused', 'paused'],
      ['running', 'given up'],
    ],
    {},
  ])
})

test('an image that is sent as it is goes again, from its beginning', async () => {
  const { uploads, tried, ended, files, attach, finish } = await page()
  await attach('photo')
  expect(files()).toMatchObject([{ metadata: 'removed' }])
  await settled(uploads.keepMetadata(files()[0], true))
  expect(ended).toEqual([['photo', 'given up']])
  await finish('photo')
  expect(tried.map(({ keepsMetadata, begun }) => [keepsMetadata, begun])).toEqual([
    [false, null],
    [true, null],
  ])
  expect(files()).toMatchObject([{ id: 'f_photo', metadata: 'kept', failure: null }])
})

test('regression: the time that is left does not count the time without a connection', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const { tried, attach, progress } = await page()
  await attach('a')
  const { onProgress, onBreak } = tried[0]
  const sendFor = (from: number, seconds: number) => {
    for (let second = 0; second <= seconds; second += 1) {
      onProgress(from + second * 100)
      vi.advanceTimersByTime(1000)
    }
  }
  sendFor(0, 3)
  expect(progress().rate).toBe(100)
  onBreak()
  expect(progress().rate).toBeNull()
  vi.advanceTimersByTime(3000)
  sendFor(300, 1)
  expect(progress().rate).toBe(100)
})

test('1 tab uploads a file, and another resumes or takes over its upload', async () => {
  const first = await page()
  await first.attach('a')
  const second = await page(first.outbox)
  expect(second.tried).toEqual([])
  await settled(second.uploads.takeOver())
  expect([first.ended, second.tried[0].begun]).toEqual([[['a', 'paused']], { address: '/files/uploads/a' }])
  await settled(second.stop())
  await first.finish('a')
  expect(first.files()).toMatchObject([{ id: 'f_a' }])
})
