/**
 * Matches one-time codes when the clock of the app or of the node may have been corrected.
 *
 * 1. Try the app's stored offset.
 * 2. Try no offset: both clocks are right now.
 * 3. Accept any other offset within `offsetWindow` on the second of two codes that agree on it (RFC 4226, section 7.4).
 *    A single code in so wide a window would be too easy to guess.
 *
 * The state machine refuses codes that were used before.
 */
import { codeWindow, type FactorRow, type UsePayload } from '../../../state/apply/factors.ts'
import { codePeriodMs, type MatchedCode, matchCode } from '../../../trust/one-time-codes.ts'

/** Periods by which an app's clock may differ from the facility's: 10 minutes. Without internet, clocks differ. */
export const offsetWindow = 20

type App = Pick<FactorRow, 'id' | 'counter' | 'drift' | 'spent'>

export class CodeMatcher {
  /** The first code of step 3, by factor. */
  readonly #firstCodes = new Map<string, MatchedCode>()

  match(app: App, secret: string, code: string, nowMs: number): UsePayload | null {
    const { id, drift } = app
    const spent: number[] = [...JSON.parse(app.spent), app.counter]
    const find = (offset: number, window: number): MatchedCode | null => {
      const found = matchCode(secret, code, { at: nowMs + offset * codePeriodMs, window })
      if (found === null || spent.includes(found.counter)) return null
      return { counter: found.counter, ahead: offset + found.ahead }
    }
    const resync = ({ counter }: MatchedCode, ahead: number): UsePayload => {
      this.#firstCodes.delete(id)
      return { id, counter, ahead, isResync: true }
    }

    const expected = find(drift, codeWindow)
    if (expected !== null) {
      if (expected.counter > app.counter) return { id, ...expected }
      // The last code lies in the future if both clocks were set back.
      const wasSetBack = app.counter > Math.floor(nowMs / codePeriodMs) + drift + codeWindow
      return wasSetBack ? resync(expected, drift) : null
    }

    const matched = find(0, offsetWindow)
    if (matched === null) return null
    if (Math.abs(matched.ahead) <= codeWindow) return resync(matched, 0)

    const first = this.#firstCodes.get(id)
    const isSecond =
      first !== undefined &&
      matched.counter > first.counter &&
      Math.abs(matched.ahead - first.ahead) <= codeWindow
    if (isSecond) return resync(matched, matched.ahead)
    this.#firstCodes.set(id, matched)
    return null
  }
}
