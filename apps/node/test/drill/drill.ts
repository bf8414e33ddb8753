/** The drill of 1 set-up. */
import { mkdirSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Browser } from '@playwright/test'
import { check } from '../guarantees/checker.ts'
import type { Tally } from '../guarantees/tally.ts'
import { compareTimelines, recordTimelines } from '../guarantees/timelines.ts'
import type { FailoverEvent } from '../lab/failover-cluster.ts'
import { prepareDuty } from './duty.ts'
import { Failovers } from './failovers.ts'
import { injectFaults } from './faults.ts'
import { recordFinalStates, unansweredAlarms, watchAlerts } from './node-reports.ts'
import { Random } from './random.ts'
import { graceMs, RunContext } from './run-context.ts'
import { playScenarios } from './scenarios.ts'
import { defaultTerms, startSenders } from './senders.ts'
import { type SetupName, setups } from './setups.ts'
import { Staff } from './staff.ts'

const msPerAlarm = 900
/** A hang guard for the answers to the last alarms. */
const settleMs = 120_000
/** A node cuts a pager's dead connection within 2 minutes. */
const tolerances = { delayMs: 5000, deadConnectionMs: 120_000, crashMs: 2000 }

export interface DrillOptions {
  seed: number
  count: number
  logFolder: string
  /** Those of the set-up `failover`. */
  events: FailoverEvent[]
}

export interface DrillResult {
  name: string
  tally: Tally
  failures: string[]
}

export async function drill(
  name: SetupName,
  browser: Browser,
  { seed, count, logFolder, events }: DrillOptions,
): Promise<DrillResult> {
  await using run = new RunContext(name)
  const random = new Random(seed * 10 + Object.keys(setups).indexOf(name))
  mkdirSync(logFolder, { recursive: true })
  const save = (file: string, lines: string[]) =>
    writeFileSync(join(logFolder, `${name}-${file}`), lines.join('\n'))

  let readAt = Infinity
  await run.task('drill', async () => {
    const setup = await setups[name](run)
    run.cleanup.defer(() => {
      const logs =
        setup.failover?.logs ?? Object.fromEntries(setup.endpoints.map(({ name, node }) => [name, node.log]))
      for (const [name, log = ''] of Object.entries(logs)) save(`${name}.log`, [log])
    })
    const senders = await startSenders(run, setup)
    const staff = new Staff(run, setup)
    await staff.start(browser, random.fork())
    await staff.expectConnected()
    const duty = await prepareDuty(run, setup, staff, random.fork())
    watchAlerts(run, setup)

    run.announce(`sending ${count} alarms`)
    const facility = { run, setup, senders, staff, duty }
    const failovers = name === 'failover' ? new Failovers(facility, events) : undefined
    const durationMs = Math.max(count * msPerAlarm, failovers?.durationMs ?? 0)
    await Promise.all([
      duty.play(),
      playScenarios(facility, random.fork(), { count, durationMs }),
      name === 'failover'
        ? failovers?.inject(random.fork())
        : injectFaults(facility, name, random.fork(), durationMs),
    ])

    run.announce('waiting for the last deadlines and answers')
    await run.sleep(defaultTerms.withinMs + graceMs)
    await run.task('devices', () => staff.expectConnected())
    await run.waitFor(async () => (await unansweredAlarms(run, setup)).length === 0, settleMs)
    for (const { channelName, text } of await unansweredAlarms(run, setup))
      run.errors.push(`still open in ${channelName}: ${text}`)
    await failovers?.recordLinesInFlight()
    await recordFinalStates(run, setup)
    readAt = Date.now()
    await recordTimelines(run.ledger, [setup.endpoints[0].owner.api], {
      retry: (request) => run.retry(request),
    })
  })

  save('trace.log', run.trace)
  save(
    'ledger.jsonl',
    run.ledger.entries.map(({ kind, entry }) => JSON.stringify([kind, entry])),
  )
  const { tally, breaches } = check(run.ledger, { graceMs })
  const timelines = compareTimelines(run.ledger, { ...tolerances, readAt })
  console.log(
    `${name}: the timelines state ${timelines.matched} of the rings, with ${timelines.differences.length} differences`,
  )
  const failures = [
    ...(tally.sent < count ? [`only ${tally.sent} of ${count} alarms were sent`] : []),
    ...(tally.missed > 0 ? [`${tally.missed} missed`] : []),
    ...new Set(run.errors),
    ...timelines.differences,
    ...breaches.map(
      ({ guarantee, rule, subject, detail }) => `guarantee ${guarantee}, ${rule}: ${subject} ${detail}`,
    ),
  ].map((text) => text.replace(/\s+/g, ' '))
  save('failures.log', failures)
  return { name, tally, failures }
}
