/** The simulated people arrive, a few each second. They then talk, leave and return, and occasionally enrol a device. */
import { createApi } from '@holdfast/api/client/api'
import { deviceKeyOf, generateKeyPair } from '@holdfast/api/client/device-key'
import { enrol, login } from '@holdfast/api/client/login'
import { channelConversations } from '../conversations.ts'
import { channels, demoPassword } from '../facility.ts'
import { electricians } from '../history/duty-history.ts'
import { imageChannels } from '../history/scenes.ts'
import { pick, spoken } from '../wording.ts'
import type { SimulatedPerson } from './simulated-person.ts'
import type { Simulation, Site } from './simulation.ts'

/** Bounds of the pace, all in milliseconds: at least, at most. */
const pace = {
  arrival: [150, 500],
  betweenConversations: [15_000, 45_000],
  typing: [800, 2600],
  betweenLines: [2000, 7000],
  betweenGoings: [6000, 20_000],
  gone: [15_000, 70_000],
  enrolment: [90_000, 240_000],
} as const
/** For this long, nobody talks in the channels with images. */
const quietMs = 15 * 60_000
/** The first conversation takes place where every visitor sees it. */
const commonChannel = 'mess-room'
/** People who may be away or gone at once. */
const maxMissing = 5
/** Devices that ask in one run; a person decides about each. */
const maxEnrolments = 8

const enrolling = [
  ['minjun', '파일럿 태블릿 4', 'iPadOS 26'],
  ['thao', 'Yard truck 3', 'Android 16'],
  ['sven', 'Patrol handset 6', 'Android 16'],
  ['greta', 'Gate south kiosk', 'Debian 13'],
  ['gunnar', 'Radio workshop', 'Debian 13'],
  ['hanae', '警備端末 2', 'Windows 11'],
  ['fatima', 'Customs tablet', 'iPadOS 26'],
  ['dmytro', 'Ноутбук Дмитра', 'Debian 13'],
] as const

export interface CrowdOptions {
  site: Site
  simulation: Simulation
  people: readonly SimulatedPerson[]
}

export class Crowd {
  private readonly o: CrowdOptions
  private readonly missing = new Set<SimulatedPerson>()
  private readonly startedAt = Date.now()

  constructor(options: CrowdOptions) {
    this.o = options
  }

  start(): void {
    this.o.simulation.spawn(() => this.arriveThenTalk())
  }

  private async arriveThenTalk(): Promise<void> {
    const { people, simulation } = this.o
    for (const person of people) {
      await this.o.simulation.attempt(() => person.come())
      await this.o.simulation.pause(pace.arrival)
    }
    simulation.every(pace.betweenGoings, () => this.goAndReturn())
    simulation.spawn(() => this.enrolDevices())
    await this.conversation(commonChannel)
    simulation.every(pace.betweenConversations, () => this.conversation(this.nextChannel()))
  }

  private nextChannel(): string {
    const isEarly = Date.now() - this.startedAt < quietMs
    return pick(
      this.o.simulation.random,
      this.weighted.filter((name) => !(isEarly && imageChannels.includes(name))),
    )
  }

  private async conversation(channel: string): Promise<void> {
    const ids = this.o.people.map((person) => ({ person, id: person.channelId(channel) }))
    const authors = ids.filter(({ person, id }) => person.present && id !== null)
    const stock = channelConversations[channel]
    if (authors.length < 2 || stock === undefined) return
    const first = Math.floor(this.o.simulation.random() * authors.length)
    let before: number | null = null
    for (const line of spoken(pick(this.o.simulation.random, stock), this.o.simulation.random)) {
      const letter = line.author.charCodeAt(0) - 'a'.charCodeAt(0)
      const author = authors[(first + letter) % authors.length]
      if (!author?.person.present || author.id === null) return
      const { person, id } = author
      person.typing(id)
      await this.o.simulation.pause(pace.typing)
      before = await person.say(id, line.text, {
        priority: line.priority,
        ...(line.answersLineBefore && before !== null ? { reply: before } : {}),
      })
      await this.o.simulation.pause(pace.betweenLines)
    }
  }

  /** Channels of talk, each as often as it weighs; orders of the harbour master are left to the visitor. */
  private readonly weighted = channels
    .filter((channel) => channel.kind !== 'announcement' && !channel.archived)
    .flatMap((channel) => Array<string>(Math.round(channel.weight)).fill(channel.name))

  /** Somebody puts the device down, or loses the network, and is back some time later. */
  private async goAndReturn(): Promise<void> {
    // The visitor may have ended somebody's session.
    for (const person of this.o.people) if (person.lost) await this.o.simulation.attempt(() => person.come())
    const here = this.o.people.filter((person) => person.present)
    if (here.length === 0 || this.missing.size >= maxMissing) return
    const person = pick(this.o.simulation.random, here)
    // The electricians stay connected to take the equipment's alarms.
    const leaves = this.o.simulation.random() < 0.5 && !electricians.includes(person.name)
    this.missing.add(person)
    if (leaves) person.leave()
    else person.setAway(true)
    this.o.simulation.spawn(() => this.comeBack(person, leaves))
  }

  private async comeBack(person: SimulatedPerson, left: boolean): Promise<void> {
    await this.o.simulation.pause(pace.gone)
    this.missing.delete(person)
    if (left) await this.o.simulation.attempt(() => person.come())
    else person.setAway(false)
  }

  private async enrolDevices(): Promise<void> {
    for (const [name, deviceName, platform] of enrolling.slice(0, maxEnrolments)) {
      await this.o.simulation.pause(pace.enrolment)
      await this.o.simulation.attempt(() => this.enrolOne(name, { name: deviceName, platform }))
    }
  }

  /** Signs in without a key, enrols a new one, and leaves: the device waits for approval. */
  private async enrolOne(name: string, device: { name: string; platform: string }): Promise<void> {
    const { url, fetch } = this.o.site
    const deviceKey = await deviceKeyOf(await generateKeyPair({ extractable: false }))
    const { token } = await login({ urls: [url], name, password: demoPassword, fetch })
    const api = createApi({ urls: [url], token, fetch })
    await enrol(api, { deviceKey, device })
    await api.auth.logout.mutate()
  }
}
