import { setTimeout } from 'node:timers/promises'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { SendFile, SendOptions } from './file-upload.ts'
import type { KeptUpload } from './upload-shelf.ts'
import { Uploads } from './uploads.ts'

const file = (name: string) => new File(['content'], name, { type: 'text/plain' })

function memoryShelf() {
  const facts = new Map<number, KeptUpload>()
  const contents = new Map<number, Blob>()
  return {
    open() {},
    close() {},
    load: async () => [...facts.values()],
    content: async ({ key }: { key: number }) => contents.get(key) ?? null,
    keep: (upload: KeptUpload, content?: Blob) => {
      facts.set(upload.key, upload)
      if (content !== undefined) contents.set(upload.key, content)
    },
    drop: (key: number) => facts.delete(key) && contents.delete(key),
  }
}

/** A page whose node answers when it is told to; `tried` has what it was asked for, and `ended` what was stopped and why. */
async function page(shelf = memoryShelf()) {
  const tried: (SendOptions & PromiseWithResolvers<string>)[] = []
  const ended: [string, unknown][] = []
  const send: SendFile = (_content, options) => {
    const { name, signal, onFound, onBegun } = options
    const answer = Promise.withResolvers<string>()
    tried.push({ ...options, ...answer })
    onFound({ hasPlace: name === 'photo', picture: null })
    onBegun({ address: `/files/uploads/${name}` })
    signal.addEventListener('abort', () => {
      ended.push([name, signal.reason === 'paused' ? 'paused' : 'given up'])
      answer.reject(signal.reason)
    })
    return answer.promise
  }
  const newest = (name: string) => tried.findLast((each) => each.name === name)
  const finish = async (name: string) => {
    newest(name)?.resolve(`f_${name}`)
    await setTimeout()
  }
  const refuse = async (name: string, why: string) => {
    newest(name)?.reject(new Error(why))
    await setTimeout()
  }
  const removed: string[] = []
  const uploads = new Uploads(send, shelf, (id) => removed.push(id))
  const attach = async (place: string, ...names: string[]) => {
    uploads.add(place, names.map(file))
    await setTimeout()
  }
  uploads.start()
  await setTimeout()
  return { uploads, shelf, tried, ended, removed, attach, finish, refuse }
}

test('a few files are uploaded at a time, and the next one when there is room', async () => {
  const { uploads, tried, attach, finish } = await page()
  await attach('channel', 'a', 'b', 'c', 'd', 'e')
  expect(tried.map(({ name }) => name)).toEqual(['a', 'b', 'c'])
  await finish('b')
  expect(tried.map(({ name }) => name)).toEqual(['a', 'b', 'c', 'd'])
  expect(uploads.at('channel').map(({ id }) => id)).toEqual([null, 'f_b', null, null, null])
})

test('the file of an alarm does not wait for earlier uploads', async () => {
  const { uploads, tried, attach } = await page()
  await attach('channel', 'a', 'b', 'c', 'd')
  uploads.prioritize('alarm')
  await attach('alarm', 'note')
  expect(tried.map(({ name }) => name)).toEqual(['a', 'b', 'c', 'note'])
})

test('a failover uploads the running and the finished files of the lost node again', async () => {
  const { uploads, tried, attach, finish } = await page()
  await attach('channel', 'a', 'b', 'c')
  for (const [i, node] of ['https://lost', 'https://lost', 'https://other'].entries())
    tried[i]?.onBegun({ address: `${node}/files/uploads/${i}` })
  await finish('a')
  await finish('c')
  uploads.restartFrom('https://lost')
  await setTimeout()
  expect(tried.slice(3)).toMatchObject([
    { name: 'a', begun: null },
    { name: 'b', begun: null },
  ])
  expect(uploads.at('channel').map(({ id }) => id)).toEqual([null, null, 'f_c'])
})

test('a reconnect resumes stalled and failed uploads', async () => {
  const { uploads, tried, attach, refuse } = await page()
  await attach('channel', 'a', 'b')
  await refuse('b', 'The node is not responding.')
  uploads.resume()
  await setTimeout()
  expect(tried.slice(2).map(({ begun }) => begun?.address)).toEqual(['/files/uploads/a', '/files/uploads/b'])
})

test('a message gets what was attached to it, when the last of it is there, and not what is attached after it', async () => {
  const { uploads, attach, finish } = await page()
  await attach('channel', 'a', 'b')
  expect(uploads.move('channel', 'message')).toBe(true)
  expect(uploads.move('channel', 'next message')).toBe(false)
  await attach('channel', 'c')
  let isThere = false
  const arrived = uploads.arrived('message').then((files) => {
    isThere = true
    return files.map(({ id, name }) => [id, name])
  })
  await finish('c')
  await finish('a')
  expect(isThere).toBe(false)
  await finish('b')
  expect(await arrived).toEqual([
    ['f_a', 'a'],
    ['f_b', 'b'],
  ])
})

