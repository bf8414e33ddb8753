/** Gotify's requests at the core and at an edge node. They follow the source of proxmox-notify; Proxmox itself does not run here. */
import { expect, test } from 'vitest'
import { eventually, type TestNode } from '../harness.ts'
import { sharedFacility, uniqueName } from '../shared-facility.ts'

const shared = sharedFacility()
const body = JSON.stringify({
  title: 'backup failed',
  message: '```\n100 err\n```',
  priority: 9,
  extras: { 'client::display': { contentType: 'text/markdown' } },
})

async function post(node: Pick<TestNode, 'http'>, path: string, headers: Record<string, string> = {}) {
  const request = { method: 'POST', headers: { 'content-type': 'application/json', ...headers }, body }
  const answer = await node.http().call(path, request)
  return { status: answer.status, ...JSON.parse(answer.body) }
}

async function webhook() {
  const { node } = shared
  const name = uniqueName('pve')
  const channel = await node.newChannel([])
  const { token } = await node.owner.api.tokens.create.mutate({ name, channels: [channel], can: ['post'] })
  const entries = async () => (await node.owner.api.messages.page.query({ channel })).entries
  const proxmox = { authorization: `Bearer ${token}`, 'x-gotify-key': token }
  return { url: `/hooks/${channel}`, token, proxmox, entries }
}

test('the token may be in the path, a header or the query, and the answer has the format of Gotify', async () => {
  const { url, token, proxmox, entries } = await webhook()
  for (const [path, headers] of [
    [`${url}/message`, proxmox],
    [`${url}//message`, { 'x-gotify-key': token }],
    [`${url}/message?token=${token}`, {}],
    [`${url}/${token}/message`, { authorization: 'Bearer unused', 'x-gotify-key': 'unused' }],
    [`${url}?ack=10m/message`, proxmox],
  ] as const) {
    const answer = await post(shared.node, path, headers)
    const entry = (await entries()).at(-1)
    expect(answer).toMatchObject({ status: 200, id: entry?.seq, title: 'backup failed', priority: 9 })
    expect(entry).toMatchObject({ priority: 'urgent', data: { format: 'markdown' } })
  }
  expect((await entries()).at(-1)?.data?.ack).toMatchObject({ withinMs: 600_000 })
})

test('a wrong token or server URL is explained', async () => {
  const { url, token, proxmox } = await webhook()
  expect(await post(shared.node, `${url}/message`, { 'x-gotify-key': 'wrong' })).toMatchObject({
    status: 401,
    errorCode: 401,
  })
  expect(await post(shared.node, `${url}?token=${token}`)).toMatchObject({ status: 401 })
  expect((await post(shared.node, '/message', proxmox)).error).toContain('/hooks/CHANNEL')
})

test('an edge node accepts the request, and queues it during an outage', async () => {
  const { url, token, entries } = await webhook()
  const edge = await shared.edge()
  const send = () => post(edge.node, `${url}/message`, { 'x-gotify-key': token })
  expect(await send()).toMatchObject({ status: 200 })
  await eventually('the core has the message', async () => (await entries()).length === 1)
  edge.line.cut()
  expect(await send()).toMatchObject({ status: 200, pending: true, id: 0 })
})
