/** The cluster and its people, and the measurement of 1 event. See "Failover" in bench/README.md. */
import { setTimeout as sleep } from 'node:timers/promises'
import type { Client } from '@holdfast/api/client/client'
import type { Browser } from '@playwright/test'
import { launchBrowser } from '../../apps/node/test/drill/screen.ts'
import { markersIn } from '../../apps/node/test/drill/script.ts'
import { eventually, type Person, testPassword } from '../../apps/node/test/harness.ts'
import { FailoverCluster, type FailoverEvent } from '../../apps/node/test/lab/failover-cluster.ts'
import type { LabNode } from '../../apps/node/test/lab/lab-node.ts'
import { LabServer } from '../../apps/node/test/lab/lab-server.ts'
import type { Credential } from '../../apps/node/test/pager-client.ts'
import { untilMoved } from './address-probe.ts'
import { openClient } from './clients.ts'
import type { ClientName, Round } from './goals.ts'

/** After the event. The first is timed, and all are counted. */
const alarmsAtMs = [0, 1000, 2000, 4000, 8000]
/** Long enough that no escalation falls into a round. */
const ack = { withinMs: 3_600_000, from: 'any' } as const
/** Lets the pages finish loading, so that they do not compete with the failover for the processors. */
const calmMs = 3000
const writeEveryMs = 50

interface Note {
  at: number
  text: string
}

interface Recipient {
  name: ClientName
  person: Person
  credential: Credential
}

export class Rounds implements AsyncDisposable {
  readonly #cleanup = new AsyncDisposableStack()
  readonly #recipients: Recipient[] = []
  readonly #timeoutMs: number
  #cluster!: FailoverCluster
  #browser!: Browser
  #channel!: string
  #probeToken!: string
  #markers = 0

  private constructor(timeoutMs: number) {
    this.#timeoutMs = timeoutMs
  }

  static async start(clients: readonly ClientName[], timeoutMs: number): Promise<Rounds> {
    const rounds = new Rounds(timeoutMs)
    try {
      await rounds.#populate(clients)
      return rounds
    } catch (error) {
      await rounds[Symbol.asyncDispose]()
      throw error
    }
  }

  async measure(event: FailoverEvent, atLeader: boolean): Promise<Round> {
    const cluster = this.#cluster
    if (atLeader) await cluster.electHolder()
    await using cleanup = new AsyncDisposableStack()
    const node = await cluster.holder()
    const survivor = cluster.nodes.find((each) => each !== node) as LabNode
    const sender = cleanup.use(new LabServer(survivor.url, cluster.server.ca)).sdk(cluster.owner)
    const notes: Note[] = []
    const arrivals = await this.#openClients(cleanup, node, notes)
    const haveAll = (markers: string[]) =>
      [...arrivals.values()].every((times) => markers.every((marker) => times.has(marker)))
    await sleep(calmMs)
    const wasLeader = (await cluster.leader()) === node

    // This proves that every client receives, and restarts the pager's read timeout, which is the worst case.
    const before = this.#newMarker()
    const seqs = [await this.#send(sender, before)]
    await eventually('the alarm before the event at every client', async () => haveAll([before]))

    const fault = cleanup.use(await cluster.apply(event, node))
    const startedAt = performance.now()
    const signal = AbortSignal.timeout(this.#timeoutMs)
    const timed = (work: Promise<unknown>) =>
      work.then(
        () => performance.now() - startedAt,
        (error) => (signal.aborted ? null : Promise.reject(error)),
      )
    const markers = alarmsAtMs.map(() => this.#newMarker())
    const moved = untilMoved(cluster.server, node.lab.address(node.host), signal)
    const [movedMs = null, writableMs = null, storedMs = null] = await Promise.all([
      timed(moved),
      timed(moved.then(() => this.#untilWritable(signal))),
      ...markers.map((marker, index) =>
        timed(sleep(alarmsAtMs[index]).then(async () => seqs.push(await this.#send(sender, marker, signal)))),
      ),
    ])
    while (!signal.aborted && !haveAll(markers)) await sleep(100)
    const clients: Round['clients'] = {}
    for (const [name, times] of arrivals) {
      const at = times.get(markers[0] ?? '')
      clients[name] = {
        firstMs: at === undefined ? null : at - startedAt,
        missed: markers.filter((marker) => !times.has(marker)).length,
      }
    }
    const trace = notes.map(({ at, text }) => `${Math.round(at - startedAt)} ms ${text}`)

    await fault.heal()
    await cluster.recovered()
    for (const seq of seqs) await sender.perform({ t: 'cancelAlarm', channel: this.#channel, seq })
    return { event, wasLeader, movedMs, writableMs, storedMs, clients, trace }
  }

  get logs(): Record<string, string> {
    return this.#cluster.logs
  }

  [Symbol.asyncDispose](): Promise<void> {
    return this.#cleanup.disposeAsync()
  }

  async #populate(clients: readonly ClientName[]): Promise<void> {
    this.#cluster = this.#cleanup.use(await FailoverCluster.create())
    this.#browser = this.#cleanup.use(await launchBrowser())
    const { owner, server } = this.#cluster
    const { api } = owner
    for (const name of clients) {
      await api.people.add.mutate({ name, role: 'member', password: testPassword })
      const person = await server.signIn(name)
      const credential = await person.api.pagers.add.mutate({ name: 'Phone' })
      await api.devices.approve.mutate({ id: credential.id })
      this.#recipients.push({ name, person, credential })
    }
    this.#channel = (
      await api.channels.create.mutate({ name: 'plant', kind: 'group', members: [...clients] })
    ).id
    await api.channels.create.mutate({ name: 'probe', kind: 'group', members: [] })
    this.#probeToken = (
      await api.tokens.create.mutate({ name: 'probe', channels: ['probe'], can: ['post'] })
    ).token
  }

  /** @returns for each client, the time at which it first had each marker */
  async #openClients(cleanup: AsyncDisposableStack, node: LabNode, notes: Note[]) {
    const arrivals = new Map<ClientName, Map<string, number>>()
    const common = { cleanup, browser: this.#browser, shared: this.#cluster.server, nodeUrl: node.url }
    for (const recipient of this.#recipients) {
      const times = new Map<string, number>()
      arrivals.set(recipient.name, times)
      const onText = (text: string) => {
        for (const marker of markersIn(text)) if (!times.has(marker)) times.set(marker, performance.now())
      }
      const note = (text: string) => notes.push({ at: performance.now(), text: `${recipient.name}: ${text}` })
      await openClient[recipient.name]({ ...common, ...recipient, onText, note })
    }
    return arrivals
  }

  #newMarker(): string {
    return `F${String(++this.#markers).padStart(6, '0')}`
  }

  async #send(sender: Client, marker: string, signal?: AbortSignal): Promise<number> {
    return (await sender.send(this.#channel, `${marker} Ammonia leak`, { ack, ...(signal && { signal }) }))
      .seq
  }

  /** Posts a message, because a node may still report itself ready after its leader has failed. */
  async #untilWritable(signal: AbortSignal): Promise<void> {
    const http = this.#cluster.server.http()
    const headers = { authorization: `Bearer ${this.#probeToken}` }
    for (;;) {
      const reply = await http
        .call('/hooks/probe', { method: 'POST', headers, body: 'probe' })
        .catch(() => null)
      if (reply?.status === 200) return
      await sleep(writeEveryMs, undefined, { signal })
    }
  }
}
