import { expect, test } from 'vitest'
import { macs, NetworkMachine, staticCard } from '../../../machine/network/network-fixture.ts'
import { saveCards } from '../../../machine/network/saved-network.ts'
import { cardFindings } from './card-alerts.ts'

test('only a bonded card without a link raises an alert', async () => {
  using machine = new NetworkMachine()
  await saveCards(machine.paths, [staticCard('eno1', '10.0.0.5/24', { backups: [macs.eno2] })], machine.run)
  machine.joinBond(['eno1', 'eno2'], 'eno1')
  expect(cardFindings(machine.paths)).toEqual([])
  machine.setAttributes('eno2', { carrier: 0 })
  expect(cardFindings(machine.paths)).toMatchObject([{ code: 'bond-link:eno2' }])
})

test('a replaced card with a static address raises an alert until the settings are saved', async () => {
  using machine = new NetworkMachine()
  const card = staticCard('eno1', '10.0.0.5/24')
  await saveCards(machine.paths, [card], machine.run)
  expect(cardFindings(machine.paths)).toEqual([])
  const mac = '52:54:00:aa:bb:cc'
  machine.setAttributes('eno1', { address: mac })
  expect(cardFindings(machine.paths)).toMatchObject([
    { code: 'card-replaced', message: { values: ['10.0.0.5/24'] } },
  ])
  await saveCards(machine.paths, [{ ...card, mac }], machine.run)
  expect(cardFindings(machine.paths)).toEqual([])
})
