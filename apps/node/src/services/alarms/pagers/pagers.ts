import { approvalCode } from '@holdfast/api/contract/approval-code'
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import {
  type AddedPager,
  type PagerAdd,
  type PagersApi,
  type PagerView,
  pagerOfflineAlertMinutes,
} from '@holdfast/api/contract/pagers'
import type Database from 'better-sqlite3'
import type { Part } from '../../../data/part.ts'
import type { RemoteCore } from '../../../data/standing.ts'
import type { Proposer } from '../../../log/proposer.ts'
import { newId } from '../../../platform/random.ts'
import { callerActor } from '../../../state/commands.ts'
import type { DeviceRecord, Directory } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { pagerSessionId } from '../../../state/pager-session.ts'
import { sharedAddressInsteadOf } from '../../../state/shared-address.ts'
import { isSiteHost } from '../../../state/site-names.ts'
import type { Presence } from '../../devices/presence/presence.ts'
import { credentialHash, newPagerPassword, thumbprintOf, topicOf } from './pager-credential.ts'
import type { PagerRegistry } from './pager-registry.ts'
import { pagerSites } from './pager-sites.ts'

export interface PagersOptions {
  directory: Directory
  db: Database.Database
  proposer: Pick<Proposer, 'propose'>
  presence: Pick<Presence, 'ofDevice' | 'deviceSeenAt' | 'edgesOf'>
  pagers: PagerRegistry
  remoteCore: RemoteCore | null
}

/** The procedures with which users manage their own pagers. */
class PagersService implements PagersApi {
  readonly #o: PagersOptions

  constructor(options: PagersOptions) {
    this.#o = options
  }

  async add({ name }: PagerAdd, caller: Caller, origin: Origin): Promise<AddedPager> {
    const { directory, proposer } = this.#o
    const server = serverOf(directory, origin)
    const [id, user, password] = [newId('d'), caller.name, newPagerPassword()]
    const credential = credentialHash(user, password)
    const thumbprint = thumbprintOf(credential)
    const isApproved = facilitySettings(directory).deviceApproval === 'auto'
    await proposer.propose('pager.add', callerActor(caller), {
      id,
      name,
      thumbprint,
      credentialHash: credential,
      isApproved,
      session: caller.sessionId,
    })
    const topic = topicOf(thumbprint)
    const status = isApproved ? 'approved' : 'pending'
    const url = `${server}/${topic}`
    const device = directory.devices.get(id)
    const sites = device ? pagerSites(this.#o, device) : []
    return {
      id,
      url,
      server,
      topic,
      user,
      password,
      status,
      approvalCode: approvalCode(thumbprint),
      sites,
      ...(isSiteHost(directory, origin.host) && { isSiteName: true }),
    }
  }

  async mine(caller: Caller, origin: Origin): Promise<PagerView[]> {
    const { directory, presence, remoteCore } = this.#o
    return directory
      .devicesOf(caller.personId)
      .filter((device) => this.#isOwn(device, caller))
      .sort((a, b) => (a.id < b.id ? -1 : 1))
      .map((device) => ({
        id: device.id,
        name: device.name,
        url: `${serverOf(directory, origin)}/${topicOf(device.thumbprint)}`,
        status: device.status === 'approved' ? 'approved' : 'pending',
        approvalCode: approvalCode(device.thumbprint),
        isConnected: presence.ofDevice(device) !== 'offline',
        lastSeenAt: presence.deviceSeenAt(device),
        ...(remoteCore === null && {
          sites: pagerSites(this.#o, device),
          offlineAlertMinutes: this.#offlineAlertMinutes(device.id),
        }),
      }))
  }

  async test({ id }: { id: string }, caller: Caller): Promise<void> {
    const { presence, proposer, pagers, remoteCore } = this.#o
    const device = this.#own(id, caller)
    if (device.status === 'pending')
      throw new HoldfastError(
        'conflict',
        msg`The pager ${device.name} awaits approval. Give an administrator its approval code ${approvalCode(device.thumbprint)}.`,
      )
    if (presence.ofDevice(device) === 'offline')
      throw new HoldfastError(
        'conflict',
        msg`The pager ${device.name} is not connected. Check the subscription in the ntfy app and the phone’s network.`,
      )
    // An edge node answers this call only during an outage.
    if (remoteCore !== null) pagers.ring(id)
    else await proposer.propose('pager.test', callerActor(caller), { id })
  }

  async remove({ id }: { id: string }, caller: Caller): Promise<void> {
    this.#own(id, caller)
    await this.#o.proposer.propose('device.revoke', callerActor(caller), {
      id,
      reason: 'removed by its owner',
    })
  }

  async enableOfflineAlert({ id }: { id: string }, caller: Caller): Promise<{ minutes: number }> {
    this.#own(id, caller)
    const current = this.#offlineAlertMinutes(id)
    const minutes = current ?? pagerOfflineAlertMinutes
    if (current === null)
      await this.#o.proposer.propose('device.setOfflineAlert', callerActor(caller), {
        id,
        minutes,
        previous: null,
      })
    return { minutes }
  }

  #offlineAlertMinutes(id: string): number | null {
    const sql = 'SELECT minutes FROM offline_alert WHERE deviceId = ?'
    return this.#o.db.prepare<[string], number>(sql).pluck().get(id) ?? null
  }

  /** A revoked pager has no session. */
  #isOwn({ id, personId }: DeviceRecord, caller: Caller): boolean {
    return personId === caller.personId && this.#o.directory.sessions.has(pagerSessionId(id))
  }

  #own(id: string, caller: Caller): DeviceRecord {
    const device = this.#o.directory.devices.get(id)
    if (device !== undefined && this.#isOwn(device, caller)) return device
    throw new HoldfastError('not-found', msg`You have no such pager.`)
  }
}

/** An edge node forwards the Host header unchanged, so a call at a site yields that site's address. */
function serverOf(directory: Directory, { host = '' }: Origin): string {
  const server = URL.parse(`https://${host}`)
  if (server === null) throw new HoldfastError('bad-request', msg`The request has no valid Host header.`)
  server.hostname = sharedAddressInsteadOf(directory, host) ?? server.hostname
  return server.origin
}

export const pagersPart = (options: PagersOptions): Part => ({
  name: 'pagers',
  service: 'devices',
  // Every process closes its own connections of a revoked pager.
  isEverywhere: true,
  committed: options.pagers.committed,
  api: { pagers: new PagersService(options) },
})
