/**
 * Nodes that several tests use. Prefer them in this order: `sharedFacility`, `sharedNode`, and `startNode` only for a test that needs
 * an empty facility, or leaves a node unusable.
 */
import type { FacilitySettings } from '@holdfast/api/contract/settings'
import { afterAll, afterEach, beforeAll, onTestFinished } from 'vitest'
import { endHosts } from './command-pool.ts'
import { type EdgeOptions, startEdge, type TestEdge } from './edge-harness.ts'
import { type NodeOptions, startNode, type TestNode } from './harness.ts'
import { withoutCounting } from './queue/counts.ts'
import { settled } from './settled.ts'

export interface Shared {
  readonly node: TestNode
  /**
   * The node's edge node "pier", which by default replicates everything. It starts on first use, and its link is repaired after
   * each test. Call it after creating people and channels: it waits until the site has them.
   */
  edge(): Promise<TestEdge>
}

class Facility implements AsyncDisposable {
  readonly node: TestNode
  readonly #edgeOptions: () => EdgeOptions
  #edge: Promise<TestEdge> | undefined

  constructor(node: TestNode, edgeOptions: () => EdgeOptions = () => ({})) {
    this.node = node
    this.#edgeOptions = edgeOptions
  }

  async edge(): Promise<TestEdge> {
    this.#edge ??= startEdge(this.node, this.#edgeOptions())
    const edge = await this.#edge
    await settled(this.node, edge.node)
    return edge
  }

  async repairLink(): Promise<void> {
    const line = (await this.#edge)?.line
    if (line === undefined) return
    line.bytesPerSecond = Number.POSITIVE_INFINITY
    line.repair()
  }

  async closeClients(): Promise<void> {
    for (const node of [this.node, (await this.#edge)?.node]) node?.closeClients()
  }

  async [Symbol.asyncDispose](): Promise<void> {
    await this.#edge?.then(
      (edge) => edge[Symbol.asyncDispose](),
      () => {},
    )
    await this.node[Symbol.asyncDispose]()
  }
}

/**
 * One node for all tests of a file or suite, which may change its settings and restart it.
 * @param edgeOptions is called when its edge node starts, so it can name channels that a `beforeAll` has created
 */
export function sharedNode(options: NodeOptions = {}, edgeOptions?: () => EdgeOptions): Shared {
  let facility: Facility | undefined
  beforeAll(async () => {
    facility = new Facility(await startNode(options), edgeOptions)
  })
  afterEach(() => facility?.repairLink())
  afterAll(() => facility?.[Symbol.asyncDispose]())
  return viewOf(
    () => facility,
    (started) => started.edge(),
  )
}

let ofWorker: Facility | undefined
let isKept = false

/**
 * The facility that the files of a worker pass on. A test creates its own people and channels, without fixed names, and asserts
 * only on those. It leaves the nodes running and the owner unchanged, and changes settings only with `changeSettings`.
 */
export function sharedFacility(): Shared {
  beforeAll(async () => {
    if (ofWorker === undefined) {
      ofWorker = new Facility(await withoutCounting(startNode))
      // The alerts that one test leaves behind must not ring the staff of the next.
      await ofWorker.node.owner.api.alerts.setDefault.mutate({ isOn: false })
    }
    isKept = true
  })
  afterEach(async ({ task }) => {
    // A failed test may have left anything behind.
    if (task.result?.state === 'fail') isKept = false
    await ofWorker?.repairLink()
  })
  return viewOf(
    () => ofWorker,
    (started) => withoutCounting(() => started.edge()),
  )
}

let names = 0

/** A name for a program, group or channel that no other test of this worker uses. */
export function uniqueName(prefix: string): string {
  names += 1
  return `${prefix}${names}`
}

/** Changes settings of the facility until the test ends. */
export async function changeSettings(
  { owner }: TestNode,
  changes: Partial<Omit<FacilitySettings, 'version'>>,
): Promise<void> {
  const { get, update } = owner.api.settings
  const before = await get.query()
  await update.mutate({ version: before.version, ...changes })
  onTestFinished(async () => {
    const previous = Object.entries(before).filter(([key]) => key in changes)
    await update.mutate({ version: (await get.query()).version, ...Object.fromEntries(previous) })
  })
}

/** Ends the worker's facility unless this file has used it: idle nodes use processor time too. */
export async function endFile(): Promise<void> {
  if (isKept) await ofWorker?.closeClients()
  else {
    await ofWorker?.[Symbol.asyncDispose]()
    ofWorker = undefined
  }
  isKept = false
}

// Vitest ends a worker with this signal. The facility's folders would stay, and its processor time would not be counted.
process.once('SIGTERM', () => {
  void Promise.all([ofWorker?.[Symbol.asyncDispose](), endHosts()]).finally(() => process.exit())
})

function viewOf(get: () => Facility | undefined, edgeOf: (facility: Facility) => Promise<TestEdge>): Shared {
  const started = (): Facility => {
    const facility = get()
    if (facility === undefined) throw new Error('The shared node starts only before the first test.')
    return facility
  }
  return {
    get node() {
      return started().node
    },
    edge: () => edgeOf(started()),
  }
}
