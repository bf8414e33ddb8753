import type { Caller, Origin } from '@holdfast/api/contract/calls'
import type {
  EdgeAdmission,
  EdgeCertificate,
  EdgeCertify,
  EdgeCost,
  EdgeInvite,
  EdgeJoin,
  EdgeLine as EdgeLineChange,
  EdgeRemove,
  EdgesApi,
  EdgeView,
  FormerEdgeView,
} from '@holdfast/api/contract/edges'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type Database from 'better-sqlite3'
import {
  encodeEdgeCode,
  type FacilityCode,
  newSecret,
  secretHash,
} from '../../../../cluster/join/join-code.ts'
import type { Config } from '../../../../config/config.ts'
import type { DataFolder } from '../../../../data/data-folder.ts'
import { courierKey } from '../../../../edge/courier/courier-file.ts'
import type { Proposer } from '../../../../log/proposer.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { newId } from '../../../../platform/random.ts'
import { whyTooOld } from '../../../../platform/version-window.ts'
import { callerActor, systemActor } from '../../../../state/commands.ts'
import type { Directory, EdgeRecord } from '../../../../state/directory.ts'
import { issuerOf } from '../../../../trust/files.ts'
import type { SessionGuard } from '../../../identity/auth/session-guard.ts'
import type { Feed } from '../feed/feed.ts'
import { notOurs } from '../link/link-handshake.ts'
import { edgeCertificates } from './edge-certificate.ts'
import { costOf, scopeOf } from './scope.ts'

const minuteMs = 60_000
/** Names by which each machine calls itself. */
const isOwnMachine = /^(localhost|127\..*|::1)$/
/** A gateway that has been away for so long does not come back. */
const goneMs = 24 * 60 * minuteMs

export interface EdgeRegistryOptions {
  clock: Clock
  sessions: SessionGuard
  proposer: Proposer
  directory: Directory
  db: Database.Database
  folder: DataFolder
  version: string
  config: Pick<Config, 'publicNames' | 'clusterAddress'>
  /** Where edge nodes reach this facility, and by what they know it. */
  facility: () => Omit<FacilityCode, 'secret'>
  /** Resolves when this node has the CA that is in force, if it can. */
  renewed: () => Promise<void>
}

/** The facility's edge nodes: invitations, joining, certificates, link settings and removal. */
export class EdgeRegistry implements EdgesApi {
  readonly #o: EdgeRegistryOptions
  readonly #feed: Feed
  readonly #view: (edge: EdgeRecord) => EdgeView

  constructor(options: EdgeRegistryOptions, feed: Feed, view: (edge: EdgeRecord) => EdgeView) {
    this.#o = options
    this.#feed = feed
    this.#view = view
  }

