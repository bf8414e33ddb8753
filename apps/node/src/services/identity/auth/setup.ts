import type { Origin } from '@holdfast/api/contract/calls'
import { checkHost, domainFor, hostOf } from '@holdfast/api/contract/domain'
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { Services } from '@holdfast/api/contract/services'
import type { SetupDone, SetupInput } from '@holdfast/api/contract/setup'
import type { DataFolder } from '../../../data/data-folder.ts'
import { readRestoredNote } from '../../../data/install-restored.ts'
import type { Proposer } from '../../../log/proposer.ts'
import type { Clock } from '../../../platform/clock.ts'
import { newId } from '../../../platform/random.ts'
import { type Actor, systemActor } from '../../../state/commands.ts'
import type { Directory, PersonRecord } from '../../../state/directory.ts'
import { defaultPolicy, facilitySettings, initialPolicy } from '../../../state/facility-settings.ts'
import { sharedAddressInsteadOf } from '../../../state/shared-address.ts'
import { hostnameIn, isSiteHost } from '../../../state/site-names.ts'
import { fingerprint } from '../../../trust/certificates.ts'
import { checkPassword } from '../../../trust/password-rules.ts'
import type { Passwords } from '../../../trust/passwords.ts'
import { newRecoveryCodes } from '../../../trust/recovery-codes.ts'
import type { SetupCode } from '../../../trust/setup-code.ts'
import type { AuthService } from './auth.ts'

export interface SetupOptions {
  folder: DataFolder
  directory: Directory
  proposer: Proposer
  passwords: Passwords
  setupCode: SetupCode
  version: string
  clock: Pick<Clock, 'now'>
  siteCertificate?: { serves(name: string): boolean }
  /** Called once the facility exists; when it has ended, the node serves the certificates of its new CA. */
  onSetUp?: () => Promise<unknown>
}

export interface NewFacility {
  facility: string
  /** Made from the facility's name when absent. */
  domain?: string | undefined
  publicNames?: readonly string[] | undefined
  nodeName: string
  owner: string
  displayName: string
  password: string
  /** Also creates the default channel `everyone`. */
  everyoneChannel?: boolean | undefined
  /**
   * The public half of a backup key that the installer already has. Absent: a key is created for the recovery kit. Null: nobody would
   * receive the kit, and backups that nobody can open would only hide that the facility is unprotected.
   */
  backupKey?: string | null | undefined
  /** Without it, the backups for `backupKey` are unsigned. */
  backupSigningKey?: string | undefined
}

export interface CreatedFacility {
  owner: PersonRecord
  recoveryCodes: string[]
  /** The node forgets it. Null: set-up created no key. */
  secretBackupKey: string | null
}

/** First set-up: from a node that knows nobody to a facility with its owner. */
export class SetupService {
  private readonly o: SetupOptions
  private reserved = false

  constructor(options: SetupOptions) {
    this.o = options
  }

  get setUp(): boolean {
    return this.o.directory.people.size > 0
  }

  /** After its first commit, a set-up still stores the backup key and replaces the served CA certificate. */
  get isComplete(): boolean {
    return this.setUp && !this.reserved
  }

  state(origin?: Origin): ReturnType<Services['setup']['state']> {
    const { folder, directory, version, clock } = this.o
    const domain = directory.settings.get('domain')
    const sharedAddress = sharedAddressInsteadOf(directory, origin?.host)
    const isSiteName =
      this.o.siteCertificate?.serves(hostnameIn(origin?.host)) || isSiteHost(directory, origin?.host)
    return {
      setUp: this.setUp,
      nodeName: folder.identity.nodeName,
      // A node that joins a cluster knows its facility before it has the state.
      facility: this.setUp ? directory.settings.get('facility') : folder.identity.facility || null,
      caFingerprint: folder.caFingerprint.colons,
      host: domain && hostOf(folder.identity.nodeName, domain),
      checkHost: domain && checkHost(domain),
      ...(sharedAddress !== null && { sharedAddress }),
      ...(isSiteName && { isSiteName }),
      version,
      now: clock.now(),
      passwordMinLength: facilitySettings(directory).passwordMinLength,
      restored: readRestoredNote(folder.path),
    }
  }

  /** Keeps every other way of setting this node up out, until it is disposed. @throws HoldfastError `already-set-up` */
  reserve(): Disposable {
    if (this.setUp) throw alreadySetUp()
    if (this.reserved)
      throw new HoldfastError(
        'already-set-up',
        'This node is already being set up. Wait until set-up has finished.',
      )
    this.reserved = true
    return {
      [Symbol.dispose]: () => {
        this.reserved = false
      },
    }
  }

