import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError, textOfError } from '@holdfast/api/contract/errors'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { NodesApi, NodeTarget, RestartInput, RestartPlan } from '@holdfast/api/contract/nodes'
import { quorumOf } from '@holdfast/api/contract/quorum'
import { textOf, withTexts } from '@holdfast/api/contract/text-fields'
import { optionalTexts } from '@holdfast/api/contract/texts-schema'
import * as z from 'zod'
import { ConfigError } from '../../../config/errors.ts'
import { nodeCall, noInput, noResult } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import { addressesOf } from '../../../platform/networks.ts'
import { callerActor } from '../../../state/commands.ts'
import type { Directory } from '../../../state/directory.ts'
import type { PowerAudit } from './power-audit.ts'

interface Options {
  nodeCalls: NodeCalls
  directory: Pick<Directory, 'edges'>
  standing: Pick<Standing, 'voters'>
  powerAudit: Pick<PowerAudit, 'record'>
}

/** The process that runs the role. */
export interface Restartable {
  /** Stops the node after the current call is answered, and starts it again. */
  restart: (reason: string) => void
  /** @throws ConfigError when the settings for the next start are invalid */
  checkSettings?: () => Promise<unknown>
}

const planSchema = z.object({
  startedAt: z.number(),
  warning: z.string().max(500).nullable(),
  texts: optionalTexts,
})
const planCall = nodeCall('restart.plan', noInput, planSchema)
const restartCall = nodeCall('restart', noInput, noResult)

/** Restarts the Holdfast service of a chosen node. */
export class NodeRestart implements Part, NodesApi {
  readonly name = 'restart'
  readonly api = { nodes: this }
  readonly #o: Options

  constructor(options: Options, { restart, checkSettings }: Restartable) {
    this.#o = options
    const startedAt = Date.now()
    options.nodeCalls.handle(planCall, async () => {
      await checkSettings?.().catch(refuseInvalidSettings)
      return { startedAt, ...withTexts({ warning: quorumWarning(options.standing.voters()) }) }
    })
    options.nodeCalls.handle(restartCall, () => restart('an administrator requested a restart'))
  }

  edgeOf(remote: string): string | null {
    const [, , name] = addressesOf(remote)
    const edge = [...this.#o.directory.edges.values()].find((each) => each.name === name)
    return edge === undefined || edge.isGateway ? null : edge.id
  }

  async restartPlan(target: NodeTarget): Promise<RestartPlan> {
    const { id, name } = this.#o.nodeCalls.find(target.node)
    return { node: name, ...(await this.#o.nodeCalls.call(planCall, id, {})) }
  }

  async restart({ force = false, ...target }: RestartInput, caller: Caller): Promise<RestartPlan> {
    const node = this.#o.nodeCalls.find(target.node)
    const plan = await this.restartPlan({ node: node.id })
    if (plan.warning !== null && !force)
      throw new HoldfastError(
        'conflict',
        msg`${textOf(plan, 'warning') ?? ''} Use --force to restart ${node.name} anyway.`,
      )
    await this.#o.powerAudit.record(
      { node: node.id, name: node.name, action: 'restart', force },
      callerActor(caller),
    )
    await this.#o.nodeCalls.call(restartCall, node.id, {})
    return plan
  }
}

/** The effect of a voter's restart on its cluster; null: the others keep the quorum, or there are none. */
export function quorumWarning(cluster: { voters: number; healthy: number } | null): NodeText | null {
  if (cluster === null || cluster.voters < 2) return null
  const { voters, healthy } = cluster
  const quorum = quorumOf(voters)
  if (healthy > quorum) return null
  const count = msg`${healthy} of ${voters} voting nodes are online, and the quorum is ${quorum}.`
  return healthy === quorum
    ? joinTexts([count, msg`The cluster is read-only while this node restarts.`])
    : joinTexts([count, msg`The audit log records the restart when the quorum returns.`])
}

function refuseInvalidSettings(error: unknown): never {
  if (!(error instanceof ConfigError)) throw error
  throw new HoldfastError('conflict', msg`The node would not start again. ${textOfError(error)}`)
}
