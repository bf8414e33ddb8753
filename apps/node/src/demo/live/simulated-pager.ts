/** A phone with the ntfy app: it keeps its subscription open, so its owner can be rung. */
import { once } from 'node:events'
import type { IncomingMessage } from 'node:http'
import { get } from 'node:https'
import { credentialHash, thumbprintOf, topicOf } from '../../services/alarms/pagers/pager-credential.ts'
import { tlsClientOptions } from '../../trust/tls-client.ts'
import type { Simulation, Site } from './simulation.ts'

const reconnectMs = [1000, 3000] as const

/** Resolves once the pager is connected. It reconnects until the node refuses it, as after a revocation. */
export async function connectPager(
  site: Site,
  simulation: Simulation,
  login: { user: string; password: string },
): Promise<void> {
  const { user, password } = login
  const url = `${site.url}/${topicOf(thumbprintOf(credentialHash(user, password)))}/json`
  const tls = tlsClientOptions({ ca: site.trust.ca })
  const request = get(url, { ...tls, auth: `${user}:${password}`, agent: false })
  const close = () => request.destroy()
  simulation.signal.addEventListener('abort', close)
  const closed = new Promise<void>((resolve) => request.on('error', () => {}).on('close', resolve)).then(() =>
    simulation.signal.removeEventListener('abort', close),
  )
  const [response] = (await once(request, 'response')) as [IncomingMessage]
  response.on('error', () => {}).resume()
  if (response.statusCode !== 200)
    throw new Error(`The node refused the pager of ${user} with status ${response.statusCode}.`)
  simulation.spawn(async () => {
    await closed
    await simulation.pause(reconnectMs)
    await connectPager(site, simulation, login)
  })
}
