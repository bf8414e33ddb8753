/**
 * Asks the etcds of the other members, on the port by which they take part in Raft, whether they answer and how fast. etcd's own
 * probes of its peers end at the same handler (rafthttp, ProbingPrefix).
 */
import { Agent, request } from 'node:https'
import type { EtcdCredentials, EtcdMember } from './etcd-client.ts'

const path = '/raft/probing'
/** One that has not answered by then counts as silent; the next question opens a new connection. */
const patienceMs = 2000
/** Answers by which a member's time is judged. */
const keptAnswers = 10

interface Asked {
  url: string
  credentials: EtcdCredentials
  /** Keeps one connection for all questions. Options of TLS stand here: in a request, Node would open a new one for each. */
  agent: Agent
  asking: boolean
  /** When it answered last, ms of a clock that never jumps. */
  answeredAt: number
  times: number[]
}

export interface RaftProbeOptions {
  /** etcd's members as last known. */
  members: () => readonly EtcdMember[]
  /** Name of this node's own member. */
  nodeId: string
  credentials: () => EtcdCredentials
  /** Milliseconds of a clock that never jumps. */
  now: () => number
}

export class RaftProbe {
  readonly #o: RaftProbeOptions
  readonly #asked = new Map<string, Asked>()

  constructor(options: RaftProbeOptions) {
    this.#o = options
  }

  /** Asks each of them once; called once a second. */
  look(): void {
    const others = this.#o.members().filter(({ name }) => name !== '' && name !== this.#o.nodeId)
    for (const [name, { agent }] of this.#asked)
      if (!others.some((member) => member.name === name)) {
        agent.destroy()
        this.#asked.delete(name)
      }
    for (const { name, peerUrls } of others) void this.#ask(name, peerUrls[0] ?? '')
  }

  stop(): void {
    for (const { agent } of this.#asked.values()) agent.destroy()
    this.#asked.clear()
  }

  /** Milliseconds since a member answered. */
  silentMs(nodeId: string): number {
    return this.#o.now() - (this.#asked.get(nodeId)?.answeredAt ?? Number.NEGATIVE_INFINITY)
  }

  /** Mean time of a member's newest answers, ms; null: none yet, or it refuses. */
  answerMs(nodeId: string): number | null {
    const times = this.#asked.get(nodeId)?.times ?? []
    return times.length === 0 ? null : times.reduce((sum, ms) => sum + ms, 0) / times.length
  }

  async #ask(name: string, url: string): Promise<void> {
    const asked = this.#of(name, url)
    if (asked.asking || !URL.canParse(url)) return
    asked.asking = true
    const { now } = this.#o
    const startedAt = now()
    const answered = await ping(new URL(url), asked.agent)
    asked.asking = false
    if (answered) asked.answeredAt = now()
    const tookMs = now() - startedAt
    // A refusal comes at once, and is no fast answer.
    if (!answered && tookMs < patienceMs / 2) asked.times = []
    else asked.times.push(tookMs)
    if (asked.times.length > keptAnswers) asked.times.shift()
  }

  #of(name: string, url: string): Asked {
    const known = this.#asked.get(name)
    const credentials = this.#o.credentials()
    const { ca, certificate, key } = credentials
    if (known?.url === url && known.credentials.ca === ca && known.credentials.certificate === certificate)
      return known
    known?.agent.destroy()
    const asked: Asked = {
      url,
      credentials,
      agent: new Agent({
        keepAlive: true,
        maxSockets: 1,
        ca,
        cert: certificate,
        key,
        // As between the etcds: the authority vouches for nodes only, and addresses change.
        checkServerIdentity: () => undefined,
      }),
      asking: false,
      answeredAt: known?.answeredAt ?? Number.NEGATIVE_INFINITY,
      times: known?.times ?? [],
    }
    this.#asked.set(name, asked)
    return asked
  }
}

function ping({ hostname, port }: URL, agent: Agent): Promise<boolean> {
  return new Promise((resolve) => {
    const asked = request({ host: hostname.replace(/^\[|\]$/g, ''), port, path, agent })
    const timer = setTimeout(() => asked.destroy(), patienceMs)
    const end = (answered: boolean) => {
      clearTimeout(timer)
      resolve(answered)
    }
    asked.on('response', (response) => {
      response.resume()
      response.on('error', () => {})
      response.once('close', () => end(response.statusCode === 200))
    })
    asked.on('error', () => end(false))
    asked.end()
  })
}
