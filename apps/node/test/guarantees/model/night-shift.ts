/** Plans a random history from a seed and plays it against a facility. */
import { seededRandom } from '../../lab/schedule.ts'
import type { Ledger } from '../ledger.ts'
import type { Device } from './device.ts'
import { ownerName, startFacility } from './facility.ts'
import { type Message, Plant } from './plant.ts'
import { SimulatedTime } from './simulated-time.ts'

/** Times in this file are seconds since the start of the shift. Incidents start before `busy`; the rest drains the backlog. */
const shift = { busy: 400, end: 900, statusEvery: 20 }
const texts = [
  'Filter change due',
  'Ammonia >5 mg, go to assembly point 12',
  'Freezer at\n- 18 °C',
  'Kühlraum 3: Tür offen; تسرب غاز; 火災報知',
  `Boiler 2 has locked out. ${'Flue gas is above its limit. '.repeat(12)}Do NOT restart the burner`,
]
const operators = ['ada', 'bo', 'cy', 'di'] as const

class NightShift {
  readonly #plant: Plant
  readonly #random: () => number
  readonly #steps: { at: number; run: () => unknown }[] = []
  readonly #outOfRange = new Set<Device>()
  #faults = 0

  /** Each kind of incident, with its largest number per shift. */
  readonly #incidents: Record<string, [most: number, plan: (at: number) => void]> = {
    alarm: [12, (at) => this.#send(at, this.#alarm())],
    condition: [20, (at) => this.#condition(at)],
    flapping: [2, (at) => this.#flapping(at)],
    storm: [1, (at) => this.#storm(at)],
    correction: [12, (at) => this.#correction(at)],
    rollCall: [5, (at) => this.#rollCall(at)],
    chatter: [1, (at) => this.#chatter(at)],
    shiftChange: [5, (at) => this.#shiftChange(at)],
    suspension: [3, (at) => this.#suspension(at)],
    deviceOutage: [10, (at) => this.#deviceOutage(at)],
    linkOutage: [3, (at) => this.#during(at, (isDown) => this.#plant.setLinkDown(isDown))],
  }

  constructor(plant: Plant, seed: number) {
    this.#plant = plant
    this.#random = seededRandom(seed)
    for (const [most, plan] of Object.values(this.#incidents))
      for (let left = Math.round(this.#between(most / 4, most)); left > 0; left--)
        plan(this.#between(0, shift.busy))
    for (const device of plant.devices) {
      const longestPause = this.#pick([40, 150, 400])
      for (let at = 0; at < shift.end - 60; at += this.#between(5, longestPause)) this.#answer(at, device)
    }
    for (let at = 0; at <= shift.end; at += shift.statusEvery) {
      this.#at(at, () => plant.recordStatus())
      this.#at(at, () => this.#reconnect())
    }
  }

  async play(time: SimulatedTime): Promise<void> {
    const { now } = this.#plant.ledger
    const startMs = now()
    for (;;) {
      const step = this.#steps.sort((a, b) => a.at - b.at).shift()
      if (step === undefined) return
      await time.sleep(Math.round(startMs + step.at * 1000 - now()))
      await time.run(Promise.resolve(step.run()))
    }
  }

  /** A keyed fault that repeats, changes, tightens its terms, clears and returns. */
  #condition(start: number): void {
    let message = this.#keyed({ occurrence: this.#pick([undefined, 'first']) })
    this.#send(start, message)
    for (let at = start, left = this.#between(1, 5); left > 0; left--) {
      at += this.#pick([0.2, 4, 25, 70])
      const event = this.#pick(['repeat', 'repeat', 'text', 'text', 'terms', 'occurrence', 'clear'])
      if (event === 'text') message = { ...message, ...this.#text(), ...this.#terms() }
      if (event === 'terms') message = { ...message, priority: 'urgent', withinMs: 10_000 }
      if (event === 'occurrence' && message.occurrence) message = { ...message, occurrence: String(at) }
      if (event === 'clear') this.#at(at, () => this.#plant.clear(message))
      else this.#send(at, message)
    }
  }

  #flapping(start: number): void {
    const message = this.#keyed({ withinMs: this.#pick([15_000, 60_000]) })
    const period = this.#pick([8, 50])
    for (let at = start; at < start + 120; at += period) {
      this.#send(at, message)
      this.#at(at + period - 1, () => this.#plant.clear(message))
    }
  }

  #storm(at: number): void {
    const { sender, channel } = this.#alarm()
    for (let n = 0; n < 30; n++)
      this.#send(at + n / 10, n % 2 ? this.#alarm({ sender, channel }) : this.#keyed({ sender, channel }))
  }

  #correction(at: number): void {
    const message = this.#alarm(this.#pick([{}, {}, { sender: ownerName, channel: 'muster', from: 'all' }]))
    const [corrected, delay, isCancelled] = [this.#text(), this.#pick([1, 20, 120]), this.#random() < 0.2]
    this.#at(at, async () => {
      const id = await this.#plant.send(message)
      this.#at(at + delay, () =>
        isCancelled
          ? this.#plant.cancel(message, id)
          : this.#plant.send({ ...message, ...corrected, edits: id }),
      )
    })
  }

  #rollCall(at: number): void {
    const message = this.#keyed({ sender: ownerName, channel: 'muster', from: 'all', rollCall: true })
    this.#send(at, message)
    if (this.#random() < 0.5)
      this.#send(at + this.#between(20, 200), { ...message, ...this.#pick([{}, this.#text()]) })
  }

  #chatter(at: number): void {
    for (let n = 0; n < 30; n++) this.#at(at + n * 6, () => this.#plant.chat(`@ada @di note ${n}`))
  }

  #shiftChange(at: number): void {
    const [channel, leaving, arriving] = [
      this.#pick(['ops', 'ops', 'yard', 'muster']),
      this.#pick(operators),
      this.#pick(operators),
    ]
    this.#at(at, () => this.#plant.setMember(leaving, channel, false))
    this.#at(at + this.#pick([1, 90]), () => this.#plant.setMember(arriving, channel, true))
  }

  #suspension(at: number): void {
    const person = this.#pick([...operators, 'sue', 'sue', 'max'])
    this.#during(at, (isSuspended) => this.#plant.setSuspended(person, isSuspended))
  }

  #deviceOutage(at: number): void {
    const device = this.#pick(this.#plant.devices)
    this.#during(at, (isDown) => {
      this.#outOfRange[isDown ? 'add' : 'delete'](device)
      return isDown ? device.disconnect() : this.#reconnect()
    })
  }

  async #reconnect(): Promise<void> {
    for (const device of this.#plant.devices)
      if (!device.isConnected && !this.#outOfRange.has(device)) await device.connect()
  }

  /** A person reads the device and presses some buttons, at times so late that they are outdated. */
  #answer(at: number, device: Device): void {
    const [share, delay] = [this.#pick([0.3, 1]), this.#pick([0.5, 0.5, 5, 40])]
    // Its own generator keeps the rest of the plan independent of the displays.
    const random = seededRandom(this.#between(0, 2 ** 32))
    this.#at(at, async () => {
      for (const buttons of device.isConnected ? await device.look() : []) {
        const answer = buttons.isRollCall ? (random() < 0.25 ? 'help' : 'safe') : undefined
        if (random() < share)
          this.#at(at + delay, () => device.isConnected && this.#plant.press(buttons, answer))
      }
    })
  }

  #alarm(fields: Partial<Message> = {}): Message {
    const source = { sender: this.#pick(['plc', 'crane']), channel: this.#pick(['ops', 'ops', 'yard']) }
    return { ...source, from: 'any', ...this.#text(), ...this.#terms(), ...fields }
  }

  #keyed(fields: Partial<Message>): Message {
    return this.#alarm({ key: `key-${this.#faults}`, ...fields })
  }

  #text(): Pick<Message, 'marker' | 'text'> {
    const marker = `F${String(++this.#faults).padStart(4, '0')}`
    return { marker, text: `${marker} ${this.#pick(texts)}` }
  }

  #terms(): Pick<Message, 'priority' | 'withinMs'> {
    return {
      priority: this.#pick(['urgent', 'urgent', 'high', 'normal']),
      withinMs: this.#pick([15_000, 60_000, 180_000, 3_600_000]),
    }
  }

  #send(at: number, message: Message): void {
    this.#at(at, () => this.#plant.send(message))
  }

  #during(at: number, set: (isOn: boolean) => unknown): void {
    this.#at(at, () => set(true))
    this.#at(at + this.#pick([3, 45, 200]), () => set(false))
  }

  #at(at: number, run: () => unknown): void {
    this.#steps.push({ at, run })
  }

  #between(min: number, max: number): number {
    return min + this.#random() * (max - min)
  }

  #pick<const T>(choices: readonly T[]): T {
    return choices[Math.floor(this.#between(0, choices.length))] as T
  }
}

/** `inspect` runs at the end of the shift, while the ledger's clock is still the test clock. */
export async function playNightShift<T>(seed: number, inspect: (ledger: Ledger) => T): Promise<T> {
  using time = new SimulatedTime()
  await using cleanup = new AsyncDisposableStack()
  using plant = new Plant(await startFacility(time, cleanup))
  await time.run(plant.setUp())
  await new NightShift(plant, seed).play(time)
  await time.run(plant.recordFinalStates())
  await time.run(plant.recordTimelines())
  return inspect(plant.ledger)
}
