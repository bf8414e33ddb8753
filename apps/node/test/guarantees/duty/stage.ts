/** The parts of a facility that the duty scenarios need. The alarm simulation and the drill each provide them. */
import type { Api } from '@holdfast/api/client/api'
import type { Client } from '@holdfast/api/client/client'
import type { Ledger } from '../ledger.ts'

/** Each has a pager. With 2 nodes, `ann` and `cem` are at one of them, and `ben` and `dee` at the other. */
export const crew = ['ann', 'ben', 'cem', 'dee'] as const
export type CrewMember = (typeof crew)[number]
/** A user without a device. */
export const absentee = 'eli'

/** An account that is signed in at 1 node. */
export interface Actor {
  id: string
  name: string
  /** As in the ledger. */
  place: string | undefined
  api: Api
  connect(): Client
}

export interface Stage {
  ledger: Ledger
  /** At a core node. It manages every channel. */
  owner: Actor
  crew: Record<CrewMember, Actor>
  /** 1 program per node. */
  sources: Actor[]
  /** The true calendar time, in ms since 1970. */
  now(): number
  newMarker(): string
  /** The ID of an unused channel that every node has. */
  newChannel(): Promise<string>
  sleep(ms: number): Promise<void>
  /** Repeats a request that fails because of an injected fault. */
  retry<T>(request: () => Promise<T>): Promise<T>
}
