import { once } from 'node:events'
import type { Socket } from 'node:net'
import { PassThrough } from 'node:stream'
import { setImmediate as turn } from 'node:timers/promises'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { seedOr } from '../../../test/seed.ts'
import { clientAddress, Proxies } from './client-address.ts'

const proxy = '10.9.0.1'
const options = { seed: seedOr(28), numRuns: 300 }
const cuts = fc.array(fc.nat(140), { maxLength: 8 })
const hello = Buffer.from([22, 3, 1, 0, 2, 1, 2])
const signature = Buffer.from('0d0a0d0a000d0a515549540a', 'hex')

/** The client's address and the bytes after the header, when `bytes` arrive from a trusted proxy in these pieces. */
async function outcome(bytes: Buffer, at: readonly number[]) {
  const stream = Object.assign(new PassThrough(), { remoteAddress: proxy })
  const socket = stream as unknown as Socket
  let isAccepted = false
  new Proxies({ trusted: [proxy], relayKeys: () => [], holdSilent: () => null }).accept(
    socket,
    60_000,
    () => {
      isAccepted = true
    },
  )
  let from = 0
  for (const to of [...at.toSorted((a, b) => a - b), Number.POSITIVE_INFINITY]) {
    if (!stream.destroyed && to > from) stream.write(bytes.subarray(from, to))
    from = to
    await turn()
  }
  if (stream.destroyed) return 'refused'
  const result = isAccepted
    ? { address: clientAddress(socket), rest: stream.read(stream.readableLength) }
    : 'incomplete'
  await once(stream.destroy(), 'close')
  return result
}

const version1 = (address: string) =>
  Buffer.from(
    address.includes(':')
      ? `PROXY TCP6 ${address} ::1 4711 443\r\n`
      : `PROXY TCP4 ${address} 10.0.0.1 4711 443\r\n`,
  )
const version2 = (address: string) =>
  Buffer.from([...signature, 0x21, 0x11, 0, 12, ...address.split('.').map(Number), 10, 0, 0, 1, 0, 1, 1, 187])

test('a header of either version gives its address and the following bytes, however it is split', async () => {
  const address = fc.ipV4().filter((each) => !each.startsWith('127.'))
  await fc.assert(
    fc.property(address, fc.constantFrom(version1, version2), cuts, async (client, header, at) => {
      expect(await outcome(Buffer.concat([header(client), hello]), at)).toEqual({
        address: client,
        rest: hello,
      })
    }),
    options,
  )
})

test.each([
  ['FD00:0:0:0:0:0:0:2', 'fd00::2'],
  ['::ffff:10.1.2.3', '10.1.2.3'],
  ['0:0:0:0:0:0:0:1', proxy],
  ['127.0.0.1', proxy],
  ['10.1.2.300', proxy],
])('version 1 with the source %s counts as %s', async (source, address) => {
  expect(await outcome(Buffer.concat([version1(source), hello]), [])).toEqual({ address, rest: hello })
})

test('damaged headers never throw, and every split gives the same outcome', async () => {
  const start = fc.constantFrom(
    Buffer.alloc(0),
    signature,
    Buffer.from('PROXY '),
    version1('fd00::2'),
    version2('10.1.2.3'),
  )
  await fc.assert(
    fc.property(
      start,
      fc.nat(60),
      fc.uint8Array({ maxLength: 130, size: 'max' }),
      cuts,
      async (head, keep, tail, at) => {
        const bytes = Buffer.concat([head.subarray(0, keep), tail])
        expect(await outcome(bytes, at)).toEqual(await outcome(bytes, []))
      },
    ),
    options,
  )
})
