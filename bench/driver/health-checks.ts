import { get } from 'node:https'
import { setTimeout as sleep } from 'node:timers/promises'
import { BenchError } from '../lib/bench-error.ts'
import { loopback } from '../lib/network.ts'

const intervalMs = 500

/** Requests `/readyz` on a new connection each time, as a load balancer does, until `until` settles. */
export async function slowestHealthCheckMs(port: number, until: Promise<unknown>): Promise<number> {
  let isOver = false
  const stop = () => {
    isOver = true
  }
  until.then(stop, stop)
  let slowestMs = 0
  while (!isOver) {
    const startedAt = performance.now()
    const status = await check(port)
    if (status !== 200) throw new BenchError(`/readyz failed during the storm: ${status}`)
    slowestMs = Math.max(slowestMs, performance.now() - startedAt)
    await sleep(intervalMs)
  }
  return slowestMs
}

/** The status code, or the message of a connection error. */
function check(port: number): Promise<number | string | undefined> {
  // The certificate was made for this run, on this machine.
  const options = { host: loopback, port, path: '/readyz', agent: false, rejectUnauthorized: false }
  return new Promise((resolve) => {
    get(options, (response) => resolve(response.resume().statusCode)).on('error', ({ message }) =>
      resolve(message),
    )
  })
}
