import type { Ledger } from './ledger.ts'
import { alarmEveryMs, type Person, perPersonHour, type Random, rollCallEveryMs } from './model.ts'
import type { Population } from './populate.ts'
import type { Staff } from './staff.ts'
import { sleepUntil } from './until.ts'

const hourMs = 3_600_000
/** The backup is under way when the roll call is sent. */
const backupLeadMs = 1_000

const renewFailoverMs = 600_000

interface Options {
  population: Population
  staff: Staff
  ledger: Ledger
  random: Random
  backUp(): Promise<void>
  endAt: number
}

/** Starts every action at its seeded time, whether or not earlier ones have finished (open loop). */
export async function runBusyHour({
  population,
  staff,
  ledger,
  random,
  backUp,
  endAt,
}: Options): Promise<void> {
  const { people, channels, written } = population
  const startAt = performance.now()
  const streams: Promise<void>[] = []
  const repeat = (
    firstAt: number,
    gapMs: (own: Random) => number,
    act: (at: number, own: Random, n: number) => Promise<unknown>,
  ) => {
    const own = random.fork()
    const run = async () => {
      for (let n = 0, at = firstAt; at < endAt; n++, at += gapMs(own)) {
        await sleepUntil(at)
        ledger.time('generator delay', at)
        ledger.track(act(at, own.fork(), n))
      }
    }
    streams.push(run())
  }

  const actions: Record<
    keyof typeof perPersonHour,
    (person: Person, at: number, own: Random) => Promise<void>
  > = {
    messages: (person, at, own) => staff.write(person, at, own),
    files: (person, at, own) => staff.shareFile(person, at, own),
    switches: (person, at, own) => staff.read(person, at, own),
    searches: (person, at, own) => staff.search(person, at, own.pick(written[person.index]!.split(' '))),
    away: async (person) => staff.tabOf(person).toggleAway(),
    reconnects: (person, at, own) => staff.reconnect(person, at, own),
  }
  for (const name of Object.keys(actions) as (keyof typeof actions)[]) {
    const meanMs = hourMs / (perPersonHour[name] * people.length)
    repeat(
      startAt,
      (own) => -Math.log(1 - own.next()) * meanMs,
      (at, own) => actions[name](own.pick(people), at, own),
    )
  }

  const { browsers } = staff
  repeat(
    startAt,
    () => renewFailoverMs / browsers.length,
    async (_at, _own, n) => browsers[n % browsers.length]!.renewFailover(),
  )

  const teams = channels.filter(({ kind }) => kind === 'team')
  repeat(
    startAt,
    () => alarmEveryMs,
    (at, own, n) => staff.alarm(teams[n % teams.length]!, at, own),
  )

  const everyone = channels.find(({ kind }) => kind === 'everyone')!
  const peak = async (at: number, own: Random) => {
    staff.isPeak = true
    await Promise.all([
      backUp().then(() => ledger.time('backup', at)),
      sleepUntil(at + backupLeadMs).then(() => staff.alarm(everyone, at + backupLeadMs, own)),
    ])
    staff.isPeak = false
  }
  const firstPeakAt = ledger.measuredFrom + Math.min(rollCallEveryMs, endAt - ledger.measuredFrom) * 0.4
  repeat(firstPeakAt, () => rollCallEveryMs, peak)
  await Promise.all(streams)
}
