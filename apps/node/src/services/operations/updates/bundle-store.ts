/** The one bundle that this node holds: uploaded to it, or fetched from another node. */
import { existsSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { mkdir, open } from 'node:fs/promises'
import { join } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { maxBundleBytes } from '@holdfast/api/contract/updates'
import { callChunkBytes } from '@holdfast/api/contract/upload-receiver'
import type { Bundle } from '../../../machine/bundle/bundle.ts'
import type { AppliancePaths } from '../../../machine/paths.ts'
import type { PreflightFinding, VoterCount } from '../../../machine/update/preflight.ts'
import { uploadedFile } from '../../../machine/update/update-request.ts'
import { UpdateJournal } from '../../../machine/update/update-state.ts'
import { Updater } from '../../../machine/update/updater.ts'
import { appendPart, bytesOf } from '../../../platform/partial-file.ts'
import { UploadSlot } from '../../../platform/upload-slot.ts'

const ownerOnly = 0o600
/** Exists if the bundle was fetched from another node, not uploaded by a person; holds its id. */
const fetchedFile = 'fetched'

export interface HeldBundle {
  id: string
  version: string
  bytes: number
}

export class BundleStore {
  /** Receives the bundle that a person uploads. */
  readonly upload: UploadSlot
  /** Called before an upload changes the file. It throws to refuse that. */
  beforeUpload: () => void = () => {}
  readonly #paths: AppliancePaths
  readonly #voterCount: () => VoterCount | null
  #held: HeldBundle | null = null
  #writing = false
  /** Counts what changes the file. */
  #changes = 0

  constructor(paths: AppliancePaths, voterCount: () => VoterCount | null) {
    this.#paths = paths
    this.#voterCount = voterCount
    const beforeChange = () => {
      this.beforeUpload()
      this.#held = null
      this.#changes += 1
      rmSync(this.#mark, { force: true })
    }
    this.upload = new UploadSlot({ file: this.file, what: 'bundle', beforeChange })
  }

  get file(): string {
    return join(this.#paths.uploads, uploadedFile)
  }

  /** Id of the bundle that is being fetched, or was; null: a person uploads it, or nothing is here. */
  get fetched(): string | null {
    return existsSync(this.#mark) ? readFileSync(this.#mark, 'utf8') : null
  }

  get #mark(): string {
    return join(this.#paths.uploads, fetchedFile)
  }

  /** Grows with every change of the file. */
  get changes(): number {
    return this.#changes
  }

  /** Bytes that are here. */
  get bytes(): number {
    return bytesOf(this.file)
  }

  /** The bundle that passed the check, while it is here and no other one was begun. */
  get held(): HeldBundle | null {
    // Root removes it when it installs it.
    if (this.#held !== null && this.bytes !== this.#held.bytes) this.#held = null
    return this.#held
  }

  /**
   * Adds bytes that another node gives; 0 starts a new bundle.
   * @param fetched id of that bundle
   * @throws HoldfastError `busy`, `too-large`, `conflict`, `disk-full`
   */
  async append(offset: number, bytes: Buffer, fetched: string): Promise<number> {
    if (this.#writing)
      throw new HoldfastError(
        'busy',
        'Another part of the bundle is being uploaded. Send one part at a time.',
      )
    this.#writing = true
    try {
      if (offset + bytes.length > maxBundleBytes)
        throw new HoldfastError('too-large', `The bundle exceeds the limit of ${maxBundleBytes} bytes.`)
      this.#held = null
      this.#changes += 1
      await mkdir(this.#paths.uploads, { recursive: true, mode: 0o700 })
      if (offset === 0) {
        this.drop()
        writeFileSync(this.#mark, fetched, { mode: ownerOnly })
      }
      return await appendPart(this.file, { offset, bytes, what: 'bundle' })
    } finally {
      this.#writing = false
    }
  }

  /**
   * Checks what is here, and the machine.
   * @param others versions of the other nodes that get it too
   * @throws BundleError when it is not to be trusted; it is gone then. HoldfastError `conflict` when it changed meanwhile
   */
  async check(others: readonly string[] = []): Promise<{ bundle: Bundle; findings: PreflightFinding[] }> {
    const updater = new Updater({
      paths: this.#paths,
      // This node answers the request, so it is ready.
      node: { readiness: async () => ({ ready: true, cluster: this.#voterCount() }) },
      slots: noSlots,
      journal: new UpdateJournal(this.#paths.update),
      service: { start: async () => {}, stop: async () => {} },
      reboot: async () => {},
      say: () => {},
    })
    const changes = this.#changes
    try {
      const checked = await updater.check(this.file, others)
      if (this.#changes === changes) {
        const { id, version } = checked.bundle
        if (whyNotTaken(checked.findings) === null) this.#held = { id, version, bytes: this.bytes }
        return checked
      }
    } catch (error) {
      // Otherwise a new upload has replaced the file under the check.
      if (this.#changes === changes) {
        this.drop()
        throw error
      }
    }
    throw new HoldfastError('conflict', 'The bundle changed while it was being checked. Check it again.')
  }

  /** @throws HoldfastError `not-found` when this bundle is not here */
  async part(id: string, offset: number): Promise<Buffer> {
    if (this.held?.id !== id) throw new HoldfastError('not-found', 'This node does not have the bundle.')
    return await readPart(this.file, offset)
  }

  drop(): void {
    this.#held = null
    this.#changes += 1
    this.upload.clear()
    rmSync(this.#mark, { force: true })
  }
}

/** The part of a bundle that fits into 1 call. */
export async function readPart(path: string, offset: number): Promise<Buffer> {
  await using file = await open(path, 'r')
  const { buffer, bytesRead } = await file.read(Buffer.alloc(callChunkBytes), 0, callChunkBytes, offset)
  return buffer.subarray(0, bytesRead)
}

/** Why this machine cannot take a bundle; whether its cluster can spare it is looked at when its turn comes. */
export function whyNotTaken(findings: readonly PreflightFinding[]): string | null {
  return findings.find(({ check, level }) => level === 'stop' && check !== 'quorum')?.found ?? null
}

/** A check writes nothing. */
const noSlots = {
  install: async () => {},
  keepRunning: async () => {},
  activateOther: async () => {},
  giveUpOther: async () => {},
}
