/**
 * Plays a random history in rounds: 1. renew credentials and open streams · 2. in some rounds, cut the link · 3. change access ·
 * 4. write marked texts · 5. restore the link · 6. compare every read path with the model.
 * It then erases a person, lets messages expire, and removes the edge node.
 */

import { eventually } from '../../harness.ts'
import { accountOperations, renewCredentials, revocations } from './account-operations.ts'
import { searchDataFolders } from './data-folders.ts'
import { actOnBothSides, checkHolders, createRoles, dutyLengthMs, dutyOperations } from './duty-operations.ts'
import { escalationOperations } from './escalation-operations.ts'
import { eraseVisitor, expireChannels, expireDirectConversations, rejectQueuedMessage } from './expiry.ts'
import { Facility } from './facility.ts'
import { membershipOperations } from './membership-operations.ts'
import { cancelAlarms, messageOperations, sendAtSite, sendToAll } from './message-operations.ts'
import { addMessage, type Credential, type Model, readableMarkers } from './model.ts'
import type { Operation } from './operation.ts'
import { type Probe, probes } from './probes.ts'
import { deleteHeartbeatAlarm, programOperations } from './program-operations.ts'
import { observe, type Place, type Reader, settles } from './reader.ts'
import { Streams } from './streams.ts'
import { sweep } from './sweep.ts'

const plan = { rounds: 12, changesPerRound: 5, writesPerRound: 3, dutyChangesPerRound: 2, outageEvery: 4 }
/** A connected edge node forwards API calls to the core, so those are probed there only in rounds with an outage. */
const { history, queryFrame, sync, previews, download, pagerPoll } = probes
const edgeProbes = { history, queryFrame, sync, previews, download, pagerPoll }
const changes = { ...membershipOperations, ...accountOperations }
const endings = {
  rejectQueuedMessage,
  eraseVisitor,
  expireChannels,
  expireDirectConversations,
}
export const operationNames = [
  ...Object.keys({
    ...changes,
    ...dutyOperations,
    ...messageOperations,
    ...escalationOperations,
    ...programOperations,
    ...endings,
  }),
  'deleteHeartbeatAlarm',
  'outage',
  'wrongClock',
  'removeEdge',
]

export interface Outcome {
  violations: string[]
  history: string[]
  /** The probes and streams that showed a marker. */
  exercised: Set<string>
}

class Run {
  readonly history: string[] = []
  readonly exercised = new Set<string>()
  readonly #f: Facility
  readonly #skipped: readonly string[]
  readonly #streams: Streams
  readonly #core: Place
  readonly #edge: Place
  /** By table of operations. */
  readonly #decks = new Map<object, Generator<string, never>>()
  /** Revoked credentials that a round has already probed. */
  readonly #spent = new Set<Credential>()
  /** The edge node's model during an outage. */
  #site: Model | null = null
  #roundStart = 0

  constructor(f: Facility, skipped: readonly string[]) {
    this.#f = f
    this.#skipped = skipped
    this.#streams = new Streams(f)
    f.onWritten = () => this.#streams.update(this.#site)
    this.#core = { name: 'core', node: f.core, http: f.core.http() }
    this.#edge = { name: 'edge', node: f.edge.node, http: f.edge.node.http() }
  }

