/**
 * The program that lets a visitor try an alarm. 1 The visitor reacts with the bell or writes "alarm" · 2 the guide makes a source
 * report a fault through its webhook · 3 after the acknowledgement, a technician answers and the source sends its all-clear.
 */
import type { Client } from '@holdfast/api/client'
import { createApi } from '@holdfast/api/client/api'
import { connectNode } from '@holdfast/api/client/node'
import { alarmAck, trialChannel, trialSource } from '../equipment.ts'
import { triggerEmoji } from '../facility.ts'
import type { SimulatedEquipment } from './simulated-equipment.ts'
import type { SimulatedPerson } from './simulated-person.ts'
import type { Simulation, Site } from './simulation.ts'

/** Minimum and maximum, in ms. */
const pace = { poll: [500, 500], answer: [1500, 2500], repair: [8000, 8000] } as const
/** An ignored fault ends before its deadline, so that the site stays healthy. */
const faultMs = alarmAck.withinMs - 30_000

export interface GuideOptions {
  site: Site
  simulation: Simulation
  token: string
  equipment: SimulatedEquipment
  /** Answers after the acknowledgement. */
  technician: SimulatedPerson | undefined
}

export class Guide {
  private readonly o: GuideOptions
  private client: Client | null = null
  private triggers = 0

  constructor(options: GuideOptions) {
    this.o = options
  }

  async start(): Promise<void> {
    const { site, simulation, token } = this.o
    const client = connectNode({ urls: [site.url], token, program: 'demo guide', ...site.trust })
    this.client = client
    client.on('entry', ({ kind, body, data, from }) => {
      if (from === client.person?.id) return
      const isTrigger =
        kind === 'reaction'
          ? data?.emoji === triggerEmoji
          : kind === 'text' && data?.ack === undefined && /\balarm\b/i.test(body)
      if (isTrigger) simulation.spawn(() => this.runFault())
    })
    await client.live()
  }

  /** Empty if a visitor has removed the guide from its channel. */
  get channelId(): string {
    return [...(this.client?.channels.values() ?? [])].find(({ name }) => name === trialChannel)?.id ?? ''
  }

  stop(): void {
    this.client?.close()
  }

  /** A further trigger repeats the report and takes the fault over. */
  private async runFault(): Promise<void> {
    const { equipment, simulation, technician } = this.o
    const trigger = ++this.triggers
    const isCurrent = () => trigger === this.triggers
    const { channel } = await equipment.post(trialSource, trialSource.fault.text)
    try {
      if (!(await this.untilTaken(channel, isCurrent))) return
      technician?.typing(channel)
      await simulation.pause(pace.answer)
      await technician?.say(channel, 'A plug was loose at rack A. The temperature is falling again.', {})
      await simulation.pause(pace.repair)
    } finally {
      if (isCurrent()) await equipment.post(trialSource, trialSource.fault.allClear)
    }
  }

  /** Programs receive no alarm frames, so the guide asks for the state. */
  private async untilTaken(channel: string, isCurrent: () => boolean): Promise<boolean> {
    const { site, simulation, token } = this.o
    const api = createApi({ urls: [site.url], token, fetch: site.fetch })
    for (const endAt = Date.now() + faultMs; Date.now() < endAt && isCurrent();) {
      await simulation.pause(pace.poll)
      const { faults } = await api.alarms.faults.query({ channels: [channel], state: 'ringing' })
      if (faults.length === 0) return isCurrent()
    }
    return false
  }
}
