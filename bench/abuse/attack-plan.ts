/** What an attacking process is told, and what it tells. Both cross a process border, so both are plain data. */

/** Who attacks, and what each attack does. */
export const attacks = {
  messages: {
    by: 'member',
    does: 'sends to a channel with 100 connections, on 4 of its own, without a pause',
  },
  frames: { by: 'member', does: 'asks for presence and types on 16 connections, and reads nothing' },
  answers: { by: 'member', does: 'asks for the largest answers on 300 connections, and reads nothing' },
  calls: { by: 'member', does: 'makes 10 calls in a request on 16 connections, without a pause' },
  chunks: { by: 'member', does: 'sends calls in chunks of one byte on 900 connections, without an end' },
  handshakes: { by: 'stranger', does: 'opens and closes TLS connections, 32 at a time' },
  bodies: { by: 'stranger', does: 'sends 1 MB on each of 900 connections, without the last byte' },
  logins: { by: 'stranger', does: 'guesses names and passwords on 32 connections' },
} as const
export type AttackName = keyof typeof attacks

export interface AttackPlan {
  attack: AttackName
  /** Not loopback, which has no budget. */
  host: string
  port: number
  /** A member's session. */
  token: string
  /** A channel that others are in. */
  channel: string
}

/** Told every second: how often the attack got through with what it does. */
export interface AttackReport {
  done: number
}
