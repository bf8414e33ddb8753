/** Compares the rings of a played case with its steps. */
import { contains } from '../history.ts'
import type { Entry } from '../ledger.ts'
import type { Step } from './case.ts'
import { type CasePlayer, peopleOf } from './case-player.ts'

export interface Verdict {
  /** The number of steps that must start a ring, and the number that must not. */
  mustRing: number
  mustBeQuiet: number
  /** 1 line per step and person. */
  missed: string[]
  needless: string[]
}

/** A node lists its spooled alarms once per second. */
const inFlightMs = 1500

/** An alarm that is not yet stored rings with the same title each time. */
const isReminder = (ring: Entry<'shown'>, all: Entry<'shown'>[]): boolean =>
  /^(Tap to read all: )?Reminder/.test(ring.text) ||
  (ring.text.startsWith('Not yet stored') && all.some(({ at, text }) => at < ring.at && text === ring.text))

const allows = ({ rings = '', reminds = '', may = '' }: Partial<Step> = {}, person: string): boolean =>
  (rings + reminds + may).includes(person)

/** @param endAt the end of the last step, on the ledger's clock */
export function judge(player: CasePlayer, label: string, endAt: number): Verdict {
  const { played, subject } = player
  const mustRing = played.filter(({ rings }) => rings).length
  const verdict: Verdict = { mustRing, mustBeQuiet: played.length - mustRing, missed: [], needless: [] }
  for (const person of peopleOf(subject)) {
    const all = player.displays(person).filter(({ rings }) => rings)
    const between = (start: number, end: number) => all.filter(({ at }) => start <= at && at < end)
    let isOwed = false
    for (const [index, step] of played.entries()) {
      const { action, rings = '', shows = [], reminds = '', may = '', orNext, startAt, doneAt, dueAt } = step
      const next = played[index + 1]
      const where = `${label}, step ${index + 1} (${action.t}): ${person}`
      const own = between(index === 0 ? 0 : startAt, next?.startAt ?? endAt)
      const isRungBy = (end: number) =>
        between(startAt, end).some(({ text }) => shows.every((part) => contains(text, part)))
      // Until an action has taken effect, the previous step's alarm may still remind.
      const mayRemind = (at: number) =>
        reminds.includes(person) || (at <= doneAt + inFlightMs && allows(played[index - 1], person))
      const needless = own.find((each) => !(isReminder(each, all) && mayRemind(each.at)))
      if (needless && !isOwed && !(rings + may).includes(person))
        verdict.needless.push(`${where} was rung after ${needless.at - startAt} ms with "${needless.text}"`)
      isOwed = rings.includes(person) && !isRungBy(dueAt)
      if (isOwed && !(orNext && next && isRungBy(next.dueAt)))
        verdict.missed.push(
          `${where} was not rung with ${shows.join(', ')}, but ${JSON.stringify(own.map(({ text }) => text))}`,
        )
    }
  }
  return verdict
}
