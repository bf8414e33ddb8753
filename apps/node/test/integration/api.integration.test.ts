/** The API for programs in any language, by a client that is made from its own description. */
import { describedProcedures, procedureKinds } from '@holdfast/api/router/openapi'
import { Ajv2020 } from 'ajv/dist/2020.js'
import { expect, test } from 'vitest'
import { sharedFacility, uniqueName } from '../shared-facility.ts'
import { reusedPeople } from './pair.ts'

const shared = sharedFacility()

interface Description {
  openapi: string
  servers: { url: string }[]
  paths: Record<
    string,
    { post: { operationId: string; requestBody?: { content: { 'application/json': { schema: object } } } } }
  >
}

interface Operation {
  /** Of its input; null: it takes none. */
  schema: object | null
  // biome-ignore lint/suspicious/noExplicitAny: programs in other languages have no types either
  call: (input?: object) => Promise<any>
  /** The differences between an answer and its schema. */
  faultsOf: (answer: object) => unknown[]
}

/** Each validator runs once at most, so optimizing its code would not pay. */
const newAjv = () => new Ajv2020({ strict: false, validateFormats: false, code: { optimize: false } })

/** A function for each operation of the description, and its schemas. */
async function generate(token: string): Promise<Map<string, Operation>> {
  const http = shared.node.http()
  const answer = await http.call('/api/v1/openapi.json')
  const description = JSON.parse(answer.body) as Description
  const { openapi, servers, paths } = description
  expect(openapi).toBe('3.1.0')
  const ajv = newAjv().addSchema(description, 'api')
  const operations = Object.entries(paths).map(([path, { post }]) => {
    const schema = post.requestBody?.content['application/json'].schema ?? null
    const call = async (input?: object) => {
      const { status, body } = await http.call(`${servers[0]?.url}${path}`, {
        method: 'POST',
        headers: { authorization: `Bearer ${token}`, 'content-type': 'application/json' },
        body: input === undefined ? '' : JSON.stringify(input),
      })
      return { status, ...JSON.parse(body) }
    }
    const place = `api#/paths/~1${post.operationId}/post/responses/200/content/application~1json/schema`
    const faultsOf = (answer: object) => (ajv.validate({ $ref: place }, answer) ? [] : (ajv.errors ?? []))
    return [post.operationId, { schema, call, faultsOf }] as const
  })
  return new Map(operations)
}

test('a client made from the description posts, reads and gets clear refusals', async () => {
  const { node } = shared
  const channel = await node.newChannel([])
  // Creating a token needs a recent sign-in.
  const owner = await generate((await node.signIn(node.owner.name)).token)
  const made = await owner
    .get('tokens.create')
    ?.call({ name: uniqueName('plc'), channels: [channel], can: ['post'] })
  expect(made).toMatchObject({ status: 200, result: { token: expect.stringMatching(/^hf_/) } })
  const plc = await generate(made?.result.token)
  const message = { channel, text: 'Pump 3 is hot', id: 'pump-3' }
  const posted = await plc.get('messages.post')?.call(message)
  expect(posted).toMatchObject({ status: 200, result: { channel, id: 'pump-3' } })
  expect(await plc.get('messages.post')?.call(message)).toMatchObject({
    result: { seq: posted?.result.seq, duplicate: true },
  })
  expect(await plc.get('people.list')?.call()).toMatchObject({ status: 403, code: 'forbidden' })
  const { title } = await node.owner.api.channels.get.query({ id: channel })
  for (const reference of [channel, title])
    expect(await owner.get('messages.page')?.call({ channel: reference })).toMatchObject({
      result: { entries: [{ body: 'Pump 3 is hot' }] },
    })
  expect(await owner.get('messages.page')?.call({})).toMatchObject({ status: 400, code: 'bad-request' })
  expect(await (await generate('')).get('people.list')?.call()).toMatchObject({ status: 401 })
})

test('each schema of the description is one, and takes what the node takes', async () => {
  const operations = await generate(shared.node.owner.token)
  const ajv = newAjv()
  for (const [name, { schema, faultsOf }] of operations) {
    if (schema) expect(() => ajv.compile(schema), name).not.toThrow()
    expect(() => faultsOf({}), name).not.toThrow()
  }
  const valid = ajv.compile(operations.get('messages.post')?.schema ?? {})
  expect(valid({ channel: 'alarms', text: 'hot', priority: 'urgent' })).toBe(true)
  expect(valid({ channel: 'alarms', text: 'hot', priority: 'hot' })).toBe(false)
  expect([...operations.keys()]).toEqual(describedProcedures)
})

test('an internal procedure is not described, and can still be called', async () => {
  const { node } = shared
  expect((await generate(node.owner.token)).has('notices.list')).toBe(false)
  const headers = { authorization: `Bearer ${node.owner.token}` }
  const answer = await node.http().call('/api/v1/notices.list', { method: 'POST', headers, body: '' })
  expect(answer.status).toBe(200)
})

test('the node answers what the description says', async () => {
  const { node } = shared
  const operations = await generate((await node.signIn(node.owner.name)).token)
  const channel = await node.newChannel([(await reusedPeople(node)).anna])
  const inputs: Record<string, object> = {
    'messages.post': { channel, text: 'Pump 3 is hot' },
    'messages.page': { channel },
    'messages.thread': { channel, seq: 1 },
    'messages.marks': { channel },
    'channels.get': { id: channel },
    'people.get': { id: node.owner.id },
  }
  const queries = describedProcedures.filter((name) => procedureKinds.get(name) === 'query')
  const wrong: string[] = []
  let answers = 0
  for (const name of new Set([...Object.keys(inputs), ...queries])) {
    const { call, faultsOf } = operations.get(name)!
    const { status, ...answer } = await call(inputs[name])
    if (status !== 200) continue
    answers += 1
    for (const fault of faultsOf(answer)) wrong.push(`${name}: ${JSON.stringify(fault)}`)
  }
  expect(wrong).toEqual([])
  expect(answers).toBeGreaterThan(20)
})
