/** Chains that are remembered to be compared with what others report later. */
const rememberedChains = 4096
/** Others' chains at indexes that this node has not reached. */
const pendingChains = 64
/** The chain is sampled for the other members at every index that is a multiple of this. */
const sampleEvery = 16
const reportedSamples = 16

export type ChainSample = [index: number, chain: string]

/** The state chain at the newest indexes, and how others' compare with it. */
export class ChainHistory {
  private readonly chains = new Map<number, string>()
  private readonly ahead = new Map<string, ChainSample[]>()
  /** By node: the latest samples at which its chain differs from this node's, oldest first. */
  private readonly differs = new Map<string, ChainSample[]>()
  private readonly agrees = new Map<string, number>()

  extend(index: number, chain: string): void {
    this.chains.set(index, chain)
    this.chains.delete(index - rememberedChains)
    for (const [nodeId, samples] of this.ahead) {
      if ((samples[0]?.[0] ?? Number.POSITIVE_INFINITY) > index) continue
      for (const sample of samples.filter(([at]) => at <= index)) this.judge(nodeId, sample)
      this.ahead.set(
        nodeId,
        samples.filter(([at]) => at > index),
      )
    }
  }

  /** The latest samples of this node, oldest first. */
  samples(index: number): ChainSample[] {
    const samples: ChainSample[] = []
    for (
      let at = index - (index % sampleEvery);
      at > 0 && samples.length < reportedSamples;
      at -= sampleEvery
    ) {
      const chain = this.chains.get(at)
      if (chain === undefined) break
      samples.unshift([at, chain])
    }
    return samples
  }

  /** Compares the samples that another node has reported. */
  hear(nodeId: string, index: number, samples: readonly ChainSample[]): void {
    const waiting = this.ahead.get(nodeId) ?? []
    const last = waiting.at(-1)?.[0] ?? 0
    for (const sample of samples)
      if (sample[0] <= index) this.judge(nodeId, sample)
      else if (sample[0] > last && waiting.length < pendingChains) waiting.push(sample)
    this.ahead.set(nodeId, waiting)
  }

  forget(nodeId: string): void {
    this.ahead.delete(nodeId)
    this.differs.delete(nodeId)
    this.agrees.delete(nodeId)
  }

  /** Whether the node's chain equals this one's; null when both were never known at one index. */
  agreement(nodeId: string): boolean | null {
    if (this.differs.has(nodeId)) return false
    return this.agrees.has(nodeId) ? true : null
  }

  /** The latest index at which the node's chain is known to have equalled this one's; 0 when none is. */
  agreedAt(nodeId: string): number {
    return this.agrees.get(nodeId) ?? 0
  }

  /** Nodes whose chain differs, with their latest samples, oldest first. */
  disagreements(): ReadonlyMap<string, readonly ChainSample[]> {
    return this.differs
  }

  private judge(nodeId: string, [index, chain]: ChainSample): void {
    const own = this.chains.get(index)
    if (own === undefined) return
    const samples = this.differs.get(nodeId)
    if (own === chain) {
      this.agrees.set(nodeId, index)
      // It was restored since.
      if ((samples?.at(-1)?.[0] ?? Number.POSITIVE_INFINITY) <= index) this.differs.delete(nodeId)
    } else if (samples === undefined) this.differs.set(nodeId, [[index, chain]])
    else if (index > (samples.at(-1)?.[0] ?? 0)) {
      samples.push([index, chain])
      if (samples.length > pendingChains) samples.shift()
    }
  }
}
