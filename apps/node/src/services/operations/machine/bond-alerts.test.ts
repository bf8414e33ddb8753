import { expect, test } from 'vitest'
import { macs, NetworkMachine, staticCard } from '../../../machine/network/network-fixture.ts'
import { saveCards } from '../../../machine/network/saved-network.ts'
import { bondFindings } from './bond-alerts.ts'

test('only a bonded card without a link raises an alert', async () => {
  using machine = new NetworkMachine()
  await saveCards(machine.paths, [staticCard('eno1', '10.0.0.5/24', { backups: [macs.eno2] })], machine.run)
  machine.joinBond(['eno1', 'eno2'], 'eno1')
  expect(bondFindings(machine.paths)).toEqual([])
  machine.setAttributes('eno2', { carrier: 0 })
  expect(bondFindings(machine.paths)).toMatchObject([{ code: 'bond-link:eno2' }])
})
