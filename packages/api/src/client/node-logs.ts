/** Downloads that take several calls: a node's log and its support bundle. */
import { type LogLine, type LogQuery, logLimits } from '../contract/node-logs.ts'
import type { NodeTarget } from '../contract/nodes.ts'
import type { Api } from './api.ts'

const bundleLines = 10_000

export type LogFilter = NodeTarget & Pick<LogQuery, 'level' | 'search'>
type LogsClient = Pick<Api, 'nodeLogs'>

/** The newest `count` matching lines, oldest first, and the cursor for the lines that follow them. */
export async function readNodeLog(
  api: LogsClient,
  filter: LogFilter,
  count: number,
): Promise<{ lines: LogLine[]; newer: number }> {
  const read = (missing: number, before?: number) =>
    api.nodeLogs.read.query({ ...filter, before, limit: Math.min(missing, logLimits.pageLines) })
  let { lines, older, newer } = await read(count)
  while (older !== null && lines.length < count) {
    const page = await read(count - lines.length, older)
    lines = [...page.lines, ...lines]
    older = page.older
  }
  return { lines, newer }
}

/** A JSON document, and a file name for it. */
export async function createSupportBundle(
  api: LogsClient,
  target: NodeTarget,
): Promise<{ fileName: string; text: string }> {
  const report = await api.nodeLogs.supportReport.mutate(target)
  const { nodeId, nodeName, now } = report.status
  const { lines } = await readNodeLog(api, { node: target.node ?? nodeId }, bundleLines)
  const time = new Date(now).toISOString().replaceAll(/[-:]|\.\d+/g, '')
  return {
    fileName: `holdfast-support-${nodeName.replaceAll(/[^\w-]/g, '_')}-${time}.json`,
    text: `${JSON.stringify({ ...report, log: lines }, null, 1)}\n`,
  }
}
