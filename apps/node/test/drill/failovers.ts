/** The faults of the set-up `failover`. Each hits the node that holds the shared address and serves the screen. */
import type { FailoverCluster, FailoverEvent } from '../lab/failover-cluster.ts'
import { inFlightMs } from './equipment.ts'
import type { Facility } from './faults.ts'
import { alarmMessages } from './node-reports.ts'
import type { Random } from './random.ts'
import { graceMs } from './run-context.ts'
import type { Text } from './script.ts'
import { defaultTerms, type Senders } from './senders.ts'

/** The pauses that guarantee 6 allows. A pager that is told nothing needs the app's read timeout and first retry, 82 s. */
const addressPauseMs = 3000
const browserPauseMs = 5000
const pagerPauseMs: Record<FailoverEvent, number> = {
  'power-loss': 90_000,
  freeze: 90_000,
  partition: 90_000,
  // The app retries 5 s and 15 s after a broken stream.
  kill: 15_000,
  restart: 5000,
}
/** The node returns only after every device was due, so its return cannot conceal a missing failover. */
const downMs = (event: FailoverEvent) => pagerPauseMs[event] + graceMs + 2000
/** The approximate time for the node to rejoin, and for the screen to move to the next one. */
const recoveryMs = 15_000
/** rsyslog notices the move when the new holder resets a retransmission, and these are 3.2 s and 6.4 s apart by then. */
const syslogPauseMs = 15_000
const linePauseMs = 2000

export class Failovers {
  readonly #facility: Facility
  readonly #cluster: FailoverCluster
  readonly #send: Senders
  readonly #events: readonly FailoverEvent[]
  readonly #inFlight: (Text & { event: FailoverEvent; at: number })[] = []

  constructor(facility: Facility, events: readonly FailoverEvent[]) {
    this.#facility = facility
    this.#cluster = facility.setup.failover as FailoverCluster
    this.#send = facility.senders[0] as Senders
    this.#events = events
  }

  get durationMs(): number {
    return this.#events.reduce((sum, event) => sum + downMs(event) + recoveryMs, 0)
  }

  /** Applies each event once, in random order. */
  async inject(seeds: Random): Promise<void> {
    const deck = seeds.deal(this.#events)
    for (const _ of this.#events) {
      await this.#apply(deck.next().value, seeds.fork())
      await this.#cluster.recovered()
    }
  }

  /**
   * Syslog has no acknowledgement, so a line that is written during a move may be lost, or stay at the failed node until that
   * returns. Such lines are counted, and the guarantees hold for each from the time at which it is stored.
   */
  async recordLinesInFlight(): Promise<void> {
    const { run, setup } = this.#facility
    const messages = await alarmMessages(run, this.#cluster.owner.api, setup.channels.plant)
    for (const [event, lines] of Map.groupBy(this.#inFlight, (line) => line.event)) {
      let [lost, late] = [0, 0]
      for (const { text, marker, at } of lines) {
        const stored = messages.find(({ body }) => body.includes(marker))
        if (stored === undefined) lost++
        else {
          if (stored.at > at + graceMs) late++
          const alarm = { ...defaultTerms, text, marker, key: marker, channel: 'plant' }
          run.ledger.record(
            'sent',
            { ...alarm, id: run.newId(), sender: 'syslog', told: 'nothing' },
            stored.at,
          )
        }
      }
      run.announce(`${event}: of ${lines.length} syslog lines in flight, ${lost} were lost and ${late} late`)
    }
  }

  async #apply(event: FailoverEvent, random: Random): Promise<void> {
    const { run, staff } = this.#facility
    const node = await this.#cluster.holder()
    await staff.screen.moveTo(node.url)
    await this.#facility.duty.beforeNodeFailure()
    const lines = random.fork()
    const writing = run.task('syslog', () =>
      Promise.all([
        this.#send.rsyslog.pauseFor(() => run.sleep(syslogPauseMs)),
        this.#writeLines(event, lines),
      ]),
    )
    await run.sleep(inFlightMs)

    run.announce(`${event} of ${node.host}`)
    await using _fault = await this.#cluster.apply(event, node)
    const startedAt = Date.now()
    run.ledger.record('outage', { name: 'move', isDown: true, isCrash: true }, startedAt)
    run.ledger.record('outage', { name: 'move', isDown: false }, startedAt + addressPauseMs)
    run.ledger.record('pause', { name: event, device: staff.screen.name, lengthMs: browserPauseMs })
    for (const { name } of staff.pagers)
      run.ledger.record('pause', { name: event, device: name, lengthMs: pagerPauseMs[event] })

    // Every person on duty owes an answer to a roll call, so no device can conceal the failure of another.
    const [rollCall, line] = [staff.script.newText(random), staff.script.newText(random)]
    await run.sleep(1000)
    void run.task('roll call', () => this.#send.person({ ...rollCall, channel: 'muster', from: 'all' }))
    await writing
    await this.#send.syslog(`after-${event}`, 2, line)
    await run.sleep(startedAt + downMs(event) - Date.now())
    run.announce(`${node.host} returns`)
  }

  async #writeLines(event: FailoverEvent, random: Random): Promise<void> {
    const { run, staff } = this.#facility
    // The lines stop early, so that none of them takes the reset after the pause.
    for (let ms = 0; ms < inFlightMs + syslogPauseMs / 2; ms += linePauseMs) {
      const line = staff.script.newText(random)
      this.#send.rsyslog.logNow(`during-${event}-${ms}`, 2, line.text)
      this.#inFlight.push({ ...line, event, at: Date.now() })
      await run.sleep(linePauseMs)
    }
  }
}
