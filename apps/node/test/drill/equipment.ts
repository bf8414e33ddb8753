/** rsyslog and Alertmanager. Both queue and retry while their node is down. */
import { appendFileSync, mkdtempSync } from 'node:fs'
import { join } from 'node:path'
import { freePort } from '../free-ports.ts'
import type { RunContext } from './run-context.ts'
import type { Endpoint } from './setups.ts'

export const inFlightMs = 3000

export class Rsyslog {
  readonly #run: RunContext
  readonly #input: string
  #pause: Promise<unknown> = Promise.resolve()

  constructor(run: RunContext, { name, node, syslogPort }: Endpoint) {
    this.#run = run
    this.#input = run.file(`${name}-panel.log`, '')
    const config = `
      global(workDirectory="${mkdtempSync(join(run.folder, 'rsyslog-'))}")
      module(load="imfile")
      input(type="imfile" file="${this.#input}" tag="plc" needParse="on" ruleset="forward")
      ruleset(name="forward") {
        action(type="omfwd" target="${new URL(node.url).hostname}" port="${syslogPort}" protocol="tcp" TCP_Framing="octet-counted"
          template="RSYSLOG_SyslogProtocol23Format" queue.type="LinkedList"
          action.resumeRetryCount="-1" action.resumeInterval="1" action.resumeIntervalMax="2")
      }
      action(type="omfile" file="/dev/stderr")\n`
    run
      .spawn('rsyslogd', ['-n', '-iNONE', '-f', run.file(`${name}-rsyslog.conf`, config)])
      .stderr.on('data', (text) => run.note(`rsyslog at ${name}: ${text}`))
  }

  /** @param severity of RFC 5424: 0 is an emergency, and 5 a notice */
  async log(host: string, severity: number, text: string): Promise<void> {
    await this.#pause
    this.logNow(host, severity, text)
  }

  /** Also during a pause. */
  logNow(host: string, severity: number, text: string): void {
    appendFileSync(this.#input, `<${8 + severity}>1 ${new Date().toISOString()} ${host} plc - - - ${text}\n`)
  }

  /** Syslog has no acknowledgement, so no receiver can keep a line that is in flight when it is killed. */
  async pauseFor(kill: () => Promise<unknown>): Promise<void> {
    this.#pause = this.#run.sleep(inFlightMs).then(kill)
    await this.#pause
  }
}

/** @returns a function that fires or resolves an alert */
export async function startAlertmanager(run: RunContext, { name, node }: Endpoint, url: string) {
  const webhook = {
    url,
    send_resolved: true,
    http_config: { tls_config: { ca_file: run.file(`${name}.pem`, node.ca) } },
  }
  const config = {
    route: {
      receiver: 'holdfast',
      group_by: ['alertname'],
      group_wait: '0s',
      group_interval: '2s',
      repeat_interval: '90s',
    },
    receivers: [{ name: 'holdfast', webhook_configs: [webhook] }],
    global: { resolve_timeout: '24h' },
  }
  const address = `127.0.0.1:${await freePort()}`
  run
    .spawn('prometheus-alertmanager', [
      `--config.file=${run.file(`${name}-alertmanager.yml`, JSON.stringify(config))}`,
      `--storage.path=${mkdtempSync(join(run.folder, 'alertmanager-'))}`,
      `--web.listen-address=${address}`,
      '--cluster.listen-address=',
    ])
    .stderr.resume()
  await run.retry(() => fetch(`http://${address}/-/ready`))
  return async (labels: Record<string, string>, summary: string, state: 'firing' | 'resolved') => {
    const alert = { labels, annotations: { summary }, ...(state === 'resolved' && { endsAt: new Date() }) }
    const reply = await fetch(`http://${address}/api/v2/alerts`, {
      method: 'POST',
      headers: { 'content-type': 'application/json' },
      body: JSON.stringify([alert]),
    })
    if (!reply.ok) throw new Error(`Alertmanager answered ${reply.status}: ${await reply.text()}`)
  }
}
