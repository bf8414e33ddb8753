import { execFile, spawnSync } from 'node:child_process'
import { promisify } from 'node:util'
import { expect, test } from 'vitest'

const hasNamespaces = spawnSync('unshare', ['-Urn', 'ip', 'link']).status === 0

/** Runs in a network namespace of its own, where it removes the addresses of 3 of its 4 clients. */
const program = `
import { execSync } from 'node:child_process'
import { once } from 'node:events'
import { connect, createServer } from 'node:net'
import { setTimeout as sleep } from 'node:timers/promises'
import { DeadPeers } from '${new URL('./dead-peers.ts', import.meta.url)}'
const peers = new DeadPeers()
execSync('ip link set lo up && ip addr add 198.51.100.2/32 dev lo && ip addr add 198.51.100.1/32 dev lo && ip addr add 2001:db8::2/128 dev lo nodad')
async function open(listen, host, localAddress) {
  const server = createServer().listen(0, listen)
  await once(server, 'listening')
  connect({ host, port: server.address().port, localAddress }).on('error', () => {})
  const [socket] = await once(server, 'connection')
  peers.watch(socket)
  return socket
}
const slow = await open('0.0.0.0', '127.0.0.1', '127.0.0.1')
const gone = [await open('0.0.0.0', '198.51.100.1', '198.51.100.2'), await open('::', '198.51.100.1', '198.51.100.2'), await open('::', '::1', '2001:db8::2')]
execSync('ip addr del 198.51.100.2/32 dev lo && ip addr del 2001:db8::2/128 dev lo')
slow.write(Buffer.alloc(16e6))
for (const socket of gone) socket.write('keepalive')
while (!gone.every((socket) => socket.destroyed)) await sleep(200).then(() => peers.check())
console.log(slow.destroyed ? 'cut' : 'open')
process.exit()
`

test.runIf(hasNamespaces)(
  'cuts vanished IPv4 and IPv6 peers, but not one that only stops reading',
  async () => {
    const args = ['-Urn', process.execPath, '--input-type=module', '-e', program]
    const { stdout } = await promisify(execFile)('unshare', args, { timeout: 25_000 })
    expect(stdout).toBe('open\n')
  },
)
