/**
 * The OVA's own disk, on a LAN with public addresses. QEMU has no LSI Logic Parallel controller (driver mptspi), so the
 * test uses the SAS controller of the same Fusion-MPT family, and then VMware's paravirtual one.
 */
import { once } from 'node:events'
import { readdirSync, rmSync } from 'node:fs'
import { type AddressInfo, createServer } from 'node:net'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { built, testFolder } from './built.ts'
import { setUpWithMessage, untilReady } from './node-over-https.ts'
import { must } from './programs.ts'
import { overlayOf, Vm } from './vm.ts'

/** A hang guard. */
const bootSeconds = 900
/** A documentation address (RFC 5737), which the firewall treats as public. */
const receiver = '198.51.100.9:8200'
const tlsHandshake = 22

test('the OVA’s disk boots from SCSI controllers, and its node reaches a server with a public address', async () => {
  const folder = testFolder('ova')
  await must(['tar', '-xf', built('.ova'), '-C', folder])
  const vmdk = join(folder, readdirSync(folder).find((name) => name.endsWith('.vmdk'))!)
  const received: Buffer[] = []
  const server = createServer((socket) => socket.on('data', (chunk: Buffer) => received.push(chunk)))
  onTestFinished(() => void server.close())
  await once(server.listen(0, '127.0.0.1'), 'listening')
  const { port } = server.address() as AddressInfo
  {
    await using vm = await Vm.start({
      name: 'ova',
      folder,
      disk: overlayOf(vmdk, join(folder, 'disk.qcow2'), 32),
      controller: 'mptsas1068',
      network: `net=198.51.100.0/24,guestfwd=tcp:${receiver}-tcp:127.0.0.1:${port}`,
    })
    const client = await setUpWithMessage(vm, folder, 'Berth 4 is free')
    await client.run('webhook', 'push', 'traffic', `https://${receiver}/`)
    await client.run('send', 'traffic', 'Berth 5 is free')
    await expect.poll(() => received[0]?.[0], { timeout: bootSeconds * 1000 }).toBe(tlsHandshake)

    await vm.powerOn({ controller: 'pvscsi' })
    await untilReady(vm, bootSeconds)
    expect(await client.run('tail', 'traffic', '--since', '0', '--no-follow')).toContain('Berth 5 is free')
  }
  rmSync(folder, { recursive: true, force: true })
})
