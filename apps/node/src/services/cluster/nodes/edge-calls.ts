/** Calls over an edge link. They go in one direction only: the core calls, and the edge node replies. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import * as z from 'zod'
import type { NodeCalls, NodeRef } from '../../../data/calls/node-calls.ts'
import type { Part } from '../../../data/part.ts'
import type { EdgeLog } from '../../../edge/edge-log.ts'
import type { TellOptions } from '../../../edge/link/protocol.ts'
import type { Logger } from '../../../platform/logger.ts'
import {
  type Call,
  callKind,
  callLimits,
  callSchema,
  demandSize,
  notRunning,
  replyTo,
  unanswered,
  unreachable,
  valueIn,
} from './call-protocol.ts'

const requestFrame = callSchema.extend({ n: z.int() })
const replyFrame = z.object({ n: z.int(), reply: z.unknown() })

/** A link's quota must not delay alerts. */
const priorityOf = ({ operation }: Call): TellOptions => ({ isUrgent: operation === 'alerts.open' })

interface EdgeLink {
  line: { tell(kind: string, payload: unknown, options?: TellOptions): void }
  socket: { once(event: 'close', listener: () => void): unknown }
}

interface Pending {
  resolve(reply: unknown): void
  fail(reason: string): void
}

/** The core's end, for the edge nodes that follow this node. */
export class EdgeCalls {
  readonly #links = new Map<string, EdgeLink & { pending: Map<number, Pending> }>()
  #last = 0

  attach(edgeId: string, opened: EdgeLink): void {
    const link = { ...opened, pending: new Map<number, Pending>() }
    this.#links.set(edgeId, link)
    link.socket.once('close', () => {
      if (this.#links.get(edgeId) === link) this.#links.delete(edgeId)
      for (const { fail } of link.pending.values()) fail('its link went down')
    })
  }

  has(edgeId: string): boolean {
    return this.#links.has(edgeId)
  }

  async call(node: NodeRef, call: Call): Promise<unknown> {
    const link = this.#links.get(node.id)
    if (link === undefined) throw unreachable(node, 'its link is down')
    if (link.pending.size >= callLimits.pendingPerEdge)
      throw new HoldfastError(
        'busy',
        `The node ${node.name} has too many unanswered requests. Try again shortly.`,
      )
    const n = ++this.#last
    const { promise, resolve, reject } = Promise.withResolvers<unknown>()
    const fail = (reason: string) => reject(unanswered(node, reason))
    const timer = setTimeout(
      () => fail('its link is slow or has used up its hourly quota'),
      callLimits.timeoutMs,
    )
    link.pending.set(n, { resolve, fail })
    try {
      link.line.tell(callKind, { n, ...call }, priorityOf(call))
      const value = valueIn(await promise, node)
      demandSize(value, 'result')
      return value
    } finally {
      clearTimeout(timer)
      link.pending.delete(n)
    }
  }

  /** Accepts only the reply to a pending call to this same edge node; anything else is ignored. */
  heard(edgeId: string, payload: unknown): void {
    const frame = replyFrame.safeParse(payload).data
    if (frame !== undefined) this.#links.get(edgeId)?.pending.get(frame.n)?.resolve(frame.reply)
  }
}

/** The edge node's end. List it after the parts that handle node calls. */
export function edgeCallsPart(
  { nodeCalls, logger }: { nodeCalls: Pick<NodeCalls, 'answer'>; logger: Logger },
  log: Pick<EdgeLog, 'peers' | 'replier'>,
): Part {
  let isRunning = false
  log.peers.on(callKind, (payload) => {
    const request = requestFrame.safeParse(payload).data
    if (request === undefined) return
    const { n, operation, input } = request
    const send = log.replier()
    const work = () => (isRunning ? nodeCalls.answer(operation, input) : Promise.reject(notRunning()))
    void replyTo(work, logger).then((reply) => send(callKind, { n, reply }, priorityOf(request)))
  })
  return {
    name: 'node-calls',
    start: () => {
      isRunning = true
    },
    stop: () => {
      isRunning = false
    },
  }
}
