/** The site's end of an update: it fetches and verifies the bundle, and passes it to the privileged updater. */
import { linkSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import type { Duplex } from 'node:stream'
import type { Part } from '../../../../data/part.ts'
import type { StreamAbout } from '../../../../edge/link/link-streams.ts'
import { BundleError } from '../../../../machine/bundle/bundle-errors.ts'
import type { AppliancePaths } from '../../../../machine/paths.ts'
import { debianArchitecture, installs, readRelease } from '../../../../machine/release.ts'
import { compatibleAppliance, freeBytesAt, mustHaveRoom } from '../../../../machine/update/preflight.ts'
import { uploadedFile } from '../../../../machine/update/update-request.ts'
import { UpdateJournal } from '../../../../machine/update/update-state.ts'
import type { Clock } from '../../../../platform/clock.ts'
import { compareVersions } from '../../../../platform/versions.ts'
import { maxReasonChars, type SiteProgress } from '../../../../state/site-update.ts'
import { BundleStore, whyNotTaken } from '../bundle-store.ts'
import { UpdateRun } from '../update-run.ts'
import type { SiteOrder, SiteReport } from './sync-call.ts'

const damaged = 'The bundle arrived damaged and was deleted. Send it again; if this repeats, upload it again.'

export interface SiteUpdaterOptions {
  paths: AppliancePaths
  /** Opens a stream to the core; null while the link is down. */
  openStream: (about: StreamAbout) => Duplex | null
  /** Whether the node accepts clients. */
  isOpen: () => boolean
  /** The facility's time. A relay has none, and its calls are never queued. */
  clock?: Pick<Clock, 'now'>
  /** For tests. */
  freeBytes?: () => number
}

type Outcome = Pick<SiteProgress, 'phase'> & { reason?: string | null }

export class SiteUpdater implements Part {
  readonly name = 'site-updater'
  readonly #o: SiteUpdaterOptions
  /** The updater deletes the file that it installs. This copy stays, so that a retry needs no second transfer. */
  readonly #store: BundleStore
  readonly #run: UpdateRun
  readonly #journal: UpdateJournal
  #work: { id: string; phase: 'receiving' | 'verifying'; stream: Duplex | null; done: Promise<void> } | null =
    null
  #failure: { id: string; reason: string } | null = null
  #previous: Promise<unknown> = Promise.resolve()

  constructor(options: SiteUpdaterOptions) {
    const { paths, isOpen } = options
    this.#o = options
    this.#store = new BundleStore({ ...paths, uploads: join(paths.uploads, 'from-core') }, () => null)
    this.#run = new UpdateRun(paths, isOpen)
    this.#journal = new UpdateJournal(paths.update)
  }

  stop(): void {
    this.#work?.stream?.destroy()
  }

  /** Orders run one after another, because a link that was held up delivers several at once. */
  sync(order: SiteOrder | null): Promise<SiteReport> {
    const report = this.#previous.then(() => this.#sync(order))
    this.#previous = report.catch(() => {})
    return report
  }

  async #sync(order: SiteOrder | null): Promise<SiteReport> {
    const { paths } = this.#o
    const { version, kind } = readRelease(paths)
    const part = installs(paths)
    const target = part === 'image' ? compatibleAppliance : debianArchitecture
    const machine = { version, kind, installs: part, target }
    if (order?.id !== this.#work?.id || order?.action === 'delete') await this.#abort()
    const isWanted = order !== null && order.action !== 'delete' && order.bundle === this.#store.fetched
    if (!isWanted && this.#work === null) this.#store.drop()
    if (order === null) return { machine, progress: null }
    const { phase, reason } = this.#outcome(order, version) ?? (await this.#advance(order))
    const progress = {
      id: order.id,
      phase,
      reason: reason?.slice(0, maxReasonChars) ?? null,
      receivedBytes: this.#store.bytes,
      wasRolledBack: this.#journal
        .history()
        .some((each) => each.id === order.bundle && each.phase === 'rolled-back'),
    }
    return { machine, progress }
  }

  /** Null: the update has neither reached the updater nor failed. */
  #outcome(order: SiteOrder, version: string): Outcome | null {
    const { state, reason } = this.#run.state(order.id)
    const isNew = compareVersions(version, order.version) >= 0
    // Someone may also have installed the version at the machine.
    if (isNew && state !== 'waiting') {
      const phase = this.#journal.current()?.phase
      return { phase: phase === 'installed' || phase === 'trial' ? 'installing' : 'updated' }
    }
    if (this.#failure?.id === order.id) return { phase: 'failed', reason: this.#failure.reason }
    if (state === 'none') return null
    // An ignored request is reported only once, and that report may be lost.
    if (state === 'failed') this.#failure = { id: order.id, reason: reason ?? state }
    return { phase: state === 'waiting' ? 'installing' : state, reason }
  }

  async #advance(order: SiteOrder): Promise<Outcome> {
    if (this.#work !== null) return { phase: this.#work.phase }
    if (this.#store.held?.id === order.bundle) {
      const hasExpired = (this.#o.clock?.now() ?? 0) >= (order.expiresAt ?? Infinity)
      return order.action === 'install' && !hasExpired ? await this.#install(order) : { phase: 'ready' }
    }
    const isComplete = this.#store.bytes >= order.bytes
    if (!isComplete && order.action !== 'fetch') return { phase: 'absent' }
    const bundle = { id: order.bundle, offset: this.#store.bytes }
    const stream = isComplete ? null : this.#o.openStream({ from: '', isFile: true, bundle })
    if (!isComplete && stream === null) return { phase: 'absent' }
    const phase = isComplete ? 'verifying' : 'receiving'
    const done = this.#fetch(order, stream)
      .catch((error: Error) => {
        this.#failure = { id: order.id, reason: reasonOf(error) }
      })
      .finally(() => {
        this.#work = null
      })
    this.#work = { id: order.id, phase, stream, done }
    return { phase }
  }

  /** Returns early if the stream breaks. The core then repeats its order. */
  async #fetch(order: SiteOrder, stream: Duplex | null): Promise<void> {
    if (stream !== null) await this.#receive(order, stream)
    if (this.#store.bytes < order.bytes) return
    if (this.#work !== null) this.#work.phase = 'verifying'
    const { bundle, findings } = await this.#store.check()
    if (bundle.id !== order.bundle || bundle.version !== order.version) {
      this.#store.drop()
      throw new Error(damaged)
    }
    const whyNot = whyNotTaken(findings)
    if (whyNot !== null) throw new Error(whyNot)
  }

  async #receive({ bundle, bytes }: SiteOrder, stream: Duplex): Promise<void> {
    const { paths, freeBytes = () => freeBytesAt(paths.node) } = this.#o
    const chunks: AsyncIterator<Buffer> = stream[Symbol.asyncIterator]()
    try {
      for (let offset = this.#store.bytes; offset < bytes;) {
        // The rest of the bundle and the updater's copy must fit, and must leave space for messages.
        mustHaveRoom(2 * bytes - offset, freeBytes())
        const next = await chunks.next().catch(() => null)
        if (next === null || next.done === true) return
        offset = await this.#store.append(offset, next.value.subarray(0, bytes - offset), bundle)
      }
    } finally {
      stream.destroy()
    }
  }

  async #install({ id, by, again }: SiteOrder): Promise<Outcome> {
    const upload = join(this.#o.paths.uploads, uploadedFile)
    try {
      rmSync(upload, { force: true })
      linkSync(this.#store.file, upload)
      await this.#run.request(id, { by, again, allowPause: false })
      return { phase: 'installing' }
    } catch (error) {
      this.#failure = { id, reason: (error as Error).message }
      return { phase: 'failed', reason: this.#failure.reason }
    }
  }

  async #abort(): Promise<void> {
    this.#work?.stream?.destroy()
    await this.#work?.done
  }
}

function reasonOf(error: Error): string {
  if (!(error instanceof BundleError)) return error.message
  if (error.fault === 'foreign-signature')
    return 'The site cannot verify the signature: the bundle arrived damaged, or the site does not trust its key.'
  return ['altered', 'truncated', 'not-a-bundle'].includes(error.fault) ? damaged : error.message
}