test('a refusal stands beside its file, and the message still goes when the file is tried again', async () => {
  const { uploads, tried, attach, finish, refuse } = await page()
  await attach('channel', 'a', 'b')
  const arrived = uploads.arrived('channel')
  await finish('a')
  await refuse('b', 'There is no room.')
  expect(uploads.at('channel').map(({ failure }) => failure)).toEqual([null, 'There is no room.'])
  uploads.retry('channel')
  expect(uploads.at('channel')[1]?.failure).toBeNull()
  await setTimeout()
  expect(tried.at(-1)?.begun).toEqual({ address: '/files/uploads/b' })
  await finish('b')
  expect(await arrived).toHaveLength(2)
})

test('what is removed or given up is not sent on, and who waits for it learns of it', async () => {
  const { uploads, shelf, ended, attach } = await page()
  await attach('channel', 'a', 'b')
  const arrived = uploads.arrived('channel')
  uploads.remove('channel', uploads.at('channel')[0]!.key)
  uploads.drop('channel')
  expect(ended).toEqual([
    ['a', 'given up'],
    ['b', 'given up'],
  ])
  await expect(arrived).rejects.toThrow('Attach them again')
  expect(await shelf.load()).toEqual([])
})

test('regression: while the node lets a file wait, its reason is known', async () => {
  const { uploads, tried, attach } = await page()
  await attach('channel', 'a')
  tried[0]?.onBreak('The malware scanner does not answer.')
  expect(uploads.at('channel')).toMatchObject([
    { delay: 'The malware scanner does not answer.', failure: null },
  ])
  tried[0]?.onProgress(3)
  expect(uploads.at('channel')).toMatchObject([{ delay: null }])
})

test('regression: the node keeps nothing of what is removed when it is whole, paused or refused', async () => {
  const { uploads, removed, attach, finish, refuse } = await page()
  await attach('channel', 'whole', 'paused', 'refused')
  await finish('whole')
  await refuse('refused', 'There is no room.')
  uploads.pause(uploads.at('channel')[1]!.key, true)
  for (const { key } of uploads.at('channel')) uploads.remove('channel', key)
  await attach('sent', 'kept')
  await finish('kept')
  uploads.drop('sent')
  expect(removed).toEqual(['f_whole', 'paused', 'refused'])
})

test('a photo that is sent with its place goes again, from its beginning', async () => {
  const { uploads, tried, ended, attach, finish } = await page()
  await attach('channel', 'photo')
  const [photo] = uploads.at('channel')
  expect(photo).toMatchObject({ photoPlace: 'removed' })
  uploads.keepPhotoPlace(photo!.key, true)
  await setTimeout()
  expect(ended).toEqual([['photo', 'given up']])
  await finish('photo')
  expect(tried.map(({ keepsPlace, begun }) => [keepsPlace, begun])).toEqual([
    [false, null],
    [true, null],
  ])
  expect(uploads.at('channel')).toMatchObject([{ id: 'f_photo', photoPlace: 'kept', failure: null }])
})

test('an upload that pauses makes room, and goes on where it stopped', async () => {
  const { uploads, tried, ended, attach } = await page()
  await attach('channel', 'a', 'b', 'c', 'd')
  const { key } = uploads.at('channel')[0]!
  uploads.pause(key, true)
  await setTimeout()
  expect(ended).toEqual([['a', 'paused']])
  expect(tried.at(-1)?.name).toBe('d')
  uploads.drop('channel')
  expect(tried).toHaveLength(4)
})

test('regression: the time that is left does not count the time without a connection', async () => {
  vi.useFakeTimers({ toFake: ['performance'] })
  onTestFinished(() => void vi.useRealTimers())
  const { uploads, tried, attach } = await page()
  await attach('channel', 'a')
  const { onProgress, onBreak } = tried[0]!
  const rate = () => uploads.at('channel')[0]?.rate
  const sendFor = (from: number, seconds: number) => {
    for (let second = 0; second <= seconds; second += 1) {
      onProgress(from + second * 100)
      vi.advanceTimersByTime(1000)
    }
  }
  sendFor(0, 3)
  expect(rate()).toBe(100)
  onBreak()
  expect(rate()).toBeNull()
  vi.advanceTimersByTime(3000)
  sendFor(300, 1)
  expect(rate()).toBe(100)
})

test('regression: what was paused stays so when the page is loaded again', async () => {
  const before = await page()
  await before.attach('channel', 'a')
  before.uploads.pause(before.uploads.at('channel')[0]!.key, true)
  before.uploads.stop()
  const { uploads, tried } = await page(before.shelf)
  const [file] = uploads.at('channel')
  expect([file?.isPaused, tried]).toEqual([true, []])
  uploads.pause(file!.key, false)
  await setTimeout()
  expect(tried.map(({ begun }) => begun?.address)).toEqual(['/files/uploads/a'])
})

test('a page that is loaded again goes on with what was on its way, for the message that waits for it', async () => {
  const before = await page()
  await before.attach('channel', 'a', 'b')
  await before.finish('a')
  before.uploads.move('channel', 'message')
  before.uploads.stop()
  expect(before.ended).toEqual([['b', 'paused']])
  const { uploads, tried, finish } = await page(before.shelf)
  const arrived = uploads.arrived('message')
  expect(tried.map(({ name, begun }) => [name, begun?.address])).toEqual([['b', '/files/uploads/b']])
  await finish('b')
  expect((await arrived).map(({ id }) => id)).toEqual(['f_a', 'f_b'])
})
