import type { InputKey, InputsView, RefusedSender } from '@holdfast/api/contract/node-config'

export interface Refusal extends RefusedSender {
  id: string
  key: InputKey
  nodes: string[]
}

/** 1 row per input, address and reason. The order ignores time, so that an Allow button does not move with each packet. */
export function refusalsOf(views: readonly InputsView[]): Refusal[] {
  const rows = new Map<string, Refusal>()
  for (const { node, inputs } of views)
    for (const { key, refused } of inputs ?? [])
      for (const sender of refused) {
        const id = `${sender.address} ${key} ${sender.reason}`
        const { count = 0, lastAt = 0, nodes = [] } = rows.get(id) ?? {}
        rows.set(id, {
          ...sender,
          id,
          key,
          nodes: [...nodes, node],
          count: count + sender.count,
          lastAt: Math.max(lastAt, sender.lastAt),
        })
      }
  const rank = ({ reason }: Refusal) => (reason === 'unknown-sender' ? 0 : 1)
  return [...rows.values()].sort(
    (a, b) => rank(a) - rank(b) || a.id.localeCompare(b.id, 'en', { numeric: true }),
  )
}
