/** What root does with backups and sticks: for the daemon, for a stick that was plugged in, and for a person at the screen. */
import { open, readFile, stat } from 'node:fs/promises'
import { join } from 'node:path'
import { textOfError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { keyFileBytes, recoveryKeysIn } from '@holdfast/api/contract/recovery-key-text'
import { type Text, withTexts } from '@holdfast/api/contract/text-fields'
import type { LocalNode } from '../../../machine/local-node.ts'
import type { AppliancePaths } from '../../../machine/paths.ts'
import {
  answerStick,
  backupStickLabel,
  type StickBackup,
  type StickCopyAnswer,
  takeStickRequest,
} from '../../../machine/stick-request.ts'
import { findSticks, onStick, type Stick } from '../../../machine/sticks.ts'
import { type RunTool, runTool } from '../../../machine/tools.ts'
import { contentOf } from './backup-files.ts'
import { laterFirst } from './format.ts'
import { checkCopy, copyToStick, type FoundBackup, StickError, wholeBackups } from './stick-copy.ts'

/** Each part of an upload costs a TLS handshake. */
const partBytes = 8 * 1024 * 1024

export interface MachineSticksOptions {
  paths: AppliancePaths
  node: Pick<LocalNode, 'uploadBackup'>
  run?: RunTool
}

export class MachineSticks {
  readonly #paths: AppliancePaths
  readonly #node: Pick<LocalNode, 'uploadBackup'>
  readonly #run: RunTool

  constructor({ paths, node, run = runTool }: MachineSticksOptions) {
    this.#paths = paths
    this.#node = node
    this.#run = run
  }

  get #backups(): string {
    return join(this.#paths.node, 'backups')
  }

  /** Does what the daemon asks; without a request the stick for backups was plugged in. */
  async serve(): Promise<void> {
    const request = await takeStickRequest(this.#paths)
    if (request?.do === 'list')
      return await answerStick(this.#paths, 'list', { id: request.id, backups: await this.list() })
    if (request?.do === 'take') {
      const { id, device, file } = request
      const problem = await this.take({ device, file }).then(
        () => null,
        (error: Error) => error.message,
      )
      return await answerStick(this.#paths, 'take', { id, problem })
    }
    await answerStick(this.#paths, 'copy', await this.#copyToLabelled(request?.file))
  }

  async #copyToLabelled(made?: string): Promise<StickCopyAnswer> {
    const at = () => Date.now()
    try {
      const stick = (await findSticks(this.#run)).find(({ label }) => label === backupStickLabel)
      if (stick === undefined)
        throw new StickError(msg`No USB stick labelled ${backupStickLabel} was found. Plug it in.`)
      const { file, sha256, about, withoutFiles } = await this.copyNewest(stick, made)
      const { createdAt, index } = about
      return {
        at: at(),
        ...withTexts({ problem: null, withoutFiles }),
        copied: { file, sha256, createdAt, index, place: stick.label },
      }
    } catch (error) {
      return { at: at(), ...withTexts({ problem: textOfError(error), withoutFiles: null }), copied: null }
    }
  }

  sticks(): Promise<Stick[]> {
    return findSticks(this.#run)
  }

  /**
   * Copies the newest backup of this node, and reads it back.
   * @param made name of the one that the node has just made
   * @returns it, and why the copy is without its files of messages; null: they are there, or it has none
   * @throws StickError, BackupError
   */
  async copyNewest({ device }: Stick, made?: string): Promise<FoundBackup & { withoutFiles: Text | null }> {
    const own = (await wholeBackups(this.#backups)).toSorted((a, b) => laterFirst(a.about, b.about))
    const newest = own.find(({ file }) => file === made) ?? own[0]
    if (newest === undefined)
      throw new StickError('This node has no backup yet. Create one in the browser under System > Backups.')
    const from = this.#backups
    const withoutFiles = await onStick({ run: this.#run, device, access: 'rw' }, (to) =>
      copyToStick(newest, { from, to }),
    )
    await onStick({ run: this.#run, device, access: 'ro' }, (to) => checkCopy(newest, { from, to }))
    return { ...newest, withoutFiles }
  }

  /** Every backup on every stick, the newest first. */
  async list(): Promise<StickBackup[]> {
    const found: StickBackup[] = []
    for (const { device, label } of await findSticks(this.#run))
      await onStick({ run: this.#run, device, access: 'ro' }, async (folder) => {
        for (const backup of await wholeBackups(folder)) {
          const { file, about, bytes } = backup
          const { facility, node, createdAt } = about
          const files = contentOf(join(folder, file), backup)
          found.push({ device, label, file, facility, nodeName: node.name, createdAt, bytes, files })
        }
      }).catch(() => {
        // A stick that cannot be read has none.
      })
    return found.toSorted((a, b) => b.createdAt - a.createdAt)
  }

  /** The recovery key that lies on a stick in a file of its own; null: there is none, or several. */
  async key(): Promise<string | null> {
    const keys = new Set<string>()
    for (const { device } of await findSticks(this.#run))
      await onStick({ run: this.#run, device, access: 'ro' }, async (folder) => {
        const { readdir } = await import('node:fs/promises')
        for (const name of (await readdir(folder)).filter((each) => /\.(key|txt)$/i.test(each))) {
          const file = join(folder, name)
          if ((await stat(file)).size > keyFileBytes) continue
          const [key] = recoveryKeysIn(await readFile(file, 'utf8'))
          if (key !== undefined) keys.add(key)
        }
      }).catch(() => {})
    const [only] = keys
    return keys.size === 1 && only !== undefined ? only : null
  }

  /** Hands a backup on a stick to the node as a browser does. @throws LocalNodeError with what the node refuses */
  async take(
    { device, file }: Pick<StickBackup, 'device' | 'file'>,
    onSent: (share: number) => void = () => {},
  ): Promise<void> {
    const code = await this.code()
    if (!(await findSticks(this.#run)).some((stick) => stick.device === device) || /^\.|\//.test(file))
      throw new StickError('The USB stick was removed. Plug it in again.')
    await onStick({ run: this.#run, device, access: 'ro' }, async (folder) => {
      await using source = await open(join(folder, file), 'r')
      const { size } = await source.stat()
      async function* parts(): AsyncGenerator<Buffer> {
        const chunk = Buffer.alloc(partBytes)
        for (let offset = 0; offset < size;) {
          const { bytesRead } = await source.read(chunk, 0, chunk.length, offset)
          if (bytesRead === 0)
            throw new StickError('The backup could not be read completely from the USB stick.')
          yield chunk.subarray(0, bytesRead)
          offset += bytesRead
          onSent(offset / size)
        }
      }
      await this.#node.uploadBackup(code, size, parts())
    })
  }

  /** The one-time code of a node that is not set up. @throws StickError */
  async code(): Promise<string> {
    try {
      return (await readFile(join(this.#paths.node, 'setup-code'), 'utf8')).trim()
    } catch {
      throw new StickError(
        'This node is already set up. Restore the backup on a new node, or after a factory reset.',
      )
    }
  }
}
