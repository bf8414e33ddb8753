/** Every frame type and every public query gets input that is generated from its schema, and input that is nested too deeply. */
import { type ClientFrameType, clientFrames, closeCodes } from '@holdfast/api/contract/frames'
import { limits } from '@holdfast/api/contract/limits'
import { appRouter } from '@holdfast/api/router'
import { describedProcedures, procedureKinds } from '@holdfast/api/router/openapi'
import * as fc from 'fast-check'
import { beforeAll, expect, test } from 'vitest'
import type { ZodType } from 'zod'
import { cases } from '../effort.ts'
import type { Person } from '../harness.ts'
import { nextId, type RawClient } from '../raw-client.ts'
import { seedOr } from '../seed.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'
import { fieldsOf, inputsOf, type KnownValues, nestedArrays } from './schema-values.ts'

const shared = sharedFacility()
const seed = seedOr(1)
const frameTypes = Object.keys(clientFrames) as ClientFrameType[]
const queries = describedProcedures.filter((path) => procedureKinds.get(path) === 'query')
const procedures = appRouter._def.procedures as unknown as Record<string, { _def: { inputs: ZodType[] } }>
/** Enough to overflow the stack of `JSON.stringify`. */
const deep = nestedArrays(10_000)
const tooDeep = `JSON can be nested at most ${limits.jsonDepth} levels deep.`

let sender: Person
let channel: string
let role: string
let known: KnownValues

beforeAll(async () => {
  const { node } = shared
  // A service has the largest rate limits.
  sender = await node.newPerson({ name: uniqueName('fuzzer'), kind: 'service' })
  channel = await node.newChannel([sender])
  role = (await node.owner.api.duty.create.mutate({ name: uniqueName('Fuzz'), channel, timeZone: 'UTC' })).id
  const client = await node.connect(sender)
  await client.say(channel, 'Pump 3 is hot')
  await client.close()
  known = { channel: [channel], role: [role], seq: [1, 2, 2 ** 31], path: queries }
})

function answersPing(client: RawClient): Promise<boolean> {
  const id = nextId()
  client.send({ t: 'ping', id })
  const pong = client
    .next('pong', (frame) => frame.id === id)
    .then(
      () => true,
      () => false,
    )
  return Promise.race([pong, client.closed.then(() => false)])
}

/** Sends each text as a message of its own, and returns the errors. A connection that is closed for its bad frames is replaced. */
async function errorsOf(texts: readonly string[]): Promise<{ code: string; message: string }[]> {
  const errors = []
  let client: RawClient | null = null
  for (const text of texts) {
    client ??= await shared.node.connect(sender)
    client.sendText(text)
    // A pong can overtake the replies of the same turn, but not those of an earlier one.
    const isOpen = (await answersPing(client)) && (await answersPing(client))
    errors.push(
      ...client.all('error'),
      ...client
        .all('result')
        .flatMap(({ error }) => (error ? { code: error.data.holdfast, message: error.message } : [])),
    )
    client.frames.length = 0
    if (isOpen) continue
    expect([closeCodes.badFrame, closeCodes.unauthenticated], text.slice(0, 200)).toContain(
      (await client.closed).code,
    )
    client = null
  }
  await client?.close()
  return errors
}

async function post(path: string, body: string, token = shared.node.owner.token) {
  const headers = { authorization: `Bearer ${token}`, 'content-type': 'application/json' }
  return await shared.node.http().call(path, { method: 'POST', headers, body })
}

test.each(frameTypes)('generated %s frames cause no internal error', async (type) => {
  const logged = shared.node.log.length
  const frames = await fc.sample(inputsOf(clientFrames[type], known), { seed, numRuns: cases(40, 10) })
  const errors = await errorsOf(frames.map((frame) => JSON.stringify(frame)))
  expect(errors.filter(({ code }) => code === 'internal')).toEqual([])
  expect(shared.node.log.slice(logged)).not.toContain('unexpected error')
})

test.each(frameTypes)('a %s frame is refused if any field is nested too deeply', async (type) => {
  const [frame] = await fc.sample(inputsOf(clientFrames[type], known), { seed, numRuns: 1 })
  const fields = [...fieldsOf(clientFrames[type]).filter((name) => name !== 't'), 'data']
  // Of a repeated name, the last value counts.
  const errors = await errorsOf(
    fields.map((name) => `${JSON.stringify(frame).slice(0, -1)},"${name}":${deep}}`),
  )
  expect(errors.filter(({ message }) => message === tooDeep)).toHaveLength(fields.length)
})

test('a deeply nested query is refused with its ID, and the connection stays open', async () => {
  const client = await shared.node.connect(sender)
  const query = (id: number, levels: number) =>
    client.sendText(`{"t":"query","id":${id},"path":"auth.me","input":${nestedArrays(levels)}}`)
  query(1, 5000)
  expect(await client.next('error')).toMatchObject({ id: 1, code: 'bad-request', message: tooDeep })
  query(2, limits.jsonDepth - 1)
  expect(await client.next('result')).toMatchObject({ id: 2, data: expect.anything() })
  await client.close()
})

test.each(['/api/v1/messages.post', '/trpc/messages.post', '/trpc/people.add'])(
  'a deeply nested body at %s is refused',
  async (path) => {
    const answer = await post(path, `{"channel":"${channel}","text":"hot","data":${deep}}`)
    expect(answer).toMatchObject({ status: 400, body: expect.stringContaining(tooDeep) })
  },
)

test('generated input to the public queries causes no internal error', async () => {
  const failures: string[] = []
  for (const path of queries) {
    const [schema] = procedures[path]?._def.inputs ?? []
    if (schema === undefined) continue
    for (const input of await fc.sample(inputsOf(schema, known), { seed, numRuns: cases(10, 4) })) {
      const body = JSON.stringify(input)
      if ((await post(`/api/v1/${path}`, body)).status === 500) failures.push(`${path} ${body}`)
    }
  }
  expect(failures).toEqual([])
})

test.each(['9999-12-20', '0000-01-01'])('a duty calendar from %s is refused', async (from) => {
  const answer = await post('/api/v1/duty.calendar', JSON.stringify({ role, from, days: 42, past: true }))
  expect(answer).toMatchObject({
    status: 400,
    body: expect.stringContaining('Use a year from 1970 to 2999.'),
  })
})
