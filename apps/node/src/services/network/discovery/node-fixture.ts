/** A process that is nothing but discovery. Prints its state as one line of JSON, again and again, until it is ended. */
import { defaultDiscoverySettings } from '@holdfast/api/contract/discovery'
import { Discovery } from './discovery.ts'
import { testIdentity } from './identity-fixture.ts'

const { name, settings, other, host } = JSON.parse(process.argv[2] ?? '{}') as {
  name: string
  settings?: object
  host?: string
  /** A node that cannot be heard here. */
  other?: { name: string; address: string }
}
const behind = other && { ...(await testIdentity(other.name)), addresses: [other.address] }

const log = (fields: object, message: string) =>
  process.stderr.write(`${message} ${JSON.stringify(fields)}\n`)
const discovery = new Discovery({
  ...(await testIdentity(name)),
  settings: { ...defaultDiscoverySettings, ...settings },
  ...(host && { host }),
  log: { info: log, warn: log, debug: log },
  ...(behind && { others: () => [behind] }),
  intervals: { beaconMs: 500, mdnsQueryMs: 2_000, rescanMs: 1_000 },
})
await discovery.start()
const report = setInterval(() => {
  process.stdout.write(`${JSON.stringify({ peers: discovery.peers(), state: discovery.state() })}\n`)
}, 200)
process.once('SIGTERM', async () => {
  clearInterval(report)
  await discovery.stop()
  process.exit(0)
})
