/** A node's side of an update of the whole cluster: fetches the bundle from another node, has it installed, says how it went. */
import { setTimeout as sleep } from 'node:timers/promises'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { maxBundleBytes } from '@holdfast/api/contract/updates'
import { callChunkBytes } from '@holdfast/api/contract/upload-receiver'
import * as z from 'zod'
import { memberCall, noInput, noResult } from '../../../data/calls/definition.ts'
import type { NodeCalls } from '../../../data/calls/node-calls.ts'
import { BundleError } from '../../../machine/bundle/bundle-errors.ts'
import type { AppliancePaths } from '../../../machine/paths.ts'
import { installs, readRelease } from '../../../machine/release.ts'
import { ToolError } from '../../../machine/tools.ts'
import { type BundleStore, whyNotTaken } from './bundle-store.ts'
import { UpdateRun } from './update-run.ts'

/** Failures in a row, while a part of the bundle is asked for, and the wait between them. */
const fetchTries = 30
const fetchAgainMs = 1_000
export const partMs = 15_000

const id = z.string().min(1).max(64)
const bundleId = z.string().regex(/^[0-9a-f]{64}$/)
const bytes = z.int().min(1).max(maxBundleBytes)

const askSchema = z.object({
  id,
  bundle: bundleId,
  by: z.string().min(1).max(200),
  again: z.boolean(),
  allowPause: z.boolean(),
})
const fetchSchema = z.object({ id, bundle: bundleId, bytes, from: id })
const partSchema = z.object({ bundle: bundleId, offset: z.int().min(0).max(maxBundleBytes) })
export const partAnswer = z.object({ data: z.base64().max(Math.ceil(callChunkBytes / 3) * 4) })

/** What a node answers to `update.machine`. */
const machineStateSchema = z.object({
  version: z.string().max(64),
  /** Whether it can install a bundle by itself. */
  installs: z.boolean(),
})
export type MachineState = z.infer<typeof machineStateSchema>

/** What a node answers to `update.state`. */
const memberStateSchema = machineStateSchema.extend({
  bundle: z.object({
    state: z.enum(['none', 'fetching', 'ready', 'failed']),
    reason: z.string().max(2000).nullable(),
  }),
  /** State of this update on this node; `none`: it was not requested. */
  run: z.object({
    state: z.enum(['none', 'waiting', 'updated', 'failed']),
    reason: z.string().max(2000).nullable(),
  }),
})
export type MemberState = z.infer<typeof memberStateSchema>

export const machineCall = memberCall('update.machine', noInput, machineStateSchema)
export const stateCall = memberCall('update.state', z.object({ id, bundle: bundleId }), memberStateSchema)
export const fetchCall = memberCall('update.fetch', fetchSchema, noResult)
export const askCall = memberCall('update.ask', askSchema, noResult)
const partCall = memberCall('update.part', partSchema, partAnswer, { timeoutMs: partMs })

export interface RolloutMemberOptions {
  paths: AppliancePaths
  store: BundleStore
  nodeCalls: Pick<NodeCalls, 'handle' | 'call'>
  /** Whether clients are let in. */
  isOpen: () => boolean
  fetchAgainMs?: number
}

export class RolloutMember {
  readonly #o: RolloutMemberOptions
  readonly #updateRun: UpdateRun
  #fetching: string | null = null
  /** Of the fetch for this update of the cluster; the next update may fetch the same bundle. */
  #fetchFailure: { id: string; reason: string } | null = null
  #asking = false
  #stopped = false

