/** A bridge stands in for a bond, because not every test kernel has the bonding driver. */
import { expect, test } from 'vitest'
import { Lab } from './lab.ts'
import { LabCluster } from './lab-cluster.ts'
import { LabSharedAddress } from './shared-address.ts'

const guard = { timeout: 90_000, interval: 300 }

test('the shared address and mDNS follow a node to a new or recreated interface', {
  tags: 'full',
  timeout: 600_000,
}, async () => {
  await using lab = await Lab.create({ nodes: 2 })
  const cluster = await LabCluster.create(lab, {
    flags: ['--raft-election-ms', '3000', '--raft-heartbeat-ms', '300'],
  })
  await using shared = await LabSharedAddress.start(cluster)
  const onAll = async (...args: string[]) =>
    await Promise.all(cluster.nodes.map(({ host }) => lab.run(host, ['ip', ...args])))
  const countOn = async (object: string, text: string) =>
    (await onAll(object, 'show', 'dev', 'bond0')).filter((shown) => shown.includes(text)).length

  for (const removal of ['address flush dev eth0', 'link delete bond0']) {
    for (const { host } of cluster.nodes) {
      const [{ address: mac }] = JSON.parse(await lab.run(host, ['ip', '-json', 'link', 'show', 'eth0']))
      const commands = [
        removal,
        `link add bond0 address ${mac} type bridge`,
        'link set eth0 master bond0',
        'link set bond0 up',
        `address add ${lab.address(host)}/24 dev bond0`,
      ]
      await lab.run(host, ['ip', '-batch', '-'], `${commands.join('\n')}\n`)
    }
    await expect.poll(() => countOn('address', `${shared.address}/32`), guard).toBe(1)
    await expect.poll(() => countOn('maddress', '224.0.0.251'), guard).toBe(2)
  }
})
