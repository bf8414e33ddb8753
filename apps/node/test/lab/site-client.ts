// Runs in the host of an edge node: sends urgent messages while a file crosses the line, once each way. Reads a SitePlan as JSON, prints a
// line when the file is at home, waits for one, and prints a SiteReport.
import { randomBytes } from 'node:crypto'
import { request } from 'node:https'
import { createInterface } from 'node:readline'
import { setTimeout as later } from 'node:timers/promises'
import { createApi } from '@holdfast/api/client/api'
import { connectNode, createNodeFetch } from '@holdfast/api/client/node'
import { uploadStack } from '@holdfast/api/client/node-files'
import { upload } from '@holdfast/api/client/upload'

export interface SitePlan {
  url: string
  /** PEM of the facility's CA. */
  ca: string
  person: { name: string; password: string }
  /** Of the file. */
  bytes: number
}

/** How long each urgent message took until home had stored it and said so, and whether the file was still on its way then. */
export type SiteReport = Record<'up' | 'down', { tookMs: number[]; isBesideFile: boolean }>

const messages = 5
const pauseMs = 1_000

const lines = createInterface({ input: process.stdin })[Symbol.asyncIterator]()
const { url, ca, person, bytes } = JSON.parse((await lines.next()).value ?? '') as SitePlan
using fetch = createNodeFetch({ ca })
const { token = '' } = await createApi({ urls: [url], fetch }).auth.login.mutate(person)
const api = createApi({ urls: [url], token, fetch })
const { id: channel } = await api.channels.create.mutate({ name: 'radio', kind: 'group', members: [] })
const client = connectNode({ urls: [url], ca, token })
await client.live()
const put = (signal?: AbortSignal) =>
  upload(randomBytes(bytes), {
    ...{ urls: [url], token, httpStack: uploadStack(ca), name: 'log.bin', type: 'application/octet-stream' },
    ...(signal && { signal }),
  })
const file = await put()
await client.send(channel, 'a file', { files: [file] })
console.log('ready')
await lines.next()

async function duringTransfer(file: Promise<unknown>): Promise<SiteReport['up']> {
  let isBesideFile = true
  const over = () => {
    isBesideFile = false
  }
  file.then(over, over)
  const tookMs: number[] = []
  for (let n = 0; n < messages; n++) {
    await later(pauseMs)
    const startedAt = performance.now()
    await client.send(channel, `the gate is open ${n}`, { priority: 'urgent' })
    tookMs.push(performance.now() - startedAt)
  }
  return { tookMs, isBesideFile }
}

const get = new Promise<void>((resolve, reject) => {
  request(`${url}/files/${file}`, { ca, headers: { authorization: `Bearer ${token}` } }, (answer) => {
    answer.resume().once('close', resolve)
  })
    .once('error', reject)
    .end()
})
const down = await duringTransfer(get)
const up = await duringTransfer(put())
console.log(JSON.stringify({ up, down } satisfies SiteReport))
process.exit()
