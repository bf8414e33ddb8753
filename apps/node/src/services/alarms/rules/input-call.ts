/** Collects a source's latest inputs from the nodes that receive them. */
import { priorities } from '@holdfast/api/contract/names'
import { ackRequestSchema } from '@holdfast/api/contract/operations'
import {
  matchedRule,
  ruleActions,
  severities,
  sourceRuleLimits,
  wording,
} from '@holdfast/api/contract/source-rules'
import * as z from 'zod'
import { nodeCall } from '../../../data/calls/definition.ts'
import type { NodeCalls, NodeRef } from '../../../data/calls/node-calls.ts'
import { within } from '../../../platform/within.ts'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { isInScope } from '../../../state/edge-scope.ts'
import type { InputLog, LoggedInput } from './input-log.ts'

const collectLimits = {
  /** Staff wait this long for a slow node. */
  timeoutMs: 3000,
  /** Of 1 node's reply; the oldest inputs are left out. A call carries at most 768 KB. */
  replyBytes: 700_000,
} as const

const graded = {
  priority: z.enum(priorities),
  severity: z.enum(severities).optional(),
  fields: z.record(z.string(), z.string()).optional(),
}

const loggedInput: z.ZodType<LoggedInput> = z.object({
  id: z.string(),
  at: z.number(),
  protocol: z.enum(['webhook', 'ntfy', 'syslog', 'snmp', 'smtp', 'mqtt']),
  address: z.string(),
  report: z.object({
    text: z.string().max(sourceRuleLimits.inputTextLength + 1),
    envelopeLength: z.int().min(0).optional(),
    fileNames: z.array(z.string()).optional(),
    isUnreadable: z.literal(true).optional(),
    ...graded,
    parts: z.array(z.object({ ...graded, members: z.array(z.string()) })).optional(),
    key: z.string().optional(),
    isClear: z.boolean().optional(),
    ack: ackRequestSchema.optional(),
  }),
  outcome: z.object({
    outcome: z.enum(ruleActions),
    rule: matchedRule,
    priority: z.enum(priorities),
    key: z.string().nullable(),
    channel: z.string().optional(),
    newWording: wording.extend({ position: z.int(), action: z.enum(ruleActions) }).optional(),
  }),
  channels: z.array(z.object({ id: z.string(), head: z.int().min(0) })),
})

const inputsCall = nodeCall(
  'equipment.inputs',
  z.object({ program: z.string() }),
  z.array(loggedInput).max(sourceRuleLimits.inputs),
)

export interface ReceivedInput extends LoggedInput {
  /** The name of the node that received it. */
  node: string
}

export interface InputCollectorOptions {
  nodeCalls: Pick<NodeCalls, 'handle' | 'call' | 'find'>
  directory: Directory
}

export class InputCollector {
  readonly #o: InputCollectorOptions

  constructor(options: InputCollectorOptions, log: Pick<InputLog, 'of'>) {
    this.#o = options
    options.nodeCalls.handle(inputsCall, ({ program }) => newestThatFit(log.of(program)))
  }

  /** Newest first. An edge node cannot call, so there every other node is missing. */
  async collect(program: PersonRecord): Promise<{ inputs: ReceivedInput[]; missingNodes: string[] }> {
    const missing = new Set(this.#receiversOf(program))
    const inputs: ReceivedInput[] = []
    const calls = [...missing].map(async (node) => {
      const reply = await this.#o.nodeCalls.call(inputsCall, node.id, { program: program.id })
      inputs.push(...reply.map((input) => ({ ...input, node: node.name })))
      missing.delete(node)
    })
    await within(collectLimits.timeoutMs, Promise.allSettled(calls))
    return {
      inputs: inputs.toSorted((a, b) => b.at - a.at).slice(0, sourceRuleLimits.inputs),
      missingNodes: [...missing].map(({ name }) => name).sort(),
    }
  }

  /** Relays and gateways only forward their input. */
  #receiversOf(program: PersonRecord): NodeRef[] {
    const { directory, nodeCalls } = this.#o
    const channels = [...directory.channelsOf(program.no)]
    const edges = [...directory.edges.values()].filter(
      (edge) =>
        edge.key !== null &&
        !edge.isRelay &&
        !edge.isGateway &&
        channels.some((channel) => isInScope(directory, edge, channel)),
    )
    const self = nodeCalls.find(undefined)
    return [self, ...[...directory.nodes.values(), ...edges].filter(({ id }) => id !== self.id)]
  }
}

/** @param inputs oldest first @returns newest first */
function newestThatFit(inputs: readonly LoggedInput[]): LoggedInput[] {
  let bytes = 0
  return inputs.toReversed().filter((input) => {
    bytes += Buffer.byteLength(JSON.stringify(input))
    return bytes <= collectLimits.replyBytes
  })
}
