import { hookAddress } from '@holdfast/api/contract/tokens'
import { expect, test } from 'vitest'
import { hookMessage } from '../../src/http/hook-formats/message.ts'
import { eventually } from '../harness.ts'
import { changeSettings, sharedFacility, uniqueName } from '../shared-facility.ts'

const shared = sharedFacility()

/** A channel with a webhook: its path, and how to post there. */
async function hook() {
  const { node } = shared
  const channel = await node.newChannel([])
  const made = await node.owner.api.tokens.create.mutate({
    name: uniqueName('hook'),
    channels: [channel],
    can: ['post'],
  })
  const path = hookAddress('', channel, made.token)
  const http = node.http()
  const post = async (
    body: string,
    { query = '', type = 'application/x-www-form-urlencoded', to = path } = {},
  ) => {
    const answer = await http.call(`${to}${query}`, {
      method: 'POST',
      headers: { 'content-type': type },
      body,
    })
    return { status: answer.status, ...JSON.parse(answer.body) }
  }
  const texts = async () =>
    (await node.owner.api.messages.page.query({ channel })).entries.map(({ body, priority, from }) => ({
      ...{ body, priority },
      isByProgram: from === made.program.id,
    }))
  return { channel, path, post, texts, ...made }
}

test('text and JSON are posted as they are, with their priority, and the answer has the sequence', async () => {
  const { post, texts, channel } = await hook()
  const first = await post('Pump 3 is hot & loud=yes\n')
  expect(first).toMatchObject({ status: 200, channel, id: expect.any(String), at: expect.any(Number) })
  expect(await post('Gate open', { query: '?priority=urgent' })).toMatchObject({ seq: first.seq + 1 })
  const json = JSON.stringify({ text: 'Ünten – 5 °C', priority: 'high' })
  expect(await post(json, { type: 'application/json; charset=utf-8' })).toMatchObject({ seq: first.seq + 2 })
  expect(await texts()).toEqual([
    { body: 'Pump 3 is hot & loud=yes', priority: undefined, isByProgram: true },
    { body: 'Gate open', priority: 'urgent', isByProgram: true },
    { body: 'Ünten – 5 °C', priority: 'high', isByProgram: true },
  ])
})

test('a form is posted despite a repeated id or an option that the node refuses', async () => {
  const { post, texts } = await hook()
  for (const body of ['text=Smoke&id=7', 'text=Fire&id=7', 'text=Call&reply=4711&ack=10m'])
    expect(await post(body)).toMatchObject({ status: 200 })
  expect(await post('text=Fire&id=7')).toMatchObject({ duplicate: true })
  await post('{"text":"Motion","files":["cam1"]}', { type: 'text/json' })
  expect(await texts()).toMatchObject([
    { body: 'Smoke\nid: 7' },
    { body: 'Fire\nid: 7' },
    { body: 'Call\nreply: 4711', priority: 'urgent' },
    { body: 'Motion\nfiles: cam1' },
  ])
})

test.each([
  ['application/x-www-form-urlencoded', (text: string) => `text=${text}&id=7`],
  ['application/json', (text: string) => JSON.stringify({ text, id: 7, zone: 1 })],
])("a device's state that returns is posted again, and its retry is not: %s", async (type, bodyOf) => {
  const { post, texts } = await hook()
  for (const text of ['Open', 'Open', 'Closed', 'Open', 'Open']) await post(bodyOf(text), { type })
  expect((await texts()).map(({ body }) => body.split('\n')[0])).toEqual(['Open', 'Closed', 'Open'])
})

test("a form's PIN is neither in the message nor derivable from its id, and a retry is stored once", async () => {
  const { post, texts, channel } = await hook()
  const body = 'text=Hi&id=7&pin=4711'
  const { id } = await post(body)
  expect(await post(body)).toMatchObject({ id, duplicate: true })
  expect(await texts()).toMatchObject([{ body: 'Hi\nid: 7\npin: [redacted]' }])
  const contentType = 'application/x-www-form-urlencoded'
  const guess = await hookMessage({
    channel,
    query: new URLSearchParams(),
    contentType,
    bytes: Buffer.from(body),
  })
  expect(id).not.toBe(guess.post.id)
})

test("a monitor's long text is cut, and a refused post is logged with its sender", async () => {
  const { post, texts, program } = await hook()
  const type = 'Application/JSON'
  const long = JSON.stringify({ text: 'x'.repeat(300_000), username: 'nas' })
  expect(await post(long, { type, query: '?source=plc' })).toMatchObject({
    status: 200,
    ok: true,
    truncated: true,
  })
  expect((await texts())[0]?.body).toMatch(/^x+\n\[truncated\]$/)
  expect(await post('{', { type: 'application/json' })).toMatchObject({ status: 400 })
  const line = await eventually('the log line', async () =>
    shared.node.log
      .split('\n')
      .find((each) => each.includes('webhook post was refused') && each.includes(program.name)),
  )
  expect(line).toMatch(/"address":"127\..*not valid JSON/)
})

test('what is wrong is said in one line, and the node takes the next message', async () => {
  const { node } = shared
  const { post, path, token, program, channel } = await hook()
  const other = await node.newChannel([])
  const unknown = hookAddress('', channel, `hf_${'A'.repeat(43)}`)
  const cases: [Promise<{ status: number; code?: string }>, number, string][] = [
    [post('x', { to: unknown }), 401, 'session-ended'],
    [post('x', { to: `/hooks/${channel}` }), 401, 'unauthenticated'],
    [post('x', { to: hookAddress('', other, token) }), 403, 'not-member'],
    [post('x', { to: hookAddress('', channel, node.owner.token) }), 403, 'forbidden'],
    [post(''), 400, 'bad-request'],
    [post('x', { query: '?priority=hot' }), 400, 'bad-request'],
    [post('{"text"', { type: 'application/json' }), 400, 'bad-request'],
    [post('x'.repeat(40_000)), 413, 'too-large'],
    [post('x'.repeat(10_000_000)), 413, 'too-large'],
  ]
  for (const [answer, status, code] of cases) expect(await answer).toMatchObject({ status, code })
  const http = node.http()
  expect((await http.call(path)).status).toBe(405)
  const header = { authorization: `Bearer ${token}` }
  const byHeader = { method: 'POST', headers: header, body: 'by header' }
  expect((await http.call(`/hooks/${channel}`, byHeader)).status).toBe(200)
  // A browser sends its cookie along with a form of any page.
  const cookie = { cookie: `__Host-holdfast=${node.owner.token}`, 'sec-fetch-site': 'same-origin' }
  const byCookie = { method: 'POST', headers: cookie, body: 'forged' }
  expect((await http.call(`/hooks/${channel}`, byCookie)).status).toBe(401)

  await node.owner.api.tokens.revoke.mutate({ program: program.id })
  expect(await post('late')).toMatchObject({ status: 401, code: 'session-ended' })
  expect(node.log).not.toContain(token)
})

test('a flood of one program is held up, and others are not', async () => {
  const { node } = shared
  await changeSettings(node, { serviceBudget: 1 })
  const [loud, quiet] = [await hook(), await hook()]
  const flood = async () => {
    while ((await loud.post('flood')).status !== 429);
  }
  await Promise.all(Array.from({ length: 20 }, flood))
  expect(await quiet.post('calm')).toMatchObject({ status: 200 })
})
