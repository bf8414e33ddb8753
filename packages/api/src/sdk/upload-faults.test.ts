/** The 3 upload clients, behind a proxy with nginx's default size limit and with a file that shrinks. */
import { execFile } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import { once } from 'node:events'
import { createReadStream, mkdtempSync, openAsBlob, rmSync, truncateSync, writeFileSync } from 'node:fs'
import { createServer } from 'node:http'
import type { AddressInfo } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, describe, expect, onTestFinished, test } from 'vitest'
import { uploadStack } from '../client/node-files.ts'
import { upload } from '../client/upload.ts'
import { uploadFile } from './files.ts'

// Removed at the end, because tus-js-client may open a file after its upload has failed.
const root = mkdtempSync(join(tmpdir(), 'holdfast-upload-'))
afterAll(() => rmSync(root, { recursive: true }))

const content = randomBytes(3_000_000)
const about = { name: 'pump.log', type: 'text/plain' }
const python = `
import sys; sys.path.insert(0, sys.argv[3])
from holdfast import Client
print(Client(sys.argv[1], token="hfp_x").upload(sys.argv[2]), end="")
`

const clients: Record<string, (url: string, path: string) => Promise<string>> = {
  command: (url, path) =>
    upload(createReadStream(path), {
      ...about,
      size: content.length,
      urls: [url],
      httpStack: uploadStack(''),
    }),
  SDK: async (url, path) =>
    uploadFile({ fetch, node: () => url, token: () => 'hfp_x' }, await openAsBlob(path), about),
  Python: async (url, path) =>
    (await promisify(execFile)('/usr/bin/python3', ['-Bc', python, url, path, import.meta.dirname])).stdout,
}

async function standIn(onCreated: (path: string) => void = () => {}) {
  const folder = mkdtempSync(join(root, 'case-'))
  const path = join(folder, about.name)
  writeFileSync(path, content)
  const parts: Buffer[] = []
  const deleted = Promise.withResolvers<void>()
  const server = createServer(async (request, response) => {
    if (Number(request.headers['content-length']) > 1024 ** 2) {
      request.resume()
      return void response.writeHead(413).end('<h1>413 Request Entity Too Large</h1>')
    }
    const body = await request.toArray().catch(() => [])
    parts.push(...body)
    if (request.method === 'POST') onCreated(path)
    if (request.method === 'DELETE') deleted.resolve()
    const offset = parts.reduce((sum, part) => sum + part.length, 0)
    const headers = {
      location: '/files/uploads/f_1',
      'upload-length': content.length,
      'upload-offset': offset,
    }
    response.writeHead(204, headers).end()
  })
  await once(server.listen(0, '127.0.0.1'), 'listening')
  onTestFinished(() => void server.close().closeAllConnections())
  const url = `http://127.0.0.1:${(server.address() as AddressInfo).port}`
  return { url, path, parts, deleted: deleted.promise }
}

describe.each(Object.entries(clients))('%s', (_, send) => {
  test('regression: a file larger than the limit of a proxy arrives whole', async () => {
    const { url, path, parts } = await standIn()
    expect(await send(url, path)).toBe('f_1')
    expect(Buffer.concat(parts).equals(content)).toBe(true)
  })

  test.each([0, 1_500_000])(
    'regression: a file that shrinks to %i bytes ends and removes its upload',
    async (size) => {
      const { url, path, deleted } = await standIn((file) => truncateSync(file, size))
      await expect(send(url, path)).rejects.toThrow(/changed.* during the upload/)
      await deleted
    },
  )
})

test('the SDK removes an image’s metadata or rejects the image, unless the metadata is to be kept', async () => {
  const sent = async (file: string, options = {}) => {
    const { url, parts } = await standIn()
    await uploadFile({ fetch, node: () => url, token: () => 'hfp_x' }, new Blob([file]), {
      ...about,
      ...options,
    })
    return Buffer.concat(parts).toString()
  }
  const [gif, tiff] = ['GIF89a\0\0\0\0\0\0\0;', 'II*\0 58N 8E']
  expect(await sent(`${gif} 58N 8E`)).toBe(gif)
  await expect(sent(tiff)).rejects.toThrow('set keepMetadata')
  expect(await sent(tiff, { keepMetadata: true })).toBe(tiff)
})
