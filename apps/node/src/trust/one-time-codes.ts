/** Time-based one-time passwords (TOTP, RFC 6238) with the defaults of authenticator apps: SHA-1, 6 digits, a 30-second period. */
import { HOTP, Secret } from 'otpauth'

export const codePeriodMs = 30_000

export interface MatchedCode {
  /** The time step of the code, by the app's clock. A later code has a higher one. */
  counter: number
  /** The number of time steps by which the code is ahead of the expected one. */
  ahead: number
}

/**
 * Finds the time step that a typed code belongs to. Returns null if none matches.
 * @param at the estimated time on the app's clock, in ms since 1970
 * @param window the number of steps to try before and after that time
 */
export function matchCode(
  secret: string,
  code: string,
  { at, window }: { at: number; window: number },
): MatchedCode | null {
  const counter = Math.floor(at / codePeriodMs)
  const ahead = HOTP.validate({ token: code, secret: Secret.fromBase32(secret), counter, window })
  return ahead === null ? null : { counter: counter + ahead, ahead }
}
