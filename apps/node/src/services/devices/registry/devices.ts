import type { Caller, Page } from '@holdfast/api/contract/calls'
import {
  addKeyPath,
  storedVoucherMs,
  storedVoucherNonce,
  voucherCookiePath,
  voucherPagePath,
} from '@holdfast/api/contract/device-voucher'
import type {
  DeviceAddKey,
  DeviceConnection,
  DeviceDetail,
  DeviceEnrol,
  DeviceOfflineAlert,
  DeviceRevoke,
  DevicesQuery,
  DeviceUpdate,
  DeviceView,
} from '@holdfast/api/contract/devices'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { isPager, pagerPlatform } from '@holdfast/api/contract/pager-link'
import { isSoleApprover } from '@holdfast/api/contract/permissions/accounts'
import type { Part } from '../../../data/part.ts'
import type { StateView } from '../../../data/state-view.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { lru } from '../../../platform/lru.ts'
import { newId, randomToken } from '../../../platform/random.ts'
import type { IssuedCertificate } from '../../../state/apply/devices.ts'
import { callerActor } from '../../../state/commands.ts'
import { type DeviceRecord, type Directory, keysOf } from '../../../state/directory.ts'
import { facilitySettings } from '../../../state/facility-settings.ts'
import { coreSupports } from '../../../state/feature-gates.ts'
import { deviceAuthority, issueDeviceCertificate, type KeyedCertificate } from '../../../trust/ca.ts'
import type { DpopVerifier, PublicJwk } from '../../../trust/dpop.ts'
import { issuerOf } from '../../../trust/files.ts'
import type { Presence } from '../presence/presence.ts'
import { DeviceQueries } from './queries.ts'

/** Time for a device to answer the challenge. */
const challengeMs = 120_000
/** Challenges open at once; the oldest give way. */
const maxChallenges = 10_000
/** The scheme, the longest DNS name and a port. */
const maxOriginLength = 267

export interface DevicesOptions {
  directory: Directory
  proposer: Proposer
  queries: DeviceQueries
  dpop: DpopVerifier
  authority: () => KeyedCertificate
  clock: Clock
  facilityOrigins: () => string[]
}

/** Enrolment: 1 challenge · 2 proof of the device's own key over it · 3 approval by policy or person · 4 certificate. */
export class DevicesService {
  private readonly o: DevicesOptions
  private readonly challenges = lru<string, { nonce: string; expiresAt: number }>(maxChallenges)

  constructor(options: DevicesOptions) {
    this.o = options
  }

  async challenge(caller: Caller): Promise<{ nonce: string; expiresAt: number }> {
    const challenge = { nonce: randomToken(24), expiresAt: this.o.clock.now() + challengeMs }
    this.challenges.set(caller.sessionId, challenge)
    return challenge
  }

  /** @throws HoldfastError `proof-invalid`, `conflict` when the key is enrolled, `too-many` */
  async enrol(value: DeviceEnrol, caller: Caller): Promise<DeviceDetail> {
    const { directory, dpop, clock, proposer } = this.o
    if (isPager(value))
      throw new HoldfastError(
        'bad-request',
        `The platform ${pagerPlatform} is reserved for pagers; use pagers.add.`,
      )
    const challenge = this.challenges.get(caller.sessionId)
    this.challenges.delete(caller.sessionId)
    if (challenge === undefined || challenge.expiresAt < clock.now())
      throw new HoldfastError('proof-invalid', 'The challenge is missing or has expired. Request a new one.')
    const { thumbprint, publicJwk } = await dpop.verify(value.proof, {
      method: 'POST',
      path: '/trpc/devices.enrol',
      nonce: challenge.nonce,
    })
    const id = newId('d')
    const auto = facilitySettings(directory).deviceApproval === 'auto'
    const certificate = auto ? await this.issue(id, caller.name, value.name, publicJwk) : null
    await proposer.propose('device.enrol', callerActor(caller), {
      id,
      personId: caller.personId,
      name: value.name,
      platform: value.platform,
      thumbprint,
      publicKey: JSON.stringify(publicJwk),
      certificate,
      session: caller.sessionId,
    })
    return this.detail(id)
  }

  /** A page tries this whenever it lacks an approved key, so a missing or useless voucher is not an error. */
  async addKey(value: DeviceAddKey, caller: Caller): Promise<boolean> {
    const { directory, dpop, proposer } = this.o
    const device = await this.vouchingDevice(value)
    if (device?.personId !== caller.personId || device.status !== 'approved') return false
    const { thumbprint } = await dpop.verify(value.proof, { method: 'POST', path: addKeyPath })
    if (directory.devicesByThumbprint.has(thumbprint) || !coreSupports(directory, 'extraDeviceKeys'))
      return false
    await proposer.propose('device.addKey', callerActor(caller), {
      id: device.id,
      thumbprint,
      origin: value.origin.slice(0, maxOriginLength),
      session: caller.sessionId,
    })
    return true
  }

