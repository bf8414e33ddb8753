import type { Endpoint, Member } from './plan.ts'

/** What a connection reports. Each is called at most once per incoming message of the transport. */
export interface ConnectionEvents {
  /** @param sequences of the same messages, where the protocol tells them */
  acknowledged(ids: string[], sequences?: number[]): void
  delivered(count: number): void
  failed(reason: string): void
}

export interface OutgoingMessage {
  id: string
  body: string
}

/** One member's live connection, already authenticated and in its room. */
export interface Connection {
  /** All messages of one call leave in one write. */
  send(messages: OutgoingMessage[]): void
  /** Says goodbye. */
  close(): void
  /** Breaks off without a word, as a lost network does. */
  abort(): void
}

export interface ConnectRequest {
  endpoint: Endpoint
  member: Member
  roomAddress: string
  events: ConnectionEvents
  /** Holdfast only: says of what comes that it was read, as the client of a person does. */
  receipts?: boolean
  /** Takes what comes once the member is in the room, as it is and in the place of the events. */
  received?: (chunk: string) => void
}

export type Connect = (request: ConnectRequest) => Promise<Connection>
