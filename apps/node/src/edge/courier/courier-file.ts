/**
 * What the core and an edge node say to each other, in a file that somebody carries while there is no link. The first line says whose it is;
 * each other one is a frame, sealed for its place in this file; the last one says that it is whole.
 */

import { createReadStream, createWriteStream } from 'node:fs'
import { rename } from 'node:fs/promises'
import { join } from 'node:path'
import { createInterface } from 'node:readline'
import { Readable } from 'node:stream'
import { pipeline } from 'node:stream/promises'
import { isDeepStrictEqual } from 'node:util'
import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import { parseJson } from '../../platform/parse-json.ts'
import { seal, sealingKeyOf, unseal } from '../../trust/sealed.ts'

const headerSchema = z.object({
  holdfastCourier: z.literal(1),
  id: z.string(),
  edge: z.string(),
  to: z.enum(['home', 'edge']),
  /** What the edge node had when it made the file; home's answer repeats it. */
  since: z.object({ index: z.int(), branch: z.string(), at: z.int() }),
})
export type CourierHeader = z.output<typeof headerSchema>

const lastFrame = { t: 'end' } as const

/** Where a node reads and writes it; a program on its machine brings it from there to the medium. */
export const courierFile = (dataDir: string): string => join(dataDir, 'courier')

/** Home makes it from the key of its authority, and gives it to the edge node. */
export const courierKey = (authorityKey: string, edgeId: string): Buffer =>
  sealingKeyOf(authorityKey, `courier ${edgeId}`)

const placeOf = ({ id, edge, to, since }: CourierHeader, line: number): string =>
  `${id} ${edge} ${to} ${since.index} ${since.branch} ${since.at} ${line}`

export async function writeCourier(
  file: string,
  { header, key }: { header: CourierHeader; key: Uint8Array },
  frames: AsyncIterable<object>,
): Promise<void> {
  async function* lines() {
    let line = 0
    const sealed = (frame: object) => `${seal(key, JSON.stringify(frame), placeOf(header, ++line))}\n`
    yield `${JSON.stringify(header)}\n`
    for await (const frame of frames) yield sealed(frame)
    yield sealed(lastFrame)
  }
  const part = `${file}.part`
  await pipeline(Readable.from(lines()), createWriteStream(part, { mode: 0o600, flush: true }))
  await rename(part, file)
}

/**
 * @param keysOf with which it may be sealed; the one that opens it comes back
 * @throws HoldfastError `bad-request` when it is none, or was changed, also while its frames are read
 */
export async function openCourier<Key extends Uint8Array>(
  file: string,
  keysOf: (header: CourierHeader) => readonly Key[],
): Promise<{ header: CourierHeader; key: Key; frames: AsyncGenerator<unknown> }> {
  const lines = createInterface({ input: createReadStream(file) })[Symbol.asyncIterator]()
  const header = readHeader((await lines.next()).value)
  const first = await lines.next()
  const key = keysOf(header).find((each) => unsealed(each, first.value ?? '', placeOf(header, 1)) !== null)
  if (key === undefined) throw foreign()
  async function* frames(opened: Key) {
    let line = 0
    for (let next = first; !next.done; next = await lines.next()) {
      line += 1
      const frame = unsealed(opened, next.value, placeOf(header, line))
      if (frame === null) throw foreign()
      // A sign-out has the same `t`.
      if (isDeepStrictEqual(frame, lastFrame)) return
      yield frame
    }
    throw new HoldfastError('bad-request', 'This courier file is incomplete: copy it again.')
  }
  return { header, key, frames: frames(key) }
}

const foreign = () =>
  new HoldfastError('bad-request', 'This courier file is from another facility or was modified.')

function readHeader(text: string | undefined): CourierHeader {
  try {
    return headerSchema.parse(JSON.parse(text ?? ''))
  } catch {
    throw new HoldfastError('bad-request', 'This is not a file from holdfast courier export.')
  }
}

/** Null: it was sealed with another key, or for another place. */
function unsealed(key: Uint8Array, text: string, position: string): { t?: string } | null {
  try {
    return (parseJson(unseal(key, text, position)) as { t?: string } | undefined) ?? null
  } catch {
    return null
  }
}
