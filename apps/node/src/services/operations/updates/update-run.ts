/** An installation that another node has requested. Its outcome comes from the updater's history, so it survives any restart. */
import { existsSync, readFileSync, rmSync, statSync } from 'node:fs'
import { join } from 'node:path'
import * as z from 'zod'
import type { AppliancePaths } from '../../../machine/paths.ts'
import { requestFile, requestUpdate, type UpdateRequest } from '../../../machine/update/update-request.ts'
import { UpdateJournal } from '../../../machine/update/update-state.ts'
import { atomicWriteFile } from '../../../platform/files.ts'

const runFile = 'rollout.json'
/** The updater removes a request at once. If the request stays, the updater is not running. */
const pickUpMs = 2 * 60_000
/** systemd stops the updater after 1 hour. */
const abandonedMs = 65 * 60_000

const runSchema = z.object({ id: z.string(), after: z.number() })

export interface RunState {
  /** `none`: this run was not requested. */
  state: 'none' | 'waiting' | 'updated' | 'rolled-back' | 'failed'
  reason: string | null
}

export class UpdateRun {
  readonly #paths: AppliancePaths
  readonly #isOpen: () => boolean
  readonly #file: string

  /** @param isOpen whether the node accepts clients */
  constructor(paths: AppliancePaths, isOpen: () => boolean) {
    this.#paths = paths
    this.#isOpen = isOpen
    this.#file = join(paths.uploads, runFile)
  }

  state(id: string): RunState {
    if (!existsSync(this.#file)) return { state: 'none', reason: null }
    const run = runSchema.parse(JSON.parse(readFileSync(this.#file, 'utf8')))
    if (run.id !== id) return { state: 'none', reason: null }
    const last = new UpdateJournal(this.#paths.update).history().findLast(({ at }) => at > run.after)
    if (last === undefined) return this.#beforeInstallation()
    const { phase, reason } = last
    if (phase === 'confirmed') return { state: this.#isOpen() ? 'updated' : 'waiting', reason: null }
    if (phase === 'installed' || phase === 'trial') return { state: 'waiting', reason: null }
    return { state: phase === 'rolled-back' ? phase : 'failed', reason: reason ?? `the update was ${phase}` }
  }

  /** Asks the updater to install the uploaded bundle. */
  async request(id: string, request: UpdateRequest): Promise<void> {
    try {
      const after = new UpdateJournal(this.#paths.update).current()?.at ?? 0
      await atomicWriteFile(this.#file, JSON.stringify({ id, after }))
      await requestUpdate(this.#paths, request)
    } catch (error) {
      // Otherwise the run would count as requested, and nobody would request it again.
      rmSync(this.#file, { force: true })
      throw error
    }
  }

  #beforeInstallation(): RunState {
    const request = join(this.#paths.uploads, requestFile)
    if (ageMs(request) > pickUpMs) {
      rmSync(request, { force: true })
      return {
        state: 'failed',
        reason:
          'the program that installs updates does not run on this machine: check its units holdfast-update*',
      }
    }
    return ageMs(this.#file) > abandonedMs
      ? { state: 'failed', reason: 'the installation was interrupted, for example by a power cut' }
      : { state: 'waiting', reason: null }
  }
}

/** 0 for a missing file: the updater may remove a request at any moment. */
function ageMs(file: string): number {
  const about = statSync(file, { throwIfNoEntry: false })
  return about === undefined ? 0 : Date.now() - about.mtimeMs
}
