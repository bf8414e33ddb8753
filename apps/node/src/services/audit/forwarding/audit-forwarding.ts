import { X509Certificate } from 'node:crypto'
import {
  type AuditForwardingApi,
  type AuditForwardingStatus,
  type LogServer,
  logServer,
  logServerTestSchema,
} from '@holdfast/api/contract/audit-forwarding'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { AuditRow } from '../../../data/audit-files/segment-format.ts'
import type { Authority } from '../../../data/authority.ts'
import { nodeCall } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import type { Part } from '../../../data/part.ts'
import type { Standing } from '../../../data/standing.ts'
import { Job, ReportedError } from '../../../platform/jobs/job.ts'
import { forwardingConfigOf } from '../../../state/audit/forwarding.ts'
import { callerActor, systemActor } from '../../../state/commands.ts'
import { connection, isPaused, ownedView } from '../../../state/ownership.ts'
import { isRestoreDrill, refuseInRestoreDrill } from '../../../state/restore-drill.ts'
import { auditHead } from '../audit-head.ts'
import { deliver } from './deliver.ts'
import { Forwarder } from './forwarder.ts'
import { syslogFrame } from './syslog-frame.ts'

const stepMs = 250
const stalledAfterMs = 10 * 60_000
const settleMs = 1000
const sendTimeoutMs = 30_000
const testTimeoutMs = 5000
/** Events in memory at a time; each has at most 64 KB. */
const chunkEvents = 100

export interface AuditForwardingOptions
  extends Pick<Authority, 'alerts' | 'clock' | 'db' | 'directory' | 'folder' | 'proposer'> {
  nodeCalls: Pick<NodeCalls, 'handle'>
  standing: Pick<Standing, 'leads' | 'leader'>
}

const resource = connection('audit-forwarding')
const testCall = nodeCall('auditForwarding.test', logServer, logServerTestSchema)

/** Forwards audit events to the site's log server while this node is the leader. */
export class AuditForwarding implements Part {
  readonly name = 'audit forwarding'
  readonly api: { auditForwarding: AuditForwardingApi }
  readonly jobs = [
    new Job({ name: 'audit-forwarding', everyMs: stepMs, stalledAfterMs, run: () => this.#step() }),
  ]
  readonly #o: AuditForwardingOptions
  readonly #head: () => number
  readonly #forwarder: Forwarder
  readonly #stopping = new AbortController()

  constructor(options: AuditForwardingOptions) {
    const { alerts, clock, db, directory, folder, nodeCalls, proposer, standing } = options
    const delivery = { clock, settleMs, signal: this.#stopping.signal }
    const head = auditHead(db)
    this.#o = options
    this.#head = () => head().audit?.seq ?? 0
    this.#forwarder = new Forwarder({
      clock,
      alerts,
      leads: () => this.#sends(),
      config: () => forwardingConfigOf(directory),
      head: this.#head,
      saved: () => directory.settings.get('audit.forwarding.progress'),
      save: (version, progress) =>
        proposer.propose('audit.saveForwardingProgress', systemActor, { version, progress }),
      send: (server, fromSeq, toSeq) =>
        deliver(server, this.#chunks(fromSeq, toSeq), { ...delivery, timeoutMs: sendTimeoutMs }),
    })
    const testOn = nodeCalls.handle(testCall, async (server) => ({
      node: folder.identity.nodeName,
      problem: await deliver(server, [], { ...delivery, timeoutMs: testTimeoutMs }),
    }))
    this.api = {
      auditForwarding: {
        status: () => this.#status(),
        set: async ({ version, server, start = null }, caller) => {
          const payload = { version, server, start, caFingerprints: caFingerprints(server) }
          await proposer.propose('audit.setForwarding', callerActor(caller), payload)
          return this.#status()
        },
        test: async (server) => {
          refuseInRestoreDrill(directory)
          caFingerprints(server)
          return await testOn(standing.leader() ?? undefined, server)
        },
      },
    }
  }

  /** The next leader, or this node after its restart, repeats an interrupted batch. */
  stop(): void {
    this.#stopping.abort()
  }

  #sends(): boolean {
    const { standing, directory } = this.#o
    return standing.leads() && !isRestoreDrill(directory) && !isPaused(directory, resource)
  }

  async #step(): Promise<void> {
    await this.#forwarder.step()
    const { failure } = this.#status()
    if (failure !== null && this.#sends()) throw new ReportedError(failure.message)
  }

  *#chunks(fromSeq: number, toSeq: number): Generator<string> {
    const { db, folder } = this.#o
    const range = db.prepare(
      'SELECT seq, event, hash FROM audit_event WHERE seq BETWEEN ? AND ? ORDER BY seq',
    )
    for (let seq = fromSeq; seq <= toSeq; seq += chunkEvents) {
      const rows = range.all(seq, Math.min(toSeq, seq + chunkEvents - 1)) as AuditRow[]
      yield rows.map((row) => syslogFrame(row, folder.identity.nodeName)).join('')
    }
  }

  #status(): AuditForwardingStatus {
    const { version, server } = forwardingConfigOf(this.#o.directory)
    if (server === null) return { version, server, position: 0, backlog: 0, deliveredAt: null, failure: null }
    const progress = this.#o.directory.settings.get('audit.forwarding.progress')
    const backlog = Math.max(0, this.#head() - progress.position)
    return { version, server, ...progress, backlog, ...ownedView(this.#o.directory, resource) }
  }
}

/** @throws HoldfastError `bad-request` for a damaged certificate, which TLS would silently ignore */
function caFingerprints(server: LogServer | null): string[] {
  const certificates = server?.ca?.split(/(?=-----BEGIN CERTIFICATE-----)/) ?? []
  try {
    return certificates
      .filter((pem) => pem.startsWith('-----BEGIN CERTIFICATE-----'))
      .map((pem) => new X509Certificate(pem).fingerprint256)
  } catch {
    throw new HoldfastError('bad-request', 'The CA certificate is damaged. Provide the complete PEM text.')
  }
}
