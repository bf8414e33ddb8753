/** Routes the calls about an import to the node that holds its upload. */

import { HoldfastError } from '@holdfast/api/contract/errors'
import {
  type ImportsApi,
  importCreate,
  importLimits,
  importRef,
  importReportQuery,
  importReportRowSchema,
  importStart,
  importViewSchema,
  isImportRunning,
} from '@holdfast/api/contract/imports'
import { callChunkBytes, type UploadReceiver } from '@holdfast/api/contract/upload-receiver'
import * as z from 'zod'
import type { Config } from '../../../config/config.ts'
import { actorSchema, nodeCall } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { Part } from '../../../data/part.ts'
import { callerActor } from '../../../state/commands.ts'
import { stageExport } from './mattermost/stage-export.ts'
import {
  alreadyRunning,
  NodeImports,
  type NodeImportsOptions,
  noSuchImport,
  uploadDeleted,
} from './node-imports.ts'

export interface ImportsOptions extends Omit<NodeImportsOptions, 'stageExport' | 'storesFiles'> {
  config: Pick<Config, 'services'>
  nodeCalls: Pick<NodeCalls, 'handle'>
}

const byActor = { actor: actorSchema }
const reportPage = z.object({ rows: z.array(importReportRowSchema), total: z.number() })
const importUpload = importRef.extend({
  offset: z.int().min(0).max(importLimits.fileBytes),
  data: z.base64().max(Math.ceil(callChunkBytes / 3) * 4),
})
const listCall = nodeCall('imports.list', z.null(), z.array(importViewSchema))
const holdingCall = nodeCall('imports.holding', importCreate, importViewSchema.nullable())
const uploadCall = nodeCall('imports.upload', importUpload, z.object({ bytes: z.number() }))
const startCall = nodeCall('imports.start', importStart.extend(byActor), importViewSchema)
const statusCall = nodeCall('imports.status', importRef, importViewSchema)
const reportCall = nodeCall('imports.report', importReportQuery, reportPage)
const cancelCall = nodeCall('imports.cancel', importRef.extend(byActor), importViewSchema)

export function importsPart(options: ImportsOptions): Part {
  const { config, directory, nodeCalls } = options
  const local = new NodeImports({ ...options, stageExport, storesFiles: config.services.includes('files') })
  const on = {
    list: nodeCalls.handle(listCall, () => local.list()),
    holding: nodeCalls.handle(holdingCall, (input) => local.holding(input)),
    upload: nodeCalls.handle(uploadCall, ({ id, offset, data }) =>
      local.append(id, offset, Buffer.from(data, 'base64')),
    ),
    start: nodeCalls.handle(startCall, (input) => local.start(input, input.actor)),
    status: nodeCalls.handle(statusCall, ({ id }) => local.status(id)),
    report: nodeCalls.handle(reportCall, (query) => local.report(query)),
    cancel: nodeCalls.handle(cancelCall, ({ id, actor }) => local.cancel(id, actor)),
  }
  const nodeOf = ({ id }: { id: string }): string | undefined => {
    if (local.list().some((view) => view.id === id)) return undefined
    const [nodeId = ''] = id.split('.')
    if (!directory.nodes.has(nodeId)) throw noSuchImport()
    return nodeId
  }
  /** A node that is down has no answer. */
  const askAll = async <T>(ask: (nodeId: string) => Promise<T>): Promise<T[]> =>
    (await Promise.allSettled([...directory.nodes.keys()].map(ask))).flatMap((answer) =>
      answer.status === 'fulfilled' ? [answer.value] : [],
    )
  const receiver: UploadReceiver = {
    // `create` begins an upload, so a client gets here only if its upload is gone.
    begin: () => Promise.reject(uploadDeleted()),
    progress: async (id) => {
      const { uploadedBytes, size, hasUpload } = await imports.status({ id })
      if (!hasUpload) throw uploadDeleted()
      return { offset: uploadedBytes, size }
    },
    append: async (id, offset, bytes) => {
      const node = nodeOf({ id })
      if (node === undefined) return void (await local.append(id, offset, bytes))
      for (let at = 0; at < bytes.length; at += callChunkBytes) {
        const data = Buffer.from(bytes.subarray(at, at + callChunkBytes)).toString('base64')
        await on.upload(node, { id, offset: offset + at, data })
      }
    },
    cancel: () =>
      Promise.reject(new HoldfastError('bad-request', 'To delete this upload, cancel its import.')),
  }
  const imports: ImportsApi = {
    create: async (input, caller) =>
      (await askAll((node) => on.holding(node, input))).find((view) => view !== null) ??
      (await local.create(input, callerActor(caller))),
    receiver: () => receiver,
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
  return {
    name: 'imports',
    api: { imports },
    jobs: local.jobs,
    start: () => local.load(),
    stop: () => local.stop(),
  }
}
