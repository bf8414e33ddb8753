/** The simulated people: 2 shifts of operators, supervisors, the crew of the duty scenarios, and 1 person at the screen. */
import type { Browser } from '@playwright/test'
import { crew } from '../guarantees/duty/stage.ts'
import { testPassword } from '../harness.ts'
import { Pager } from './pager.ts'
import type { Random } from './random.ts'
import type { RunContext } from './run-context.ts'
import { Screen } from './screen.ts'
import { Script } from './script.ts'
import type { ChannelName, Endpoint, Setup } from './setups.ts'

const operatorChannels = ['plant', 'muster', 'field'] as const
const dispatcher = 'dispatcher'

export class Staff {
  readonly script = new Script()
  readonly pagers: Pager[] = []
  screen!: Screen
  onDuty = ['day1', 'day2']
  #offDuty = ['night1', 'night2']
  /** The operators and the dispatcher. Supervisors only receive escalations. */
  readonly recipients = [...this.onDuty, ...this.#offDuty, dispatcher]
  readonly #ids = new Map<string, string>()
  readonly #endpoints = new Map<string, Endpoint>()
  readonly #run: RunContext
  readonly #setup: Setup

  constructor(run: RunContext, setup: Setup) {
    this.#run = run
    this.#setup = setup
  }

  get #api() {
    return this.#setup.endpoints[0].owner.api
  }

  async start(browser: Browser, random: Random): Promise<void> {
    const { endpoints, channels, failover } = this.#setup
    const common = { run: this.#run, script: this.script, browser, isAtSharedAddress: failover !== undefined }
    const supervisors = ['supervisor1', 'supervisor2']
    for (const name of [...this.recipients, ...supervisors, ...crew])
      this.#ids.set(
        name,
        (await this.#api.people.add.mutate({ name, role: 'member', password: testPassword })).id,
      )
    await this.#join(this.onDuty, operatorChannels)
    await this.#join(supervisors, ['supervisors'])
    await this.#join([dispatcher], ['plant', 'muster', 'control'])
    // `control` does not escalate, so that only the screen can close its alarms.
    for (const channel of operatorChannels) {
      await this.#api.alarmPolicy.set.mutate({ channel, steps: [{ channels: [channels.supervisors] }] })
      this.#run.ledger.record('policy', { channel })
    }
    for (const [index, person] of [...this.onDuty, ...this.#offDuty, ...supervisors, ...crew].entries()) {
      const endpoint = endpoints[index % endpoints.length] as Endpoint
      this.#endpoints.set(person, endpoint)
      const { api } = await this.#run.retry(() => endpoint.node.signIn(person))
      const credential = await api.pagers.add.mutate({ name: 'Phone' })
      await this.#run.retry(() => this.#api.devices.approve.mutate({ id: credential.id }))
      this.pagers.push(new Pager({ ...common, endpoint, person, credential, random: random.fork() }))
    }
    this.screen = await Screen.open(
      browser,
      { ...common, endpoint: endpoints.at(-1) as Endpoint, person: dispatcher },
      (await failover?.holder())?.url,
    )
  }

  /** The address that the person's pager uses. */
  endpointOf(person: string): Endpoint {
    return this.#endpoints.get(person) as Endpoint
  }

  /** The checker excuses a disconnected device, so the drill has to notice one that never returns. */
  async expectConnected(): Promise<void> {
    const missing = () => [...this.pagers, this.screen].filter(({ isConnected }) => !isConnected)
    if (!(await this.#run.waitFor(() => missing().length === 0, 60_000)))
      throw new Error(`Not connected: ${missing().map(({ name }) => name)}`)
  }

  async changeShift(): Promise<void> {
    const members = this.onDuty
    await this.#join(this.#offDuty, operatorChannels)
    this.onDuty = this.#offDuty
    this.#offDuty = members
    this.#record(members, operatorChannels, false)
    for (const channel of operatorChannels)
      await this.#run.retry(() =>
        this.#api.channels.removeMembers.mutate({ id: this.#setup.channels[channel], members }),
      )
  }

  async suspend(person: string, durationMs: number): Promise<void> {
    const id = this.#ids.get(person) ?? ''
    this.#record([person], operatorChannels, false)
    await this.#run.retry(() => this.#api.people.suspend.mutate({ id }))
    await this.#run.sleep(durationMs)
    await this.#run.retry(() => this.#api.people.resume.mutate({ id }))
    this.#record([person], operatorChannels, true)
  }

  async #join(members: string[], channels: readonly ChannelName[]): Promise<void> {
    for (const channel of channels) {
      await this.#run.retry(() =>
        this.#api.channels.addMembers.mutate({ id: this.#setup.channels[channel], members }),
      )
      this.#record(members, [channel], true)
    }
  }

  #record(people: string[], channels: readonly ChannelName[], isActive: boolean): void {
    for (const person of people)
      for (const channel of channels) this.#run.ledger.record('member', { person, channel, isActive })
  }
}
