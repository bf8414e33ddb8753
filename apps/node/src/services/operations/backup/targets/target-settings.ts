/** Stores and tests the backup target, and connects to it. */

import type {
  BackupTarget,
  BackupTargetInput,
  BackupTargetSetInput,
  BackupTargetTest,
} from '@holdfast/api/contract/backup-target'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import type { Owned } from '@holdfast/api/contract/ownership'
import { type Text, textOf, withTexts } from '@holdfast/api/contract/text-fields'
import type { Config } from '../../../../config/config.ts'
import type { NodeCalls } from '../../../../data/calls/node-calls.ts'
import type { DataFolder } from '../../../../data/data-folder.ts'
import type { Proposer } from '../../../../log/proposer.ts'
import type { Logger } from '../../../../platform/logger.ts'
import { randomToken } from '../../../../platform/random.ts'
import { staleTargetText } from '../../../../state/apply/backup-target.ts'
import type { Actor } from '../../../../state/commands.ts'
import type { Directory, EdgeRecord } from '../../../../state/directory.ts'
import { connection, ownedView } from '../../../../state/ownership.ts'
import { refuseInRestoreDrill } from '../../../../state/restore-drill.ts'
import type { Setting } from '../../../../state/settings/table.ts'
import { keptAuthorities } from '../../../../trust/files.ts'
import { FactorKey } from '../../../identity/factors/factor-key.ts'
import { defineNodeFolders } from './node-folder.ts'
import { problemOf, type RemoteFolder, TargetError, testFolder } from './remote-folder.ts'
import { SftpFolder } from './sftp-folder.ts'
import { SmbFolder } from './smb-folder.ts'

const maxRunningTests = 2
/** A browser waits for the result. */
const testTimeoutMs = 25_000

export interface TargetSettingsOptions {
  folder: Pick<DataFolder, 'path' | 'identity'>
  config: Pick<Config, 'backupDir'>
  directory: Directory
  proposer: Proposer
  nodeCalls: NodeCalls
  logger: Logger
}

interface Login {
  target: BackupTarget
  password: string | null
}

/** A gateway's disk is discarded with its container. */
const canStoreCopies = (edge: EdgeRecord): boolean =>
  edge.joinedAt !== null && !edge.isRelay && !edge.isGateway

export class TargetSettings {
  readonly #o: TargetSettingsOptions
  /** Every core node can open this key, and it survives a restore and a change of the CA. */
  readonly #key: FactorKey
  readonly #openNode: ReturnType<typeof defineNodeFolders>
  #runningTests = 0

  constructor(options: TargetSettingsOptions) {
    const { folder, directory, proposer } = options
    this.#o = options
    const authorities = () => keptAuthorities(folder.path)
    this.#key = new FactorKey({ directory, proposer, authorities, random: randomToken })
    this.#openNode = defineNodeFolders(options)
  }

  stored(): Setting<'backup-target'> & { version: number } {
    const { settings } = this.#o.directory
    return { ...settings.get('backup-target'), version: settings.version('backup-target') }
  }

  ownership(): Owned {
    return ownedView(this.#o.directory, connection('backup-target'))
  }

  /** The names of the nodes that this node can copy to. */
  otherNodes(): string[] {
    const { directory, folder } = this.#o
    const edges = [...directory.edges.values()].filter(canStoreCopies)
    return [...directory.nodes.values(), ...edges]
      .filter(({ id }) => id !== folder.identity.nodeId)
      .map(({ name }) => name)
      .toSorted()
  }

  /** A copy must leave its machine, so a cluster member that is the target itself copies to another member. */
  destination(target: BackupTarget): BackupTarget {
    const { nodeId, nodeName } = this.#o.folder.identity
    if (target.kind !== 'node' || target.node !== nodeName) return target
    const other = [...this.#o.directory.nodes.values()].find(({ id }) => id !== nodeId)
    if (other === undefined)
      throw new TargetError(msg`A node cannot be its own backup target. Choose another node.`)
    return { kind: 'node', node: other.name }
  }

  /** Connects with the stored credentials. */
  open(target: BackupTarget, signal: AbortSignal): RemoteFolder {
    return this.#open({ target, password: this.#storedPassword() }, signal)
  }

  test(input: BackupTargetInput): Promise<BackupTargetTest> {
    return this.#test(this.#complete(input))
  }

  async set({ version, target: input }: BackupTargetSetInput, actor: Actor): Promise<void> {
    if (version !== this.stored().version) throw new HoldfastError('conflict', staleTargetText)
    const change = input === null ? { target: null, sealed: null } : await this.#tested(this.#complete(input))
    await this.#o.proposer.propose('backup.target', actor, { version, ...change })
  }

  async sshKey(actor: Actor): Promise<string> {
    const stored = this.#sshKey()
    if (stored !== null) return stored.publicKey
    return await this.#generateSshKey('backup.sshKey', actor)
  }

  replaceSshKey(actor: Actor): Promise<string> {
    return this.#generateSshKey('backup.replaceSshKey', actor)
  }

  get sshPublicKey(): string | null {
    return this.#sshKey()?.publicKey ?? null
  }

  async #generateSshKey(command: 'backup.sshKey' | 'backup.replaceSshKey', actor: Actor): Promise<string> {
    const { publicKey, privateKey } = (await import('./ssh.ts')).generateSshKey()
    const sealed = await this.#key.seal(privateKey, 'backup-ssh-key')
    await this.#o.proposer.propose(command, actor, { publicKey, sealed })
    return this.#sshKey()?.publicKey ?? publicKey
  }

  async #tested({ target, password }: Login): Promise<Omit<Setting<'backup-target'>, 'setAt'>> {
    const { hostKey, ...test } = await this.#test({ target, password })
    const problem = textOf(test, 'problem')
    if (problem !== null)
      throw new HoldfastError('bad-request', msg`The backup target was not saved. ${problem}`)
    return {
      target: target.kind === 'sftp' && hostKey !== null ? { ...target, hostKey } : target,
      sealed: password === null ? null : await this.#key.seal(password, 'backup-target'),
    }
  }