  list(): EdgeView[] {
    return [...this.#o.directory.edges.values()]
      .toSorted((a, b) => a.name.localeCompare(b.name))
      .map((edge) => this.#view(edge))
  }

  former(): FormerEdgeView[] {
    return this.#o.db
      .prepare('SELECT id, name, removedAt, trustedAt, lostAt FROM former_edge ORDER BY removedAt DESC')
      .all() as FormerEdgeView[]
  }

  cost(value: Parameters<EdgesApi['cost']>[0]): EdgeCost {
    const { directory, clock } = this.#o
    return costOf(scopeOf(value, directory), { directory, feed: this.#feed, now: clock.now() })
  }

  async invite(
    { minutes, isNumbered, ...value }: EdgeInvite,
    caller: Caller,
  ): Promise<{ id: string; code: string; expiresAt: number }> {
    const name = isNumbered ? await this.#freeName(value.name, caller) : value.name
    const secret = newSecret()
    const id = newId('e')
    const expiresAt = await this.#o.proposer.propose('edge.invite', callerActor(caller), {
      ...value,
      ...(isNumbered && { isGateway: true }),
      name,
      id,
      hash: secretHash(secret),
      lifeMs: minutes * minuteMs,
    })
    const { members, caFingerprint } = this.#o.facility()
    // Elsewhere that is another machine.
    const away = members.filter(({ address }) => address !== 'localhost')
    const code = encodeEdgeCode({ members: away.length > 0 ? away : members, caFingerprint, secret })
    return { id, code, expiresAt: Number(expiresAt) }
  }

  /** The first number that no gateway has, or that of one which has been away for long. */
  async #freeName(name: string, caller: Caller): Promise<string> {
    const { directory, clock, proposer } = this.#o
    const since = clock.now() - goneMs
    for (let n = 1; ; n++) {
      const wanted = `${name}-${n}`
      const edge = [...directory.edges.values()].find((each) => each.name === wanted)
      if (edge === undefined) return wanted
      const { state } = this.#view(edge)
      if (!edge.isGateway || state === 'connected' || Math.max(edge.createdAt, edge.metAt ?? 0) > since)
        continue
      await proposer.propose('edge.remove', callerActor(caller), { id: edge.id, isLost: false })
      return wanted
    }
  }

  async join(value: EdgeJoin, { remote }: Origin): Promise<EdgeAdmission> {
    const { directory, proposer } = this.#o
    const { secret, key, version, addresses } = value
    const hash = secretHash(secret)
    const invited = await this.#invited(hash)
    const tooOld = whyTooOld({ name: value.nodeName, version }, this.#o.version)
    if (tooOld !== null) throw new HoldfastError('conflict', tooOld)
    const { certificate, ca } = await this.#certify(value, invited)
    const names = addresses.filter((name) => !isOwnMachine.test(name))
    const edgeId = String(
      await proposer.propose('edge.join', { ...systemActor, remote }, { hash, key, version, names }),
    )
    return {
      edgeId,
      ca,
      facility: directory.settings.get('facility'),
      // A certificate would let a relay decrypt the connections that it forwards.
      own: directory.edges.get(edgeId)?.isRelay
        ? null
        : { certificate, courierKey: this.#courierKey(edgeId) },
    }
  }

  /** Who guesses at codes costs no certificate, and nothing in the log. @throws HoldfastError `wrong-code` */
  async #invited(hash: string): Promise<string> {
    const { db, sessions } = this.#o
    const find = () =>
      db.prepare('SELECT id FROM edge WHERE hash = ?').pluck().get(hash) as string | undefined
    let edge = find()
    // Another node may have invited it a moment ago.
    if (edge === undefined) {
      await sessions.requireNewest()
      edge = find()
    }
    if (edge === undefined)
      throw new HoldfastError('wrong-code', 'This invitation is not valid. Create a new one.')
    return edge
  }

  async #certify(value: EdgeCertify, edge: string): Promise<Omit<EdgeCertificate, 'courierKey'>> {
    const { folder, directory, config, clock, renewed } = this.#o
    await renewed()
    const issued = await edgeCertificates({ folder, directory, config, edge, value, nowMs: clock.now() })
    return { ca: folder.trust.authority.certificate, ...issued }
  }

  async line(value: EdgeLineChange, caller: Caller): Promise<void> {
    await this.#o.proposer.propose('edge.line', callerActor(caller), value)
  }

  async remove(value: EdgeRemove, caller: Caller): Promise<{ marked: number }> {
    return { marked: Number(await this.#o.proposer.propose('edge.remove', callerActor(caller), value)) }
  }

  async renew(value: EdgeCertify, edgeId: string): Promise<EdgeCertificate> {
    return { ...(await this.#certify(value, edgeId)), courierKey: this.#courierKey(edgeId) }
  }

  /** @throws HoldfastError `forbidden` when there never was such an edge node, or long ago */
  removed(id: string): Pick<EdgeRecord, 'id' | 'no' | 'name'> {
    const row = this.#o.db.prepare('SELECT id, no, name FROM former_edge WHERE id = ?').get(id)
    if (row === undefined) throw notOurs()
    return row as Pick<EdgeRecord, 'id' | 'no' | 'name'>
  }

  #courierKey(edgeId: string): string {
    return courierKey(issuerOf(this.#o.folder.trust.authority).key, edgeId).toString('base64url')
  }
}
