import type { Endpoint, Member } from '../driver/plan.ts'

/** With a topic, it subscribes as an ntfy client instead of joining the room. An empty name sends no credentials. */
export type Listener = Member & { topic?: string }

export interface CrowdPlan {
  /** The members take turns with them. */
  endpoints: Endpoint[]
  members: Listener[]
  roomAddress: string
}

export type CrowdCommand = { command: 'open'; plan: CrowdPlan } | { command: 'heard' }

/** How many have a message, and when the last of them got it (`micros`). */
export interface Heard {
  count: number
  lastAt: number
}

export type CrowdMessage =
  | { event: 'opened' }
  /** By the number of the message. */
  | { event: 'heard'; heard: Heard[] }
  | { event: 'failed'; reason: string }
