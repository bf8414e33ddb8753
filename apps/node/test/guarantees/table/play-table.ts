/** Plays the cases of the alarm table in 1 facility. The cases of a condition run at the same time, each with its own people. */
import { createApi } from '@holdfast/api/client/api'
import { copyHold } from '../../../src/data/holds.ts'
import { httpsCaller } from '../../https-caller.ts'
import type { Credential } from '../../pager-client.ts'
import { Ledger } from '../ledger.ts'
import { type Account, type ModelNode, password, startFacility } from '../model/facility.ts'
import { Phone } from '../model/phone.ts'
import { SimulatedTime } from '../model/simulated-time.ts'
import { type Case, type Condition, conditions, outageStarts, type Step } from './case.ts'
import { CasePlayer, type Cast, peopleOf } from './case-player.ts'
import { judge, type Verdict } from './verdict.ts'

const tickMs = 1000
const batchSize = 20
/** A hang guard, above the longest case. */
const maxRunMs = 900_000

type Facility = Awaited<ReturnType<typeof startFacility>>
export interface TableResult extends Verdict {
  /** Actions that failed, such as a refused button. */
  errors: string[]
}

const hasOutage = ({ steps }: Case): boolean => steps.some(({ action }) => action.t === 'outage')
const runsIn = (subject: Case, condition: Condition): boolean =>
  (subject.only ?? (hasOutage(subject) ? conditions : ['healthy node', 'cut link'])).includes(condition)

const addressOf = (network: number, serial: number): string =>
  `127.${network}.${Math.floor(serial / 250)}.${1 + (serial % 250)}`

/** Concurrent writes share a flush, but a node limits the calls in progress. */
async function inBatches<T, Result>(
  items: readonly T[],
  work: (item: T) => Promise<Result>,
): Promise<Result[]> {
  const results: Result[] = []
  for (let start = 0; start < items.length; start += batchSize)
    results.push(...(await Promise.all(items.slice(start, start + batchSize).map(work))))
  return results
}

class Table {
  readonly result: TableResult = { mustRing: 0, mustBeQuiet: 0, missed: [], needless: [], errors: [] }
  readonly #time: SimulatedTime
  readonly #facility: Facility
  readonly #people: { account: Account; credential: Credential }[] = []
  /** A suspension ends a person's sessions and pagers, so later runs need other people. */
  readonly #suspended = new Set<string | undefined>()
  #isDiskFull = false
  #serial = 0

