/** How long etcd's log takes to reach the disk, by etcd's own metrics. */
import { request } from 'node:https'
import type { EtcdCredentials } from './etcd-client.ts'

/** The text is some 70 KB, so it is not asked for more often. */
export const flushSampleMs = 5000
const patienceMs = 3000
/** More than etcd ever says; what is beyond is not read. */
const maxCharacters = 1_000_000
const wanted = /^etcd_disk_wal_fsync_duration_seconds_(sum|count) (\S+)$/gm

export class FlushTimes {
  /** Mean of the last seconds, ms; null: not known, or nothing was written. */
  latestMs: number | null = null
  readonly #port: number
  readonly #credentials: () => EtcdCredentials
  #before = { sum: 0, count: 0 }

  constructor(port: number, credentials: () => EtcdCredentials) {
    this.#port = port
    this.#credentials = credentials
  }

  async sample(): Promise<void> {
    const text = await metrics(this.#port, this.#credentials()).catch(() => '')
    const now = { sum: 0, count: 0 }
    for (const [, name, value] of text.matchAll(wanted)) now[name as 'sum' | 'count'] = Number(value)
    const { sum, count } = this.#before
    this.#before = now
    // etcd that has restarted counts from the beginning.
    const flushes = now.count - count
    this.latestMs = flushes > 0 ? ((now.sum - sum) / flushes) * 1000 : null
  }
}

function metrics(port: number, { ca, certificate, key }: EtcdCredentials): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { host: '127.0.0.1', port, path: '/metrics', ca, cert: certificate, key }
    const asked = request(
      { ...options, signal: AbortSignal.timeout(patienceMs), servername: 'localhost' },
      (response) => {
        let text = ''
        response.setEncoding('utf8')
        response.on('data', (chunk: string) => {
          if (text.length < maxCharacters) text += chunk
        })
        response.on('end', () => resolve(text))
        response.on('error', reject)
      },
    )
    asked.on('error', reject)
    asked.end()
  })
}