  /** @throws HoldfastError `already-set-up`, `wrong-code`, `locked-out` */
  checkCode({ code }: { code: string }, origin: Origin): void {
    if (this.setUp) throw alreadySetUp()
    this.o.setupCode.check(code, origin.remote)
  }

  /** @throws HoldfastError `already-set-up`, `wrong-code`, `locked-out`, `weak-password` */
  async complete(value: SetupInput, origin: Origin, auth: AuthService): Promise<SetupDone> {
    using _ = this.reserve()
    this.o.setupCode.check(value.code, origin.remote)
    const { owner, recoveryCodes, secretBackupKey } = await this.create({
      ...value,
      displayName: value.displayName ?? value.owner,
    })
    const login = await auth.openSession(owner, null, { ...origin, isBrowser: true })
    const { facility, nodeName } = value
    return {
      login,
      recoveryCodes,
      secretBackupKey,
      caFingerprint: this.o.folder.caFingerprint.colons,
      facility,
      nodeName,
      host: hostOf(nodeName, this.o.directory.settings.get('domain') ?? ''),
    }
  }

  /** Makes the facility; the caller has shown that it may. */
  async create(value: NewFacility): Promise<CreatedFacility> {
    const { folder, proposer, passwords, directory, clock } = this.o
    checkPassword(value.password, {
      minLength: defaultPolicy.passwordMinLength,
      notEqualTo: [value.owner, value.displayName, value.facility, value.nodeName],
    })
    const codes = newRecoveryCodes()
    const key = value.backupKey === undefined ? await newBackupKey() : null
    const domain = value.domain ?? domainFor(value.facility)
    const passwordHash = await passwords.hash(value.password, 'setup')
    await folder.limitTrust([domain, ...(value.publicNames ?? [])], clock.now())
    const certificate = folder.trust.node.certificate
    const ownerId = newId('p')
    await proposer.propose('facility.create', systemActor, {
      facility: value.facility,
      node: {
        id: folder.identity.nodeId,
        name: value.nodeName,
        fingerprint: fingerprint(certificate).hex,
        certificate,
      },
      caFingerprint: folder.caFingerprint.colons,
      owner: {
        id: ownerId,
        name: value.owner,
        displayName: value.displayName,
        role: 'owner',
        kind: 'person',
        passwordHash,
        mustChange: false,
      },
      recoveryCodeHashes: codes.map((code) => code.hash),
      settings: {
        policy: initialPolicy,
        domain,
        ...(key && {
          backup: { recipient: key.recipient },
          'backup-signing': { recipient: key.recipient, signingKey: key.signingKey },
        }),
      },
    })
    folder.saveIdentity({ ...folder.identity, nodeName: value.nodeName, facility: value.facility })
    this.o.setupCode.finish()
    const actor = { id: ownerId, name: value.owner, remote: '' }
    if (value.everyoneChannel) await this.createEveryone(actor)
    if (value.backupKey) await this.setBackupKey(actor, value.backupKey, value.backupSigningKey)
    await this.o.onSetUp?.()
    const owner = directory.people.get(ownerId)
    if (owner === undefined)
      throw new HoldfastError('internal', "The owner was created but cannot be read. Check the node's log.")
    return { owner, recoveryCodes: codes.map((code) => code.code), secretBackupKey: key?.secret ?? null }
  }

  private async setBackupKey(owner: Actor, recipient: string, signingKey?: string): Promise<void> {
    const { proposer, directory } = this.o
    const version = directory.settings.version('backup')
    if (signingKey === undefined)
      await proposer.propose('backup.configure', owner, { version, change: { recipient } })
    else await proposer.propose('backup.key', owner, { version, recipient, signingKey })
  }

  private async createEveryone(owner: Actor): Promise<void> {
    const id = newId('c')
    await this.o.proposer.propose('channel.create', owner, {
      id,
      kind: 'open',
      name: 'everyone',
      topic: '',
      directKey: null,
      retentionDays: defaultPolicy.defaultRetentionDays,
      members: [],
      groups: [],
    })
    await this.o.proposer.propose('channel.setDefault', owner, { id, isDefault: true, addEveryone: false })
  }
}

/** Loaded on demand, because a node that starts has no use for the library. */
const newBackupKey = async () => (await import('../../../trust/recovery-key.ts')).newRecoveryKey()

const alreadySetUp = () => new HoldfastError('already-set-up', 'This node is already set up; sign in.')
