import { availableParallelism, loadavg, release, totalmem, type } from 'node:os'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import {
  logPageSchema,
  logQuery,
  type SupportReport,
  supportReportSchema,
} from '@holdfast/api/contract/node-logs'
import type { Authority } from '../../../data/authority.ts'
import { nodeCall, noInput } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { Part } from '../../../data/part.ts'
import { logsFolder } from '../../../platform/log-files.ts'
import { version } from '../../../platform/version.ts'
import { callerActor } from '../../../state/commands.ts'
import type { NodeConfigPart } from '../node-config/node-config.ts'
import { NodeStatus, type NodeStatusOptions } from '../node-status/node-status.ts'
import { type NodeJobs, nodeJobsPart } from '../overview/node-jobs.ts'
import { readLog } from './read-log.ts'

interface NodeLogsOptions extends Pick<Authority, 'folder' | 'logger' | 'proposer'> {
  nodeConfig: Pick<NodeConfigPart, 'effective'>
  nodeCalls: NodeCalls
  nodeStatus: NodeStatus
}

const readCall = nodeCall('logs.read', logQuery, logPageSchema)
const supportReportCall = nodeCall('logs.supportReport', noInput, supportReportSchema)

/** The parts behind the Status and Logs tabs. */
export function diagnosticsParts(
  options: NodeStatusOptions & Omit<NodeLogsOptions, 'nodeStatus'> & { nodeJobs: NodeJobs },
): Part[] {
  const nodeStatus = new NodeStatus(options)
  return [nodeStatus, nodeJobsPart(options), nodeLogsPart({ ...options, nodeStatus })]
}

/** Serves the log and the support report of any node. */
export function nodeLogsPart(options: NodeLogsOptions): Part {
  const { folder, logger, proposer, nodeCalls } = options
  const read = nodeCalls.handle(readCall, (query) => readLog(logsFolder(folder.path), query))
  const report = nodeCalls.handle(supportReportCall, () => supportReport(options))

  async function audit(caller: Caller, node: string): Promise<void> {
    try {
      await proposer.propose('audit.used', callerActor(caller), {
        action: 'settings.support-bundle',
        detail: { node },
      })
    } catch (error) {
      if (!(error instanceof HoldfastError)) throw error
      // The bundle is needed most when the facility cannot store anything.
      logger.warn({ by: caller.name, node, code: error.code }, 'a support bundle could not be audited')
    }
  }

  return {
    name: 'node logs',
    api: {
      nodeLogs: {
        read: ({ node, ...query }) => read(node, query),
        supportReport: async ({ node }, caller) => {
          const result = await report(node, {})
          await audit(caller, nodeCalls.find(node).name)
          return result
        },
      },
    },
  }
}

async function supportReport({ nodeConfig, nodeStatus }: NodeLogsOptions): Promise<SupportReport> {
  return {
    versions: {
      holdfast: version,
      nodejs: process.version,
      system: `${type()} ${release()} ${process.arch}`,
    },
    machine: { cpus: availableParallelism(), memoryBytes: totalmem(), loadAverage: loadavg() },
    // Settings hold no secrets, only the paths of secret files.
    settings: nodeConfig.effective(),
    ...(await nodeStatus.view()),
    charts: nodeStatus.charts('day'),
  }
}
