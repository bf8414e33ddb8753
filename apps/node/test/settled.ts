/** The barrier between a test's writes and its assertions. */
import { readdirSync, readFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Api } from '@holdfast/api/client/api'
import type { NodeStatusView } from '@holdfast/api/contract/node-status'
import * as z from 'zod'
import { Journal } from '../src/services/alarms/intake/spool/journal.ts'
import { eventually, type TestNode } from './harness.ts'

type Status = NodeStatusView['status']

/**
 * Waits until the nodes have finished all work that was confirmed before the call:
 *
 * 1. Spooled alarms and the queues of edge nodes have reached the core.
 * 2. Every node has replicated the core's log.
 * 3. Every search index and every core node's audit files have caught up.
 *
 * @param core a core node whose owner has signed in
 * @param others cluster members and edge nodes of its facility
 */
export function settled(core: TestNode, ...others: TestNode[]): Promise<void> {
  return settledThrough(core.owner.api, [core, ...others])
}

/** Like `settled`. @param api the owner's procedures at a core node */
export async function settledThrough(api: Api, all: readonly TestNode[]): Promise<void> {
  const nodes = await Promise.all(all.map(async (node) => ({ node, name: await nameOf(node) })))
  const atEachNode = async (
    what: string,
    isSo: (status: Status, node: TestNode) => boolean | Promise<boolean>,
  ) => {
    const statuses: Status[] = []
    for (const { node, name } of nodes) {
      let seen = ''
      const look = async () => {
        // The call fails while the node starts, or its link is down.
        const view = await api.nodeStatus.get.query({ node: name }).catch(String)
        if (typeof view === 'string') {
          seen = view
          return false
        }
        const { home: coreNode, logIndex, searchLag, auditEvents } = view.status
        seen = JSON.stringify({ home: coreNode, logIndex, searchLag, auditEvents })
        return (await isSo(view.status, node)) && view.status
      }
      statuses.push(
        await eventually(`${what} at ${name}`, look).catch((error: Error) => {
          throw new Error(`${error.message}; the last status: ${seen}`)
        }),
      )
    }
    return statuses
  }

  const statuses = await atEachNode(
    'an empty spool and queue',
    async ({ home: coreNode }, node) =>
      (await spooledAlarms(node)) === 0 &&
      (coreNode === undefined || (coreNode.isConnected && coreNode.waiting === 0)),
  )
  // The core may have stored more since its status was read.
  const core = await eventually("the core's status", () => api.overview.status.query().catch(() => null))
  const newest = Math.max(core.logIndex, ...statuses.map(({ logIndex }) => logIndex))
  // An edge node learns the core's log index only together with a change that concerns it.
  if (statuses.some(({ home: coreNode }) => coreNode)) await api.profiles.update.mutate({ status: null })
  await atEachNode(
    'replication and indexing',
    ({ home: coreNode, logIndex, searchLag, auditEvents }, node) => {
      if (coreNode) return logIndex > newest && searchLag === 0
      return logIndex >= newest && searchLag === 0 && auditedEvents(node) >= auditEvents
    },
  )
}

async function nameOf(node: TestNode): Promise<string> {
  const caller = node.http()
  const { body } = await eventually('a response', () =>
    caller.call('/.well-known/holdfast').catch(() => null),
  )
  caller.close()
  return JSON.parse(body).node.name
}

async function spooledAlarms({ dataDir }: TestNode): Promise<number> {
  const journal = new Journal(join(dataDir, 'spool/alarms.jsonl'))
  const alarms = journal.table('alarm', z.unknown())
  await journal.load()
  return alarms.rows.size
}

/** The number of the last complete event in the newest segment (docs/reference/audit-format.md). */
function auditedEvents({ dataDir }: TestNode): number {
  const folder = join(dataDir, 'audit')
  const segment = readdirSync(folder).findLast((name) => name.endsWith('.audit'))
  const line = segment && readFileSync(join(folder, segment), 'utf8').split('\n').at(-2)
  return Number(/^\w{64} \{"seq":(\d+)/.exec(line ?? '')?.[1] ?? 0)
}
