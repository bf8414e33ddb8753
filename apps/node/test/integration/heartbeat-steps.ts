/** Programs with a heartbeat, for tests. */
import { createNodeFetch } from '@holdfast/api/client/node'
import { heartbeatUrl } from '@holdfast/api/contract/heartbeats'
import { eventually, type Person, type TestNode } from '../harness.ts'

export const create = async ({ owner }: TestNode, name: string, channels: string[], expectEveryMs = 10_000) =>
  (await owner.api.tokens.create.mutate({ name, channels, can: ['post'], expectEveryMs })).token

export async function beat(
  { url, ca }: TestNode,
  token: string,
  signal = '',
  body?: string,
): Promise<number> {
  using fetch = createNodeFetch({ ca })
  const request = body === undefined ? { method: 'GET' } : { method: 'POST', body }
  return (await fetch(heartbeatUrl(url, token) + signal, { ...request, headers: {} })).status
}

export function keepBeating(node: TestNode, token: string): Disposable {
  return setInterval(() => void beat(node, token).catch(() => {}), 1000)
}

export const untilView = (node: TestNode, { token }: Person, name: string, state: string) =>
  eventually(`${name} is ${state}`, async () =>
    (await node.api(token).tokens.list.query()).find(
      (each) => each.name === name && each.heartbeat?.state === state,
    ),
  )

/** Waits for a number of heartbeat messages, and returns all of them, such as `missing pump`. */
export const events = (node: TestNode, { token }: Person, channel: string, count: number) =>
  eventually(`${count} heartbeat messages are stored`, async () => {
    const { entries } = await node.api(token).messages.page.query({ channel, limit: 200 })
    const found = entries.flatMap(
      ({ body }) => /^Heartbeat (\w+): (\S+)/.exec(body)?.slice(1).join(' ') ?? [],
    )
    return found.length >= count && found
  })
