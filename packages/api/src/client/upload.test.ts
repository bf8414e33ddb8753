import { setImmediate as turn } from 'node:timers/promises'
import type { HttpRequest, HttpStack } from 'tus-js-client'
import { expect, onTestFinished, test, vi } from 'vitest'
import { limits } from '../contract/limits.ts'
import { upload } from './upload.ts'

type Answer = { status: number; headers: Record<string, string | undefined> } | 'silence'

/** Nodes that answer as told; `asked` has what they were asked, with the bytes that came. */
function network(answer: (method: string, url: string, bytes: number) => Answer) {
  const asked: [string, string, number][] = []
  const createRequest = (method: string, url: string): HttpRequest => {
    const headers: Record<string, string> = {}
    let onProgress: (sent: number) => void = () => {}
    return {
      getMethod: () => method,
      getURL: () => url,
      setHeader: (name, value) => {
        headers[name] = value
      },
      getHeader: (name) => headers[name],
      setProgressHandler: (handler) => {
        onProgress = handler
      },
      send: async (body: Uint8Array | null = null) => {
        const bytes = body?.length ?? 0
        asked.push([method, url, bytes])
        const given = answer(method, url, bytes)
        if (given === 'silence') return new Promise(() => {})
        onProgress(bytes)
        return {
          getStatus: () => given.status,
          getHeader: (name) => given.headers[name.toLowerCase()],
          getBody: () => '',
          getUnderlyingObject: () => null,
        }
      },
      abort: async () => {},
      getUnderlyingObject: () => null,
    }
  }
  const httpStack: HttpStack = { createRequest, getName: () => 'told' }
  return { asked, httpStack }
}

const about = { name: 'plan.pdf', type: 'application/pdf' }
const [first, second] = ['https://one:1', 'https://two:2']

test('a small file is one request', async () => {
  const size = limits.wholeFileBytes
  const { asked, httpStack } = network(() => ({
    status: 201,
    headers: { location: '/files/uploads/f_1', 'upload-offset': String(size) },
  }))
  expect(await upload(Buffer.alloc(size), { ...about, urls: [first], httpStack })).toBe('f_1')
  expect(asked).toEqual([['POST', `${first}/files/uploads`, size]])
})

test('regression: an upload is retried after a browser’s network error, which is an event', async () => {
  const { asked, httpStack } = network(() => {
    if (asked.length === 1) throw new Event('error')
    return { status: 201, headers: { location: '/files/uploads/f_1', 'upload-offset': '1' } }
  })
  expect(await upload(Buffer.alloc(1), { ...about, urls: [first], httpStack })).toBe('f_1')
})

test('regression: a node that falls silent is left, and the upload begins again at the next one, which is told', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const content = Buffer.alloc(limits.wholeFileBytes + 1)
  const { asked, httpStack } = network((method, url, bytes) => {
    if (method === 'POST') return { status: 201, headers: { location: `${url}/f_${url.at(8)}` } }
    return url.startsWith(first) ? 'silence' : { status: 204, headers: { 'upload-offset': String(bytes) } }
  })
  const nodes: string[] = []
  let breaks = 0
  const sending = upload(content, {
    ...about,
    urls: [first, second],
    httpStack,
    onProgress: (_sent, _total, node) => void (nodes.at(-1) !== node && nodes.push(node)),
    onBreak: () => {
      breaks += 1
    },
  })
  while (asked.length < 2) await turn()
  await vi.advanceTimersByTimeAsync(60_000)
  expect(await sending).toBe('f_t')
  expect({ nodes, breaks }).toEqual({ nodes: [first, second], breaks: 1 })
  expect(asked.map(([method, url]) => `${method} ${new URL(url).origin}`)).toEqual([
    ...[`POST ${first}`, `PATCH ${first}`, `GET ${first}`],
    ...[`POST ${second}`, `PATCH ${second}`],
  ])
})

test('regression: an upload that shows no progress on a narrow line goes on while the node is there', async () => {
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => void vi.useRealTimers())
  const { asked, httpStack } = network((method) =>
    method === 'GET' ? { status: 200, headers: {} } : 'silence',
  )
  const end = new AbortController()
  const sending = upload(Buffer.alloc(250_000), {
    ...about,
    urls: [first],
    httpStack,
    signal: end.signal,
  }).catch(String)
  while (asked.length < 1) await turn()
  await vi.advanceTimersByTimeAsync(300_000)
  expect(asked.filter(([method]) => method === 'POST')).toHaveLength(1)
  end.abort('enough')
  expect(await sending).toBe('enough')
})

/** A node behind a proxy that rejects larger bodies than `limitBytes`. */
function behindProxy(limitBytes: number) {
  let offset = 0
  return network((_method, _url, bytes) => {
    if (bytes > limitBytes) return { status: 413, headers: {} }
    offset += bytes
    const headers = {
      location: '/files/uploads/f_1',
      'upload-length': '300000',
      'upload-offset': String(offset),
    }
    return { status: 200, headers }
  })
}

test('regression: after a 413 of a proxy, the upload continues in smaller parts', async () => {
  const { asked, httpStack } = behindProxy(200_000)
  expect(await upload(Buffer.alloc(300_000), { ...about, urls: [first], httpStack })).toBe('f_1')
  expect(asked.filter(([, , bytes]) => bytes > 0).map(([method, , bytes]) => `${method} ${bytes}`)).toEqual([
    ...['POST 300000', 'PATCH 262144'],
    ...['PATCH 131072', 'PATCH 131072', 'PATCH 37856'],
  ])
})

test('a proxy that rejects the smallest part is named in the error', async () => {
  const { httpStack } = behindProxy(1000)
  await expect(upload(Buffer.alloc(300_000), { ...about, urls: [first], httpStack })).rejects.toMatchObject({
    code: 'too-large',
    message: expect.stringContaining('A proxy in front of the node'),
  })
})

test('the size limit of the node ends the upload at once', async () => {
  const { asked, httpStack } = network(() => ({ status: 413, headers: { 'holdfast-error': 'too-large' } }))
  const sending = upload(Buffer.alloc(300_000), { ...about, urls: [first], httpStack })
  await expect(sending).rejects.toMatchObject({ name: 'HoldfastError', code: 'too-large' })
  expect(asked).toHaveLength(1)
})

test('regression: an upload that was begun with content of another size is not resumed', async () => {
  const { asked, httpStack } = network(() => ({
    status: 200,
    headers: { 'upload-length': '900', 'upload-offset': '100' },
  }))
  const begun = `${first}/files/uploads/f_1`
  const sending = upload(Buffer.alloc(800), { ...about, size: 800, urls: [first], begun, httpStack })
  await expect(sending).rejects.toThrow('plan.pdf changed')
  expect(asked.map(([method]) => method)).not.toContain('PATCH')
})
