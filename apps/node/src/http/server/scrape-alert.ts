/** Warns when a scraper on the node's own machine is refused at /metrics. */

import type { IncomingMessage } from 'node:http'
import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type { Alerts } from '../../platform/alerts.ts'
import { isLoopback } from '../../platform/networks.ts'
import { provenance } from '../request.ts'
import { clientAddress } from './client-address.ts'

const code = 'metrics-refused'
/** The alert clears after this time without a refusal; usual scrape intervals are far shorter. */
export const scrapeAlertMs = 15 * 60_000
const proxyHeaders = ['forwarded', 'x-forwarded-for', 'x-real-ip', 'via']

export class ScrapeAlert {
  readonly #alerts: Pick<Alerts, 'raise' | 'clear'>
  readonly #remedy: NodeText
  /** Runs while the alert is raised. */
  #timer: NodeJS.Timeout | null = null

  /** @param hasToken whether metricsTokenFile is set */
  constructor(alerts: Pick<Alerts, 'raise' | 'clear'>, hasToken: boolean) {
    this.#alerts = alerts
    this.#remedy = hasToken
      ? msg`Configure the scraper to send the token in metricsTokenFile as "Authorization: Bearer".`
      : msg`Generate a metrics token on the Settings tab of the node, or set metricsTokenFile, and configure the scraper to send that token as "Authorization: Bearer".`
  }

  refused(request: IncomingMessage): void {
    if (!isLocalScraper(request)) return
    if (this.#timer !== null) return void this.#timer.refresh()
    this.#alerts.raise(
      'warning',
      code,
      joinTexts([msg`A scraper on this machine was refused at /metrics.`, this.#remedy]),
    )
    this.#timer = setTimeout(() => this.clear(), scrapeAlertMs).unref()
  }

  served(request: IncomingMessage): void {
    if (isLocalScraper(request)) this.clear()
  }

  clear(): void {
    if (this.#timer === null) return
    clearTimeout(this.#timer)
    this.#timer = null
    this.#alerts.clear(code)
  }
}

/** A local proxy or browser also connects from loopback, but on behalf of remote clients or pages. */
function isLocalScraper(request: IncomingMessage): boolean {
  return (
    isLoopback(clientAddress(request.socket)) &&
    proxyHeaders.every((name) => request.headers[name] === undefined) &&
    provenance(request) === 'silent'
  )
}
