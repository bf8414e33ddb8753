/** The cluster and its people, and the measurement of 1 event. See "Failover" in bench/README.md. */
import { setTimeout as sleep } from 'node:timers/promises'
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

/** After the event. The first is timed, and all are counted. A pager would group more than 5. */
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
  channel: string
}

interface OpenClient extends Recipient {
  /** The time at which the client first had each marker. */
  arrivals: Map<string, number>
  /** Since the event began. */
  isDisconnected: boolean
}

export class Rounds implements AsyncDisposable {
  readonly #cleanup = new AsyncDisposableStack()
  readonly #recipients: Recipient[] = []
  readonly #timeoutMs: number
  #cluster!: FailoverCluster
  #browser!: Browser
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
    const clients = await this.#openClients(cleanup, node, notes)
    await sleep(calmMs)
    const wasLeader = (await cluster.leader()) === node
    const sent: { channel: string; seq: number }[] = []
    const send = async ({ channel }: Recipient, marker: string, signal?: AbortSignal) => {
      const { seq } = await sender.send(channel, `${marker} Ammonia leak`, { ack, ...(signal && { signal }) })
      sent.push({ channel, seq })
    }

    // This proves that every client receives, and restarts its idle timer, which is the worst case.
    const before = this.#newMarker()
    await Promise.all(clients.map((client) => send(client, before)))
    await eventually('the alarm before the event', async () =>
      clients.every(({ arrivals }) => arrivals.has(before)),
    )

    for (const client of clients) client.isDisconnected = false
    const fault = cleanup.use(await cluster.apply(event, node))
    const startedAt = performance.now()
    const signal = AbortSignal.timeout(this.#timeoutMs)
    const timed = (work: Promise<unknown>, since = startedAt) =>
      work.then(
        () => performance.now() - since,
        (error) => (signal.aborted ? null : Promise.reject(error)),
      )
    const measureClient = async (client: OpenClient) => {
      // A stopping node delivers for a moment longer, and an alarm sent then would conceal the pause.
      while (event === 'restart' && node.isRunning && !client.isDisconnected && !signal.aborted)
        await sleep(10)
      const since = event === 'restart' ? performance.now() : startedAt
      const markers = alarmsAtMs.map(() => this.#newMarker())
      const [storedMs = null] = await Promise.all(
        markers.map((marker, index) =>
          timed(
            sleep(alarmsAtMs[index]).then(() => send(client, marker, signal)),
            since,
          ),
        ),
      )
      const missing = () => markers.filter((marker) => !client.arrivals.has(marker)).length
      while (!signal.aborted && missing() > 0) await sleep(100)
      const at = client.arrivals.get(markers[0] ?? '')
      return { name: client.name, storedMs, firstMs: at === undefined ? null : at - since, missed: missing() }
    }
    const moved = untilMoved(cluster.server, node.lab.address(node.host), signal)
    const [movedMs, writableMs, results] = await Promise.all([
      timed(moved),
      timed(moved.then(() => this.#untilWritable(signal))),
      Promise.all(clients.map(measureClient)),
    ])
    const trace = notes
      .filter(({ at }) => at > startedAt - calmMs)
      .map(({ at, text }) => `${Math.round(at - startedAt)} ms ${text}`)

    await fault.heal()
    await cluster.recovered()
    for (const message of sent) await sender.perform({ t: 'cancelAlarm', ...message })
    return {
      event,
      wasLeader,
      movedMs,
      writableMs,
      storedMs: results[0]?.storedMs ?? null,
      clients: Object.fromEntries(results.map(({ name, firstMs, missed }) => [name, { firstMs, missed }])),
      trace,
    }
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
      const channel = await api.channels.create.mutate({
        name: `for-${name}`,
        kind: 'group',
        members: [name],
      })
      this.#recipients.push({ name, person, credential, channel: channel.id })
    }
    await api.channels.create.mutate({ name: 'probe', kind: 'group', members: [] })
    this.#probeToken = (
      await api.tokens.create.mutate({ name: 'probe', channels: ['probe'], can: ['post'] })
    ).token
  }

  async #openClients(cleanup: AsyncDisposableStack, node: LabNode, notes: Note[]): Promise<OpenClient[]> {
    const common = { cleanup, browser: this.#browser, shared: this.#cluster.server, nodeUrl: node.url }
    const clients = this.#recipients.map(
      (each): OpenClient => ({ ...each, arrivals: new Map(), isDisconnected: false }),
    )
    for (const client of clients)
      await openClient[client.name]({
        ...common,
        ...client,
        onText(text) {
          for (const marker of markersIn(text))
            if (!client.arrivals.has(marker)) client.arrivals.set(marker, performance.now())
        },
        onDisconnect() {
          client.isDisconnected = true
        },
        note: (text) => notes.push({ at: performance.now(), text: `${client.name}: ${text}` }),
      })
    return clients
  }

  #newMarker(): string {
    return `F${String(++this.#markers).padStart(6, '0')}`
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