  private async vouchingDevice({ voucher, storedVoucher }: DeviceAddKey): Promise<DeviceRecord | undefined> {
    const stored = { path: voucherCookiePath, nonce: storedVoucherNonce, maxAgeMs: storedVoucherMs }
    const expected = { method: 'POST', ...(voucher === undefined ? stored : { path: voucherPagePath }) }
    const signer = await this.o.dpop.verify(voucher ?? storedVoucher ?? '', expected).catch(() => null)
    return signer === null ? undefined : this.o.directory.devicesByThumbprint.get(signer.thumbprint)
  }

  async origins(): Promise<string[]> {
    return this.o.facilityOrigins()
  }

  async mine(caller: Caller): Promise<DeviceDetail[]> {
    return this.o.queries.ofPerson(caller.personId).map((view) => {
      const device = this.o.directory.devices.get(view.id)
      return device ? { ...view, keys: keysOf(device) } : view
    })
  }

  async list(query: DevicesQuery, _caller: Caller): Promise<Page<DeviceView>> {
    const { rows, total } = this.o.queries.list(query)
    return { rows: rows.map((row) => this.withApprover(row)), total }
  }

  async get({ id }: { id: string }, _caller: Caller): Promise<DeviceDetail> {
    return this.detail(id)
  }

  async approve({ id }: { id: string }, caller: Caller): Promise<DeviceView> {
    const device = this.o.queries.get(id)
    if (device === null) throw new HoldfastError('not-found', 'There is no such device.')
    const certificate = isPager(device)
      ? null
      : await this.issue(id, device.personName, device.name, JSON.parse(device.publicKey) as PublicJwk)
    await this.o.proposer.propose('device.approve', callerActor(caller), { id, certificate })
    return this.detail(id)
  }

  async revoke({ id, reason, endSessions }: DeviceRevoke, caller: Caller): Promise<DeviceView> {
    const { proposer } = this.o
    await proposer.propose('device.revoke', callerActor(caller), { id, reason: reason ?? '' })
    const device = await this.detail(id)
    if (endSessions)
      await proposer.propose('person.endSessions', callerActor(caller), { id: device.personId })
    return device
  }

  async update({ id, name, site, tags }: DeviceUpdate, caller: Caller): Promise<DeviceView> {
    await this.o.proposer.propose('device.update', callerActor(caller), {
      id,
      ...(name !== undefined && { name }),
      ...(site !== undefined && { site }),
      ...(tags && { tags }),
    })
    return this.detail(id)
  }

  async connections({ id }: { id: string }, _caller: Caller): Promise<DeviceConnection[]> {
    if (!this.o.directory.devices.has(id)) throw new HoldfastError('not-found', 'There is no such device.')
    return this.o.queries.connections(id)
  }

  async setOfflineAlert({ id, minutes, previous }: DeviceOfflineAlert, caller: Caller): Promise<DeviceView> {
    await this.o.proposer.propose('device.setOfflineAlert', callerActor(caller), {
      id,
      minutes,
      ...(previous !== undefined && { previous }),
    })
    return this.detail(id)
  }

  private async detail(id: string): Promise<DeviceDetail> {
    const device = this.o.queries.get(id)
    if (device === null) throw new HoldfastError('not-found', 'There is no such device.')
    const { publicKey: _, ...detail } = device
    return this.withApprover(detail)
  }

  private withApprover<View extends DeviceView>(device: View): View {
    const holder = { id: device.personId, role: device.personRole }
    const isSole = device.status === 'pending' && isSoleApprover(holder, this.o.directory.staff())
    return isSole ? { ...device, isSoleApprover: true } : device
  }

  private async issue(
    deviceId: string,
    personName: string,
    deviceName: string,
    publicKey: PublicJwk,
  ): Promise<IssuedCertificate> {
    const authority = await deviceAuthority(this.o.authority())
    const { certificate, serial, expiresAt } = await issueDeviceCertificate(authority, {
      deviceId,
      personName,
      deviceName,
      publicKey,
      nowMs: this.o.clock.now(),
    })
    return { pem: certificate, serial, expiresAt }
  }
}

export function devicesPart(
  o: Omit<DevicesOptions, 'queries' | 'authority'> &
    Pick<StateView, 'db' | 'folder'> & { presence: Presence },
): Part {
  const queries = new DeviceQueries(o.db, o.presence)
  const devices = new DevicesService({
    ...o,
    queries,

    authority: () => issuerOf(o.folder.trust.authority),
  })
  return { name: 'devices', service: 'devices', api: { devices } }
}