  constructor(time: SimulatedTime, facility: Facility) {
    this.#time = time
    this.#facility = facility
    time.simulateSleeps()
    time.simulateDisk(facility.core.host.folder.path, () => this.#isDiskFull)
  }

  async play(condition: Condition, cases: readonly Case[], firstSteps: Step[] = []): Promise<void> {
    const time = this.#time
    const ledger = new Ledger(() => Math.round(performance.now()))
    /** The cases that wait for the next change of the outage. */
    const waiting: { isOn: boolean; resume(): void }[] = []
    const setOutage = (isOn: boolean) => new Promise<void>((resume) => waiting.push({ isOn, resume }))
    const players = await time.run(this.#setUp(condition, cases, { ledger, setOutage }))
    const phones = players.flatMap(({ cast }) => Object.values(cast.phones))
    await time.sleep(5000)

    const running = new Set(players)
    for (const player of players) {
      const label = `${player.subject.id} (${player.subject.title}), ${condition}`
      void player
        .play([...firstSteps, ...player.subject.steps])
        .catch((error: Error) =>
          this.result.errors.push(`${label}, step ${player.played.length}: ${error.message}`),
        )
        .finally(() => {
          running.delete(player)
          this.#add(judge(player, label, ledger.now()))
        })
    }
    for (const endAt = ledger.now() + maxRunMs; running.size > 0; await time.sleep(tickMs)) {
      if (ledger.now() > endAt)
        throw new Error(`${[...running].map(({ subject }) => subject.id)} did not end.`)
      // A node without a quorum disconnects its pagers, and the app returns.
      if (condition === 'lost quorum')
        await time.run(Promise.all(phones.map((phone) => phone.isConnected || phone.connect())))
      if (waiting.length < running.size) continue
      this.#setOutage(condition, waiting[0]?.isOn === true)
      for (const { resume } of waiting.splice(0)) resume()
    }

    this.#setOutage(condition, false)
    for (const phone of phones) phone.disconnect()
    await time.sleep(5000)
    await time.run(inBatches(players, (player) => player.tearDown()))
    if (firstSteps.length > 0) await time.sleep(60_000)
  }

  #add({ mustRing, mustBeQuiet, missed, needless }: Verdict): void {
    this.result.mustRing += mustRing
    this.result.mustBeQuiet += mustBeQuiet
    this.result.missed.push(...missed)
    this.result.needless.push(...needless)
  }

  async #setUp(condition: Condition, cases: readonly Case[], shared: Pick<Cast, 'ledger' | 'setOutage'>) {
    const { owner, core, site } = this.#facility
    const place = condition === 'cut link' ? site : core
    const needed = cases.flatMap(peopleOf).length + this.#suspended.size
    const numbers = Array.from({ length: needed }, (_, index) => index + 1).slice(this.#people.length)
    this.#people.push(...(await inBatches(numbers, (number) => this.#addPerson(number))))
    const free = this.#people.filter(({ account }) => !this.#suspended.has(account.id))
    const phoneAt = (node: ModelNode) => {
      const { account, credential } = free.shift() as (typeof free)[number]
      return new Phone(shared.ledger, { ...account, node, api: node.api(account.token) }, credential)
    }
    const players = cases.map((subject) => {
      const serial = ++this.#serial
      const phones = peopleOf(subject).map((person) => [
        person,
        phoneAt(subject.atCore?.includes(person) ? core : subject.atSite?.includes(person) ? site : place),
      ])
      return new CasePlayer(subject, {
        ...{ ...shared, owner, name: `case-${1000 + serial}`, phones: Object.fromEntries(phones) },
        node: subject.isSourceAtCore ? core : place,
        address: addressOf(1, serial),
      })
    })
    for (const { subject, cast } of players)
      for (const { action } of subject.steps)
        if (action.t === 'suspend') this.#suspended.add(cast.phones[action.by]?.account.id)
    await inBatches(players, (player) => player.setUp())
    await inBatches(
      players.flatMap(({ cast }) => Object.values(cast.phones)),
      (phone) => phone.connect(),
    )
    return players
  }

  /** Each person signs in from another address, because sign-ins have a rate limit per address. */
  async #addPerson(number: number) {
    const { owner, core } = this.#facility
    const name = `person-${number}`
    await owner.api.people.add.mutate({ name, password, role: 'member' })
    const http = httpsCaller({
      port: () => core.port,
      ca: () => core.ca,
      localAddress: addressOf(100, number),
    })
    const api = createApi({ urls: [`https://127.0.0.1:${core.port}`], fetch: http.fetch })
    const { token = '', person } = await api.auth.login.mutate({ name, password }).finally(() => http.close())
    const account: Account = { name, id: person.id, token, node: core, api: core.api(token) }
    return { account, credential: await account.api.pagers.add.mutate({ name: 'Phone' }) }
  }

  /**
   * A cluster cannot run on the test clock, because etcd is another process. For a lost quorum, a hold therefore makes the single
   * node read-only, and its log refuse every write with `no-quorum`, as a member's does. The drill loses a real quorum.
   */
  #setOutage(condition: Condition, isOn: boolean): void {
    const { core, link } = this.#facility
    if (condition === 'full disk') this.#isDiskFull = isOn
    else if (condition === 'cut link') link[isOn ? 'cut' : 'repair']()
    else if (condition === 'lost quorum' && isOn)
      core.host.holds.set(copyHold, 'This node cannot reach a quorum.')
    else core.host.holds.release(copyHold)
  }
}

export async function playTable(cases: readonly Case[]): Promise<TableResult> {
  using time = new SimulatedTime()
  await using cleanup = new AsyncDisposableStack()
  const facility = await startFacility(time, cleanup, { hasInputs: true })
  const { settings } = facility.owner.api
  const { version } = await time.run(settings.get.query())
  await time.run(settings.update.mutate({ version, deviceApproval: 'auto' }))
  const table = new Table(time, facility)
  for (const condition of conditions) {
    const own = cases.filter((subject) => runsIn(subject, condition))
    if (condition !== 'cut link') await table.play(condition, own)
    else {
      await table.play(condition, own.filter(hasOutage))
      await table.play(
        condition,
        own.filter((subject) => !hasOutage(subject)),
        [outageStarts()],
      )
    }
  }
  return table.result
}
