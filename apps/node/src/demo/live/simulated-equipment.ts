/** The equipment's live traffic: reports through webhooks, and an occasional fault that the duty electrician takes. */
import { heartbeatPath } from '@holdfast/api/contract/heartbeats'
import { type Equipment, equipment, faultySources, weatherMast } from '../equipment.ts'
import type { Secrets } from '../history/site-history.ts'
import { pick } from '../wording.ts'
import type { SimulatedPerson } from './simulated-person.ts'
import type { Simulation, Site } from './simulation.ts'

/** Minimum and maximum, in ms. */
const pace = {
  reports: [45_000, 75_000],
  weather: [420_000, 480_000],
  betweenFaults: [600_000, 1_800_000],
  untilAcknowledged: [15_000, 40_000],
  untilCleared: [60_000, 180_000],
} as const

interface Posted {
  channel: string
  seq: number
}

export class SimulatedEquipment {
  private readonly site: Site
  private readonly simulation: Simulation
  private readonly secrets: Secrets

  constructor(site: Site, simulation: Simulation, secrets: Secrets) {
    this.site = site
    this.simulation = simulation
    this.secrets = secrets
  }

  /** Resolves once each source has reported. @param electricians those who may be on duty for the faults */
  async start(electricians: readonly SimulatedPerson[]): Promise<void> {
    const { simulation } = this
    const sources = equipment.filter(({ name }) => name in this.secrets)
    for (const source of sources)
      simulation.every(source === weatherMast ? pace.weather : pace.reports, () => this.report(source))
    simulation.every(pace.betweenFaults, () => this.fault(electricians))
    await Promise.all(sources.map((source) => simulation.attempt(() => this.report(source))))
  }

  /** Posts the text to the source's webhook, where its rules decide. */
  async post(source: Equipment, text: string): Promise<Posted> {
    return (await (await this.request(source, `/hooks/${source.channel}`, text)).json()) as Posted
  }

  private report(source: Equipment): Promise<unknown> {
    return source.status
      ? this.post(source, source.status(Date.now()))
      : this.request(source, `${heartbeatPath}/${this.secrets[source.name]}`, '')
  }

  private async fault(electricians: readonly SimulatedPerson[]): Promise<void> {
    const { simulation } = this
    const source = pick(simulation.random, faultySources)
    const { channel, seq } = await this.post(source, source.fault.text)
    try {
      await simulation.pause(pace.untilAcknowledged)
      for (const person of electricians) await person.takeIfOnDuty(channel, seq)
      await simulation.pause(pace.untilCleared)
    } finally {
      // Also at a stop, so that a kept folder does not start with an overdue alarm.
      await this.post(source, source.fault.allClear)
    }
  }

  private async request({ name }: Equipment, path: string, body: string): Promise<Response> {
    const headers = { authorization: `Bearer ${this.secrets[name]}`, 'content-type': 'text/plain' }
    const response = await this.site.fetch(this.site.url + path, { method: 'POST', headers, body })
    if (!response.ok) throw new Error(`The node refused a report of ${name}: ${await response.text()}`)
    return response
  }
}
