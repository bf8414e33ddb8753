/** The simulated facility and its busy hour. bench/README.md states the same figures. */
import { Texts } from '../driver/words.ts'

export const fullSize = { people: 2000, history: 2_000_000 }
export const devicesPerPerson = 3
export const peoplePerPager = 4

/** Members of each kind of conversation, and its share of the messages. */
export const conversations = {
  direct: { size: 2, share: 0.5 },
  team: { size: 10, share: 0.35 },
  project: { size: 25, share: 0.1 },
  department: { size: 100, share: 0.05 },
  everyone: { size: Number.POSITIVE_INFINITY, share: 0 },
}
export type ConversationKind = keyof typeof conversations

export const perPersonHour = { messages: 10, files: 0.5, switches: 20, searches: 1, away: 6, reconnects: 2 }
export const fileBytes = 250_000
export const alarmEveryMs = 10_000
export const rollCallEveryMs = 600_000
/** A recipient answers an alarm this long after it was sent. */
export const answerMs = { min: 3_000, max: 30_000 }

export interface Channel {
  id: string
  no: number
  kind: ConversationKind
  members: Person[]
}

export interface Person {
  index: number
  id: string
  name: string
  /** 1 session for each device. */
  tokens: string[]
  channels: Channel[]
  pager?: { password: string; topic: string }
}

/** A quarter of the people keep the chat on their screen. The others bring it to the front for each visit. */
export const isAtDesk = ({ index }: Person): boolean => index % 4 === 0

const { words } = new Texts()

/** Seeded choices (Mulberry32). */
export class Random {
  #state: number

  constructor(seed: number) {
    this.#state = seed
  }

  next(): number {
    this.#state = (this.#state + 0x6d2b79f5) | 0
    let t = Math.imul(this.#state ^ (this.#state >>> 15), this.#state | 1)
    t ^= t + Math.imul(t ^ (t >>> 7), t | 61)
    return ((t ^ (t >>> 14)) >>> 0) / 2 ** 32
  }

  /** An independent sequence, so that the timing of one activity does not change the choices of another. */
  fork(): Random {
    return new Random(this.next() * 2 ** 32)
  }

  between({ min, max }: { min: number; max: number }): number {
    return min + this.next() * (max - min)
  }

  pick<T>(items: readonly T[]): T {
    return items[Math.floor(this.next() * items.length)]!
  }

  /** 3 to 25 words whose frequencies follow Zipf's law. */
  text(): string {
    const length = Math.floor(this.between({ min: 3, max: 26 }))
    return Array.from({ length }, () => words[Math.floor(words.length ** this.next())]).join(' ')
  }

  channelOf({ channels }: Person): Channel {
    let rest = this.next()
    for (const [kind, { share }] of Object.entries(conversations)) {
      rest -= share
      if (rest < 0) return this.pick(channels.filter((channel) => channel.kind === kind))
    }
    return channels[0]!
  }
}
