/** Routes the calls about an import to the node that holds its upload. */
import {
  type ImportsApi,
  importCreate,
  importRef,
  importReportQuery,
  importStart,
  importUpload,
  isImportRunning,
} from '@holdfast/api/contract/imports'
import * as z from 'zod'
import type { Config } from '../../../config/config.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { Part } from '../../../data/part.ts'
import { callerActor } from '../../../state/commands.ts'
import { stageExport } from './mattermost/stage-export.ts'
import { alreadyRunning, NodeImports, type NodeImportsOptions, noSuchImport } from './node-imports.ts'

export interface ImportsOptions extends Omit<NodeImportsOptions, 'stageExport' | 'storesFiles'> {
  config: Pick<Config, 'services'>
  nodeCalls: Pick<NodeCalls, 'define'>
}

const byActor = { actor: z.object({ id: z.string(), name: z.string(), remote: z.string() }) }

export function importsPart(options: ImportsOptions): Part {
  const { config, directory, nodeCalls } = options
  const local = new NodeImports({ ...options, stageExport, storesFiles: config.services.includes('files') })
  const on = {
    list: nodeCalls.define('imports.list', z.null(), () => local.list()),
    holding: nodeCalls.define('imports.holding', importCreate, (input) => local.holding(input)),
    upload: nodeCalls.define('imports.upload', importUpload, (input) => local.upload(input)),
    start: nodeCalls.define('imports.start', importStart.extend(byActor), (input) =>
      local.start(input, input.actor),
    ),
    status: nodeCalls.define('imports.status', importRef, ({ id }) => local.status(id)),
    report: nodeCalls.define('imports.report', importReportQuery, (query) => local.report(query)),
    cancel: nodeCalls.define('imports.cancel', importRef.extend(byActor), ({ id, actor }) =>
      local.cancel(id, actor),
    ),
  }
  const nodeOf = ({ id }: { id: string }): string | undefined => {
    if (local.list().some((view) => view.id === id)) return undefined
    const [nodeId = ''] = id.split('.')
    if (!directory.nodes.has(nodeId)) throw noSuchImport()
    return nodeId
  }
  /** A node that is down, or runs an older version, has no answer. */
  const askAll = async <T>(ask: (nodeId: string) => Promise<T>): Promise<T[]> =>
    (await Promise.allSettled([...directory.nodes.keys()].map(ask))).flatMap((answer) =>
      answer.status === 'fulfilled' ? [answer.value] : [],
    )
  const imports: ImportsApi = {
    create: async (input, caller) =>
      (await askAll((node) => on.holding(node, input))).find((view) => view !== null) ??
      (await local.create(input, callerActor(caller))),
    upload: async (input) => await on.upload(nodeOf(input), input),
    start: async (input, caller) => {
      const running = (await imports.list()).find(({ state }) => isImportRunning(state))
      if (running !== undefined) throw alreadyRunning(running)
      return await on.start(nodeOf(input), { ...input, actor: callerActor(caller) })
    },
    status: async (input) => await on.status(nodeOf(input), input),
    list: async () =>
      (await askAll((node) => on.list(node, null))).flat().sort((a, b) => b.createdAt - a.createdAt),
    report: async (input) => await on.report(nodeOf(input), input),
    cancel: async (input, caller) => await on.cancel(nodeOf(input), { ...input, actor: callerActor(caller) }),
  }
  return { name: 'imports', api: { imports }, start: () => local.load(), stop: () => local.stop() }
}
