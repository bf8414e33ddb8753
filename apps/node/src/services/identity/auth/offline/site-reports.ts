/**
 * The core's view of who can sign in at each site during an outage.
 *
 * 1. After a change that can affect a site, the core node that it follows requests its report.
 * 2. The edge node answers from its own database, or with null if the core's digest is current.
 * 3. A new report goes into the log, so that every core node has the last one during an outage.
 */
import { setTimeout as sleep } from 'node:timers/promises'
import { HoldfastError, isTransient } from '@holdfast/api/contract/errors'
import type { OfflineSignInApi, OfflineUser, SiteSignIn } from '@holdfast/api/contract/offline-sign-in'
import type { Authority } from '../../../../data/authority.ts'
import type { NodeCalls } from '../../../../data/calls/node-calls.ts'
import type { Listeners } from '../../../../data/changes.ts'
import type { Part } from '../../../../data/part.ts'
import { wasShownOn } from '../../../../state/apply/session-locations.ts'
import { systemActor } from '../../../../state/commands.ts'
import type { EdgeRecord } from '../../../../state/directory.ts'
import { facilitySettings } from '../../../../state/facility-settings.ts'
import type { EdgeCalls } from '../../../cluster/nodes/edge-calls.ts'
import { digestOf, type Report, reportCall } from './report.ts'

/** Changes within this time share one request. */
const batchMs = 2000
const retryMs = 60_000
/** A link that has failed silently must not hold up the last known list. */
const answerMs = 5000

interface Options extends Pick<Authority, 'directory' | 'proposer' | 'logger'> {
  nodeCalls: NodeCalls
  edgeCalls: Pick<EdgeCalls, 'has'>
}

export class SiteReports implements Part, OfflineSignInApi {
  readonly name = 'offline sign-in'
  readonly api = { offlineSignIn: this }
  readonly committed: Listeners
  readonly #o: Options
  readonly #due = new Map<string, NodeJS.Timeout>()

  constructor(options: Options) {
    this.#o = options
    const { directory, edgeCalls } = options
    const refreshWhere = (isAffected: (edgeId: string) => boolean) => {
      for (const edge of directory.edges.values())
        if (edgeCalls.has(edge.id) && !edge.isRelay && !edge.isGateway && isAffected(edge.id))
          this.#schedule(edge.id, batchMs)
    }
    const refreshUsers = (ids: readonly (string | undefined)[]) => {
      const changed = new Set(ids.map((id) => directory.people.get(id ?? '')?.no))
      refreshWhere((edgeId) => this.#stored(edgeId)?.users.some(([no]) => changed.has(no)) === true)
    }
    this.committed = {
      edge: (ids) => refreshWhere((edgeId) => ids.includes(edgeId)),
      setting: (keys) => refreshWhere(() => keys.includes('policy')),
      person: refreshUsers,
      device: (ids) => refreshUsers(ids.map((id) => directory.devices.get(id)?.personId)),
      session: (ids) => {
        const sessions = ids.flatMap((id) => directory.sessions.get(id) ?? [])
        refreshWhere((edgeId) => sessions.some((session) => wasShownOn(session, edgeId)))
      },
    }
  }

  stop(): void {
    for (const timer of this.#due.values()) clearTimeout(timer)
  }

  async sites({ edge: wanted }: { edge?: string | undefined }): Promise<SiteSignIn[]> {
    const edges = [...this.#o.directory.edges.values()]
      .filter(({ key, isRelay, isGateway }) => key !== null && !isRelay && !isGateway)
      .filter(({ id, name }) => wanted === undefined || wanted === id || wanted === name)
      .toSorted((a, b) => a.name.localeCompare(b.name))
    if (wanted !== undefined && edges.length === 0)
      throw new HoldfastError(
        'not-found',
        `No edge node named ${wanted} has joined. Relays and gateways have no offline sign-in.`,
      )
    return await Promise.all(edges.map((edge) => this.#view(edge)))
  }

  async #view(edge: EdgeRecord): Promise<SiteSignIn> {
    const { id, name, node, metAt } = edge
    const fresh = await Promise.race([
      this.#refresh(id).catch(() => null),
      sleep(answerMs, null, { ref: false }),
    ])
    const report = fresh ?? this.#stored(id)
    const leaseHours = report?.leaseHours ?? facilitySettings(this.#o.directory).offlineSignInHours
    const isDown = report !== null && fresh === null && node === null && metAt !== null
    return {
      id,
      name,
      status: fresh ? 'current' : report ? 'last-known' : 'unknown',
      leaseHours: report && leaseHours,
      leaseEndsAt: isDown && leaseHours > 0 ? metAt + leaseHours * 3_600_000 : null,
      users: report === null ? [] : this.#users(report),
    }
  }

  #users({ leaseHours, users }: Report): OfflineUser[] {
    return users
      .flatMap(([no, hasPassword, approvedDevices, isFactorOverdue]): OfflineUser[] => {
        const person = this.#o.directory.peopleByNo.get(no)
        if (person === undefined) return []
        const { id, name, displayName, role } = person
        const obstacles: OfflineUser['obstacles'] = []
        if (leaseHours === 0) obstacles.push('turned-off')
        else if (!hasPassword) obstacles.push('no-password')
        if (approvedDevices === 0) obstacles.push('no-device')
        if (isFactorOverdue) obstacles.push('factor-overdue')
        return [
          { id, name, displayName, role, canSignIn: obstacles.length === 0, approvedDevices, obstacles },
        ]
      })
      .toSorted((a, b) => a.name.localeCompare(b.name))
  }

  #stored(edgeId: string): Report | null {
    return this.#o.directory.settings.get(`offline-users:${edgeId}`)
  }

  #schedule(edgeId: string, delayMs: number): void {
    if (this.#due.has(edgeId)) return
    const run = () => {
      this.#due.delete(edgeId)
      this.#refresh(edgeId).catch((error: HoldfastError) => {
        this.#o.logger.debug({ err: error, edge: edgeId }, 'the offline sign-in list could not be refreshed')
        if (isTransient(error.code) && this.#o.edgeCalls.has(edgeId)) this.#schedule(edgeId, retryMs)
      })
    }
    this.#due.set(edgeId, setTimeout(run, delayMs).unref())
  }

  async #refresh(id: string): Promise<Report | null> {
    const { nodeCalls, proposer } = this.#o
    const stored = this.#stored(id)
    const report = await nodeCalls.call(reportCall, id, { known: stored ? digestOf(stored) : '' })
    if (report === null) return stored
    await proposer.propose('edge.offlineUsers', systemActor, { id, report })
    return report
  }
}