  constructor(options: RolloutMemberOptions) {
    this.#o = options
    this.#updateRun = new UpdateRun(options.paths, options.isOpen)
    const { nodeCalls } = options
    nodeCalls.handle(machineCall, () => this.#machine())
    nodeCalls.handle(stateCall, (input) => this.state(input))
    nodeCalls.handle(fetchCall, (input) => this.#fetch(input))
    nodeCalls.handle(partCall, (input) => this.#part(input))
    nodeCalls.handle(askCall, (input) => this.#ask(input))
  }

  stop(): void {
    this.#stopped = true
  }

  /** What was fetched for an update of the cluster goes when that is over: it would fill a small disk. */
  tidy(isUnderWay: boolean): void {
    const { store } = this.#o
    if (!isUnderWay && this.#fetching === null && store.fetched !== null) store.drop()
  }

  state(asked: { id: string; bundle: string }): MemberState {
    const { store } = this.#o
    const failure = this.#fetchFailure?.id === asked.id ? this.#fetchFailure.reason : null
    const bundle =
      store.held?.id === asked.bundle
        ? 'ready'
        : this.#fetching === asked.bundle
          ? 'fetching'
          : failure === null
            ? 'none'
            : 'failed'
    return {
      ...this.#machine(),
      bundle: { state: bundle, reason: bundle === 'failed' ? failure : null },
      run: this.#run(asked.id),
    }
  }

  #machine(): MachineState {
    const { paths } = this.#o
    return { version: readRelease(paths).version, installs: installs(paths) !== null }
  }

  #run(runId: string): MemberState['run'] {
    const { state, reason } = this.#updateRun.state(runId)
    return { state: state === 'rolled-back' ? 'failed' : state, reason }
  }

  /** Begins to fetch, in the background; what is here already is not fetched again. */
  #fetch(wanted: z.infer<typeof fetchSchema>): null {
    if (this.#stopped || this.#fetching !== null || this.#o.store.held?.id === wanted.bundle) return null
    this.#fetching = wanted.bundle
    this.#fetchFailure = null
    this.#download(wanted)
      .catch((error: Error) => {
        this.#fetchFailure = { id: wanted.id, reason: error.message }
      })
      .finally(() => {
        this.#fetching = null
      })
    return null
  }

  async #download({ bundle, bytes: whole, from }: z.infer<typeof fetchSchema>): Promise<void> {
    const { store } = this.#o
    // After a start a person's upload may be the very bundle.
    if (store.fetched === null && store.bytes === whole && (await this.#isHere(bundle))) return
    // What a fetch that was cut off left is a beginning; anything else here is not.
    const there = () => (store.fetched === bundle && store.bytes <= whole ? store.bytes : 0)
    for (let at = there(), failures = 0; at < whole;) {
      if (this.#stopped) return
      try {
        const answer = await this.#o.nodeCalls.call(partCall, from, { bundle, offset: at })
        const data = Buffer.from(answer.data, 'base64')
        if (data.length === 0)
          throw new HoldfastError('conflict', 'The bundle is shorter there than announced.')
        at = await store.append(at, data, bundle)
        failures = 0
      } catch (error) {
        failures += 1
        const final = error instanceof HoldfastError && ['disk-full', 'too-large'].includes(error.code)
        if (final || failures === fetchTries) throw error
        await sleep(this.#o.fetchAgainMs ?? fetchAgainMs)
        at = there()
      }
    }
    const checked = await store.check()
    const whyNot = whyNotTaken(checked.findings)
    if (whyNot !== null) throw new HoldfastError('conflict', whyNot)
    if (checked.bundle.id === bundle) return
    store.drop()
    throw new HoldfastError('conflict', 'A different bundle was received; start again.')
  }

  /** @throws HoldfastError when it is, and this machine does not take it */
  async #isHere(bundle: string): Promise<boolean> {
    const checked = await this.#o.store.check().catch((error: unknown) => {
      if (error instanceof BundleError || error instanceof ToolError) return null
      throw error
    })
    if (checked?.bundle.id !== bundle) return false
    const whyNot = whyNotTaken(checked.findings)
    if (whyNot !== null) throw new HoldfastError('conflict', whyNot)
    return true
  }

  async #part({ bundle, offset }: z.infer<typeof partSchema>): Promise<z.infer<typeof partAnswer>> {
    return { data: (await this.#o.store.part(bundle, offset)).toString('base64') }
  }

  /** Has root install what is here. Asked twice it is done once. */
  async #ask({ id, bundle, ...request }: z.infer<typeof askSchema>): Promise<null> {
    const { store } = this.#o
    if (this.#asking || this.#run(id).state !== 'none') return null
    if (store.held?.id !== bundle)
      throw new HoldfastError('conflict', 'This node does not have the bundle yet.')
    this.#asking = true
    try {
      await this.#updateRun.request(id, request)
      return null
    } finally {
      this.#asking = false
    }
  }
}