  async play(): Promise<void> {
    await createRoles(this.#f)
    for (let round = 1; round <= plan.rounds; round++) {
      this.history.push(`round ${round}`)
      await this.#round(round % plan.outageEvery === 0 && !this.#skipped.includes('outage'))
      if (this.#f.violations.length > 0) return
    }
    await this.#probe(this.#core, { sweep })
    if (!this.#skipped.includes('wrongClock')) await this.#probeWithWrongClock()
    await this.#endTexts()
    if (!this.#skipped.includes('removeEdge') && this.#f.violations.length === 0) await this.#removeEdge()
  }

  get #credentials(): Credential[] {
    return [...this.#f.model.credentials.values()].filter((each) => !this.#spent.has(each))
  }

  async #round(hasOutage: boolean): Promise<void> {
    const f = this.#f
    await cancelAlarms(f, this.#roundStart)
    this.#roundStart = f.model.clock
    await renewCredentials(f)
    await f.replicate()
    await this.#streams.open([this.#core, this.#edge], this.#credentials)
    if (hasOutage) await this.#cutLink()
    if (hasOutage) await this.#draw(revocations, 2)
    await this.#draw(changes, plan.changesPerRound)
    await this.#draw(dutyOperations, plan.dutyChangesPerRound)
    await this.#draw(messageOperations, plan.writesPerRound)
    await this.#draw(programOperations, 1)
    await this.#draw(escalationOperations, 1)
    this.#record(await sendToAll(f))
    if (this.#site) await this.#finishOutage(this.#site)
    await f.replicate()
    await checkHolders(f, 'core', f.model)
    const sent = f.model.messages.filter(({ at }) => at >= this.#roundStart)
    for (const name of await this.#streams.check(sent, this.#site)) this.exercised.add(name)
    this.#site = null
    await Promise.all([
      this.#probe(this.#core, probes),
      this.#probe(this.#edge, hasOutage ? probes : edgeProbes),
    ])
    await this.#streams.checkClosed(null)
    for (const each of this.#credentials) if (each.isRevoked) this.#spent.add(each)
  }

  /** Runs operations from a shuffled deck, so that every kind occurs about equally often. */
  async #draw(table: Record<string, Operation>, count: number): Promise<void> {
    const names = Object.keys(table).filter((name) => !this.#skipped.includes(name))
    const deck = this.#decks.get(table) ?? this.#f.random.deal(names)
    this.#decks.set(table, deck)
    for (let done = 0, tries = 0; done < count && tries < 2 * names.length; tries++) {
      const name = deck.next().value
      const line = await table[name]?.(this.#f)
      if (!line) continue
      this.#record(`${name}: ${line}`)
      done++
    }
  }

  #record(line: string): void {
    this.history.push(`  ${line}`)
    this.#streams.update(this.#site)
  }

  async #cutLink(): Promise<void> {
    const { siteClient, edge, model } = this.#f
    const known = new Set(siteClient.frames)
    this.#site = structuredClone(model)
    edge.line.cut()
    await siteClient.next('notice', (frame) => !known.has(frame) && frame.home?.isConnected === false)
    this.#record('outage: the link is down')
  }

  async #finishOutage(site: Model): Promise<void> {
    const f = this.#f
    const { message, storedSeq } = await sendAtSite(f)
    addMessage(site, message)
    this.#record(`${message.markers[0]} is queued at the site for ${message.channel}`)
    const applySiteChanges = await actOnBothSides(f, message.channel)
    applySiteChanges(site)
    this.#record(`the role of ${message.channel} is taken on both sides, and the site starts a silence`)
    await checkHolders(f, 'core', f.model)
    await checkHolders(f, 'edge', site)
    await this.#probe(this.#edge, probes)
    f.edge.line.repair()
    addMessage(f.model, { ...message, seq: await storedSeq() })
    applySiteChanges(f.model)
    this.#record('the link is restored')
  }

  /** The core's clock is past the end of every silence, override and take. None may end, and no access may change. */
  async #probeWithWrongClock(): Promise<void> {
    const f = this.#f
    const { page, silences, dutyCalendar } = probes
    const warning = (isExpected: boolean) =>
      eventually(`the clock warning to be ${isExpected}`, async () => {
        const { roles } = await f.core.owner.api.duty.list.query()
        return roles.some(({ warnings }) => warnings.some(({ kind }) => kind === 'clock')) === isExpected
      })
    this.history.push('  wrongClock: the clock of the core is ahead')
    f.clock.jump(2 * dutyLengthMs)
    await warning(true)
    await this.#probe(this.#core, { page, silences, dutyCalendar })
    f.clock.jump(0)
    await warning(false)
    await checkHolders(f, 'core', f.model)
  }

  /** No read path may show an ended text or name, and finally no data folder may have one. */
  async #endTexts(): Promise<void> {
    const f = this.#f
    await renewCredentials(f)
    for (const [name, end] of Object.entries(endings)) {
      if (this.#skipped.includes(name) || f.violations.length > 0) continue
      this.#record(`${name}: ${await end(f)}`)
      this.#roundStart = f.model.clock
      await f.replicate()
      await Promise.all([this.#probe(this.#core, probes), this.#probe(this.#edge, edgeProbes)])
    }
    await this.#probe(this.#core, { sweep })
    // Its alarm has no marker, so no probe may follow. The data folders are purged while it waits.
    if (!this.#skipped.includes('deleteHeartbeatAlarm')) this.#record(await deleteHeartbeatAlarm(f))
    await searchDataFolders(f)
  }

  async #removeEdge(): Promise<void> {
    const f = this.#f
    await renewCredentials(f)
    await f.replicate()
    await this.#streams.open([this.#core, this.#edge], this.#credentials)
    await f.core.owner.api.edges.remove.mutate({ id: f.edge.id })
    this.history.push('  removeEdge: the edge node is removed')
    const { siteClient } = f
    await settles(
      f,
      () =>
        siteClient.closedWith !== null || siteClient.all('notice').some(({ home: core }) => core?.refused),
    )
    this.#site = { ...f.model, credentials: new Map() }
    await this.#probe(this.#edge, probes)
    await this.#streams.checkClosed(this.#edge)
  }

  async #probe(place: Place, table: Record<string, Probe>): Promise<void> {
    const readers = this.#credentials.map((credential) => this.#reader(place, credential))
    await Promise.all(
      readers.map(async (reader) => {
        const { credential, model } = reader
        const uses = credential.kind === 'session' ? 'token' : credential.kind
        const allowed = new Set(readableMarkers(model, credential.id))
        for (const [name, probe] of Object.entries(table).filter(([, each]) => each.uses === uses)) {
          const label = `${credential.id}, ${name} at the ${place.name}${reader.isIsolated ? ' without its link' : ''}`
          const observation = {
            label,
            read: () => probe.read(reader),
            allowed,
            expected: probe.expects(reader),
          }
          if (await observe(this.#f, observation)) this.exercised.add(name)
        }
      }),
    )
  }

  #reader(place: Place, credential: Credential): Reader {
    const site = place === this.#edge ? this.#site : null
    return {
      facility: this.#f,
      credential,
      place,
      model: site ?? this.#f.model,
      isIsolated: site !== null,
      isRecent: ({ at }) => at >= this.#roundStart,
    }
  }
}

/** Stops after the first round with a violation. @param skipped names of operations to leave out */
export async function playHistory(seed: number, skipped: readonly string[]): Promise<Outcome> {
  await using cleanup = new AsyncDisposableStack()
  const facility = new Facility(seed)
  await facility.start(cleanup)
  const run = new Run(facility, skipped)
  await run.play().catch((error: Error) => facility.violations.push(`failed: ${error.stack}`))
  return { violations: [...new Set(facility.violations)], history: run.history, exercised: run.exercised }
}
