import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { UnreachableError } from '@holdfast/api/client/errors'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { uploadChunkBytes } from '@holdfast/api/contract/uploads'
import { expect, onTestFinished, test, vi } from 'vitest'
import { type Receiver, uploadBundle } from './upload.ts'

/** A node and what it holds; `faults` says what befalls each request, by its number from 1. */
function nodeWith(
  faults: (request: number) => 'not sent' | 'answer lost' | undefined,
  node = 'https://one:1',
) {
  let held = Buffer.alloc(0)
  let requests = 0
  const send: Receiver['send'] = async ({ offset, data }) => {
    requests += 1
    const fault = faults(requests)
    if (fault === 'not sent') throw new UnreachableError('It cannot be reached.')
    if (offset === 0) held = Buffer.alloc(0)
    if (offset !== held.length) throw new HoldfastError('conflict', `${held.length} bytes are here.`)
    held = Buffer.concat([held, Buffer.from(data, 'base64')])
    if (fault === 'answer lost') throw new UnreachableError('It does not answer.')
    return { bytes: held.length }
  }
  return { node, send, held: () => held, requests: () => requests }
}

const whole = Buffer.alloc(3 * uploadChunkBytes + 17, 'holdfast')

/** Sends it to the nodes, each after the one before. @returns the node that has it in the end */
async function sendTo(...nodes: Receiver[]): Promise<string> {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-upload-'))
  try {
    const file = join(folder, 'bundle')
    writeFileSync(file, whole)
    const choose = async () => (nodes.length > 1 ? nodes.shift()! : nodes[0]!)
    return await uploadBundle(file, { choose, use: async ({ node }) => node, againMs: 1 })
  } finally {
    rmSync(folder, { recursive: true })
  }
}

test('regression: an upload goes on after parts, or answers, that were lost', async () => {
  for (const number of [1, 2, 3, 4])
    for (const fault of ['not sent', 'answer lost'] as const) {
      const to = nodeWith((request) => (request === number ? fault : undefined))
      await sendTo(to)
      expect(to.held().equals(whole)).toBe(true)
      expect(to.requests()).toBe(5)
    }
})

test('when the node stays away the upload begins again at the next one, and says so', async () => {
  const output: string[] = []
  const write = vi.spyOn(process.stderr, 'write').mockImplementation((text) => output.push(String(text)) > 0)
  onTestFinished(() => write.mockRestore())
  const first = nodeWith((request) => (request > 2 ? 'not sent' : undefined))
  const second = nodeWith(() => undefined, 'https://two:2')
  expect(await sendTo(first, second)).toBe('https://two:2')
  expect(second.held().equals(whole)).toBe(true)
  expect(output).toEqual(['https://one:1 is unreachable. Restarting the upload on https://two:2.\n'])
})

test('when every node stays away it ends, after so many tries', async () => {
  const to = nodeWith(() => 'not sent')
  await expect(sendTo(to)).rejects.toThrow('It cannot be reached.')
  expect(to.requests()).toBe(4 * 30)
})

test('what the node refuses at once is not sent again', async () => {
  const refusing = async () => {
    throw new HoldfastError('conflict', 'Another bundle is here.')
  }
  await expect(sendTo({ node: 'https://one:1', send: refusing })).rejects.toMatchObject({ code: 'conflict' })
})

test('what is no file is refused before anything is sent', async () => {
  const to = nodeWith(() => undefined)
  const uploading = uploadBundle(tmpdir(), { choose: async () => to, use: async () => null })
  await expect(uploading).rejects.toThrow('is a folder: specify the bundle file')
  expect(to.requests()).toBe(0)
})
