/** Messages and alarms through the Services, each on a new connection and without retries, and their comparison with the stored ones. */
import { request } from 'node:https'
import { hookAddress } from '@holdfast/api/contract/tokens'
import { createTransport } from 'nodemailer'
import { clientAddress, devices } from '../layout.ts'
import { type Installation, serviceUrl, smtpPort } from './installation.ts'
import { until } from './until.ts'

const kinds = ['message', 'webhook-alarm', 'mail-alarm'] as const
type Kind = (typeof kinds)[number]

/** The order of sending, 1 every `intervalMs`. */
const cycle: Kind[] = ['message', 'message', 'webhook-alarm', 'message', 'message', 'mail-alarm']
const intervalMs = 400
const sendTimeoutMs = 30_000
const ackWithinMs = 3_600_000

export interface Sent {
  kind: Kind
  /** The whole text, which is unique. */
  marker: string
  /** `confirmed`, `refused` for a refused connection, or another failure such as `HTTP 503` or `ECONNRESET`. */
  outcome: string
}

export interface Comparison {
  /** The markers that were confirmed but are not stored, or not as an alarm. */
  lost: string[]
  /** The markers that are stored more than once. */
  duplicated: string[]
}

export interface Report extends Comparison {
  sent: Sent[]
  /** The number of refused connections. */
  refused: number
}

export const markersIn = (text: string): string[] => text.match(/Reading R\d{6}/g) ?? []
export const isAlarm = ({ kind }: Sent): boolean => kind !== 'message'
export const isConfirmed = ({ outcome }: Sent): boolean => outcome === 'confirmed'

function failureOf(error: Error & { code?: string; responseCode?: number }): string {
  if (error.responseCode !== undefined) return `SMTP ${error.responseCode}`
  // nodemailer keeps the system's code only in the message.
  return `${error.code} ${error.message}`.includes('ECONNREFUSED') ? 'refused' : (error.code ?? error.message)
}

export class Traffic {
  readonly channelId: string
  readonly #installation: Installation
  readonly #hookUrl: string
  #count = 0

  private constructor(installation: Installation, channelId: string, hookUrl: string) {
    this.#installation = installation
    this.channelId = channelId
    this.#hookUrl = hookUrl
  }

  /** Creates the channel `traffic`, a webhook, and a device that sends mail. */
  static async create(installation: Installation): Promise<Traffic> {
    const api = await installation.api()
    const { id } = await api.channels.create.mutate({ name: 'traffic', kind: 'group' })
    const { token } = await api.tokens.create.mutate({ name: 'webhook', channels: [id], can: ['post'] })
    await api.tokens.create.mutate({
      name: 'chiller',
      channels: [id],
      can: ['post', 'device'],
      networks: [clientAddress],
      alarmRule: { ack: { withinMs: ackWithinMs, from: 'any' } },
    })
    return new Traffic(installation, id, hookAddress(serviceUrl, id, token))
  }

  /** Sends while `action` runs, and before and after it until each kind has been confirmed. Prints the report. */
  async during(action: () => Promise<unknown>): Promise<Report> {
    const sending: Promise<unknown>[] = []
    const sent: Sent[] = []
    const confirmEachKind = () => {
      const start = sent.length
      return until('a confirmation of each kind of traffic', () =>
        kinds.every((kind) => sent.slice(start).some((each) => each.kind === kind && isConfirmed(each))),
      )
    }
    const sendNext = () => {
      const each = this.#next(cycle[this.#count % cycle.length] as Kind)
      sent.push(each)
      sending.push(this.#deliver(each))
    }
    const timer = setInterval(sendNext, intervalMs)
    try {
      await confirmEachKind()
      await action()
      await confirmEachKind()
    } finally {
      clearInterval(timer)
      await Promise.all(sending)
      for (const [name, all] of Map.groupBy(sent, ({ kind, outcome }) => `${kind}, ${outcome}`))
        console.log(`${name}: ${all.length}`)
    }
    const refused = sent.filter(({ outcome }) => outcome === 'refused').length
    const { lost, duplicated } = await this.compare(sent)
    console.log(
      `Sent: ${sent.length}, refused connections: ${refused}, lost: ${lost.length}, duplicated: ${duplicated.length}`,
    )
    return { sent, refused, lost, duplicated }
  }

  sendOne(kind: Kind): Promise<Sent> {
    return this.#deliver(this.#next(kind))
  }

  #next(kind: Kind): Sent {
    return { kind, marker: `Reading R${String(++this.#count).padStart(6, '0')}`, outcome: 'pending' }
  }

  async #deliver(each: Sent): Promise<Sent> {
    return Object.assign(each, { outcome: await this.#send(each).catch(failureOf) })
  }

  /** Compares with the channel's history, which the command line reads. A confirmed mail may still be in a spool, so a loss is reported only after a wait. */
  async compare(sent: Sent[]): Promise<Comparison> {
    const isComplete = async () => (await this.#compareOnce(sent)).lost.length === 0
    await until('the confirmed traffic', isComplete).catch(() => {})
    return this.#compareOnce(sent)
  }

  async #compareOnce(sent: Sent[]): Promise<Comparison> {
    const lines = await this.#installation.shell('holdfast tail traffic --since 0 --no-follow --json')
    const entries: { kind: string; body?: string; data?: { ack?: object } }[] = lines
      .split('\n')
      .flatMap((line) => (line === '' ? [] : JSON.parse(line)))
    const stored = Map.groupBy(
      entries.filter(({ kind }) => kind === 'text'),
      ({ body = '' }) => markersIn(body)[0],
    )
    const copiesOf = ({ marker }: Sent) => stored.get(marker) ?? []
    const isStored = (each: Sent) => copiesOf(each).some(({ data }) => !isAlarm(each) || data?.ack)
    return {
      lost: sent.filter((each) => isConfirmed(each) && !isStored(each)).map(({ marker }) => marker),
      duplicated: sent.filter((each) => copiesOf(each).length > 1).map(({ marker }) => marker),
    }
  }

  async #send({ kind, marker }: Sent): Promise<string> {
    if (kind === 'mail-alarm') {
      const timeouts = { connectionTimeout: sendTimeoutMs, socketTimeout: sendTimeoutMs }
      const transport = createTransport({
        host: devices.address,
        port: smtpPort,
        ignoreTLS: true,
        ...timeouts,
      })
      await transport.sendMail({ from: 'chiller@example.lan', to: 'traffic@example.lan', subject: marker })
      return 'confirmed'
    }
    const url = kind === 'message' ? this.#hookUrl : `${this.#hookUrl}?ack=${ackWithinMs / 1000}s`
    const { ca } = this.#installation
    const options = { method: 'POST', ca, agent: false, signal: AbortSignal.timeout(sendTimeoutMs) }
    const status = await new Promise((resolve, reject) =>
      request(url, options, (response) => resolve(response.on('error', reject).resume().statusCode))
        .on('error', reject)
        .end(marker),
    )
    return status === 200 ? 'confirmed' : `HTTP ${status}`
  }
}