  async #test({ target, password }: Login): Promise<BackupTargetTest> {
    refuseInRestoreDrill(this.#o.directory)
    if (this.#runningTests >= maxRunningTests)
      throw new HoldfastError('busy', msg`Other connection tests are running. Try again in a moment.`)
    this.#runningTests += 1
    const signal = AbortSignal.timeout(testTimeoutMs)
    let folder: RemoteFolder | null = null
    let problem: Text | null = null
    let warnings: Text[] = []
    try {
      folder = this.#open({ target: this.destination(target), password }, signal)
      warnings = await testFolder(folder)
    } catch (error) {
      problem = signal.aborted
        ? msg`The target did not respond within ${testTimeoutMs / 1000} s. Check the address, the port and the firewall.`
        : problemOf(error)
      this.#o.logger.warn({ err: error }, 'the test of a backup target failed')
    } finally {
      this.#runningTests -= 1
      folder?.[Symbol.dispose]()
    }
    return {
      ...(warnings.length > 0 ? withTexts({ problem, warnings }) : withTexts({ problem })),
      hostKey: folder instanceof SftpFolder ? folder.hostKey : null,
    }
  }

  /** Adds the pinned host key and the stored password. The password goes only to the server that it was entered for. */
  #complete(input: BackupTargetInput): Login {
    if (input.kind === 'node') {
      const { id, name } = this.#o.nodeCalls.find(input.node)
      const edge = this.#o.directory.edges.get(id)
      if (edge !== undefined && !canStoreCopies(edge))
        throw new HoldfastError(
          'bad-request',
          msg`${name} cannot store backups. Choose a cluster member, or an edge node that has joined.`,
        )
      return { target: { kind: 'node', node: name }, password: null }
    }
    const { password, ...target } = input
    const { target: before } = this.stored()
    const isSameServer =
      before?.kind === target.kind && before.host === target.host && before.port === target.port
    const pinned = isSameServer && before.kind === 'sftp' ? before.hostKey : undefined
    if (target.kind === 'sftp') {
      target.hostKey ??= pinned
      if (target.auth === 'key') return { target, password: null }
    }
    const isSameLogin =
      isSameServer && before.user === target.user && (target.kind === 'smb' || target.hostKey === pinned)
    const known = password ?? (isSameLogin ? this.#storedPassword() : null)
    if (known === null)
      throw new HoldfastError('bad-request', 'password: is required for a new server, user or host key')
    return { target, password: known }
  }

  #open({ target, password }: Login, signal: AbortSignal): RemoteFolder {
    if (target.kind === 'node') return this.#openNode(target.node, signal)
    if (target.kind === 'smb') return new SmbFolder(target, password ?? '', signal)
    if (target.auth === 'password') return new SftpFolder(target, password ?? '', signal)
    const key = this.#sshKey()
    if (key === null)
      throw new TargetError(msg`The facility has no SSH key. Create one: holdfast backup target ssh-key`)
    return new SftpFolder(target, this.#key.unseal(key.sealed, 'backup-ssh-key'), signal)
  }

  #storedPassword(): string | null {
    const { sealed } = this.stored()
    return sealed === null ? null : this.#key.unseal(sealed, 'backup-target')
  }

  #sshKey(): Setting<'backup-ssh-key'> | null {
    return this.#o.directory.settings.get('backup-ssh-key')
  }
}
