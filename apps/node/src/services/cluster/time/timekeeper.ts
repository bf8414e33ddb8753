import { setTimeout as sleep } from 'node:timers/promises'
import type { Caller } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { msg } from '@holdfast/api/contract/node-text'
import { sameTimeMs, type TimeApi, type TimeInput, type TimeView } from '@holdfast/api/contract/time'
import type { Authority } from '../../../data/authority.ts'
import type { Listeners } from '../../../data/changes.ts'
import { keepTime } from '../../../data/kept-time.ts'
import { clockSetAtMachine, requestClock, timeServerState } from '../../../machine/machine-clock.ts'
import { type AppliancePaths, appliancePaths } from '../../../machine/paths.ts'
import { installs } from '../../../machine/release.ts'
import { type RunTool, runTool } from '../../../machine/tools.ts'
import { utcValue } from '../../../platform/alerts.ts'
import { Job } from '../../../platform/jobs/job.ts'
import { callerActor, systemActor } from '../../../state/commands.ts'
import { retentionDaysOf } from '../../../state/facility-settings.ts'
import { filesKeptFrom } from '../../../state/file-rules.ts'
import type { SettingKey } from '../../../state/settings/table.ts'
import { clockAlert } from './clock-alert.ts'

const lookEveryMs = 5000
const askServerEveryMs = 60_000
/** How often a node tells the others what its clocks say; state/agreed-time.ts allows four times as much. */
const tellEveryMs = 5 * 60_000
/** How long root may take to set the clock. */
const setClockMs = 15_000

export type TimekeeperOptions = Pick<
  Authority,
  'folder' | 'values' | 'directory' | 'proposer' | 'clock' | 'machineClock' | 'alerts'
>

/**
 * Keeps the facility's time: compares the clocks with what has passed, tells the other nodes, and raises an alert when a
 * person has to look.
 */
export class Timekeeper implements TimeApi {
  readonly name = 'time'
  readonly api: { time: TimeApi } = { time: this }
  readonly committed: Listeners = { setting: (keys) => this.#changed(keys) }
  readonly #o: TimekeeperOptions
  readonly #paths: AppliancePaths
  readonly #run: RunTool
  readonly #clockJob = new Job({ name: 'clock', everyMs: lookEveryMs, run: () => this.look() })
  readonly jobs = [
    this.#clockJob,
    new Job({
      name: 'time-server',
      everyMs: askServerEveryMs,
      runsAtStart: true,
      run: () => this.#askServer(),
    }),
  ]
  /** What somebody at the machine set the clock to, when it was taken. */
  #heeded: number | null = null
  #server: TimeView['timeServer'] = 'none'

  constructor(options: TimekeeperOptions, machine = { paths: appliancePaths(), run: runTool }) {
    this.#o = options
    this.#paths = machine.paths
    this.#run = machine.run
  }

  stop(): void {
    this.#keep()
  }

  async look(): Promise<void> {
    const { clock, alerts, directory, machineClock } = this.#o
    clock.look()
    const alert = clockAlert({
      facility: clock.now(),
      clocks: clock.read,
      own: machineClock.now(),
      certain: clock.certain(),
      keepsSome: [...directory.channels.values()].some(
        (channel) => retentionDaysOf(directory, channel) !== null || filesKeptFrom(directory, channel) > 0,
      ),
    })
    if (alert === null) alerts.clear('clock')
    else alerts.raise(alert.level, 'clock', alert.message)
    await this.#heedMachine()
    await this.#tell()
  }

  async read(): Promise<TimeView> {
    const { clock, machineClock } = this.#o
    const canSet = installs(this.#paths) === 'image'
    return {
      facility: clock.now(),
      clock: machineClock.now(),
      clocks: clock.read,
      certain: clock.certain(),
      timeServer: this.#server,
      canSet,
      advice: canSet ? null : 'Set the clock on the machine, for example with: sudo timedatectl set-time',
    }
  }

  /** @throws HoldfastError `conflict` when the clocks say something else */
  async confirm({ at }: TimeInput, caller: Caller): Promise<TimeView> {
    const { clock, proposer } = this.#o
    const reported = clock.read
    if (Math.abs(reported - at) > sameTimeMs)
      throw new HoldfastError(
        'conflict',
        msg`The node's clock shows ${utcValue(reported)}, not ${utcValue(at)}. Set the clock first.`,
      )
    await proposer.propose('time.confirm', callerActor(caller), { at: Math.round(reported) })
    return this.read()
  }

  /** @throws HoldfastError `conflict` where the node cannot set the clock of its machine */
  async set(value: TimeInput, caller: Caller): Promise<TimeView> {
    const { machineClock } = this.#o
    const { canSet, advice } = await this.read()
    if (!canSet) throw new HoldfastError('conflict', `This node cannot set the clock. ${advice}`)
    const [askedMs, until] = [machineClock.monotonic(), machineClock.monotonic() + setClockMs]
    await requestClock(this.#paths, value.at)
    const isSet = () =>
      Math.abs(machineClock.now() - value.at - (machineClock.monotonic() - askedMs)) < sameTimeMs
    while (!isSet()) {
      if (machineClock.monotonic() > until)
        throw new HoldfastError('internal', "The clock could not be set. Check the machine's system log.")
      await sleep(200)
    }
    return this.confirm({ at: Math.round(machineClock.now()) }, caller)
  }

  /** A person has confirmed the time, here or at another node. */
  #changed(keys: readonly SettingKey[]): void {
    if (!keys.includes('time.confirmed')) return
    const { clock, directory } = this.#o
    const { at } = directory.settings.get('time.confirmed')
    if (Math.abs(clock.read - at) <= sameTimeMs) clock.confirm()
  }

  /** Somebody at the machine has set its clock: that person is believed like one in the browser. */
  async #heedMachine(): Promise<void> {
    const { clock, proposer } = this.#o
    const at = clockSetAtMachine(this.#paths)
    if (at === null || at === this.#heeded) return
    if (Math.abs(clock.read - at) <= sameTimeMs)
      await proposer.propose(
        'time.confirm',
        { ...systemActor, name: 'console' },
        { at: Math.round(clock.read) },
      )
    this.#heeded = at
  }

  async #askServer(): Promise<void> {
    const { clock, machineClock } = this.#o
    this.#server = await timeServerState(this.#run, machineClock.now())
    clock.hasServer = this.#server === 'reached'
    this.#clockJob.wake()
  }

  async #tell(): Promise<void> {
    const { directory, folder, clock, proposer } = this.#o
    const node = folder.identity.nodeId
    if (!directory.nodes.has(node)) return
    const told = directory.settings.get('time')?.[node]
    const [now, certain] = [clock.now(), clock.certain()]
    const isNew = (value: number, before = 0) => value < before || value - before >= tellEveryMs
    if (!isNew(now, told?.now) && !isNew(certain, told?.certain)) return
    this.#keep()
    await proposer.propose('time.tell', systemActor, { node, now, certain })
  }

  #keep(): void {
    const { values, clock } = this.#o
    keepTime(values, clock.keep())
  }
}
