import { devicesQuery } from '@holdfast/api/contract/devices'
import { expect, test } from 'vitest'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { DeviceQueries } from './queries.ts'

const [anna, ben] = [idOf('p', 2), idOf('p', 3)]
const offline = {
  ofDevice: () => 'offline' as const,
  deviceSeenAt: () => 7,
  connectedDevices: () => new Set<string>(),
}

/** Beside the fixture's pending phone of Anna: two devices of Ben, of which one is revoked. */
function registry(): TestMachine {
  const machine = new TestMachine().setUp().populate()
  const enrol = (n: number, name: string) =>
    machine.control('device.enrol', {
      id: idOf('d', n),
      personId: ben,
      name,
      platform: 'Linux',
      thumbprint: `key${n}`,
      publicKey: '{"kty":"EC"}',
      certificate: { pem: 'pem', serial: '0a', expiresAt: 1e12 },
    })
  enrol(2, 'Desk 100%')
  enrol(3, 'Tablet')
  machine.control('device.update', { id: idOf('d', 2), tags: ['night shift'] })
  machine.control('device.revoke', { id: idOf('d', 3), reason: '' })
  return machine
}

test('lists devices newest first, by page, status, person and text', () => {
  using machine = registry()
  const queries = new DeviceQueries(machine.db, offline)
  const names = (query: unknown) => {
    const { rows, total } = queries.list(devicesQuery.parse(query))
    return [rows.map((row) => row.name), total]
  }
  expect(names(undefined)).toEqual([['Tablet', 'Desk 100%', 'phone'], 3])
  expect(names({ limit: 1, offset: 1 })).toEqual([['Desk 100%'], 3])
  expect(names({ status: 'revoked' })).toEqual([['Tablet'], 1])
  expect(names({ person: anna })).toEqual([['phone'], 1])
  expect(names({ text: 'TAB' })).toEqual([['Tablet'], 1])
  expect(names({ text: 'night' })).toEqual([['Desk 100%'], 1])
  expect(names({ text: 'ben', status: 'approved' })).toEqual([['Desk 100%'], 1])
  // Text is taken literally, with no wildcards.
  expect(names({ text: '%' })).toEqual([['Desk 100%'], 1])
})

test('gives the list no more than it shows, and one device with its certificate', () => {
  using machine = registry()
  const queries = new DeviceQueries(machine.db, offline)
  const [row] = queries.list(devicesQuery.parse({ text: 'desk' })).rows
  expect(row).toEqual({
    id: idOf('d', 2),
    personId: ben,
    personName: 'ben',
    personRole: 'helpdesk',
    name: 'Desk 100%',
    platform: 'Linux',
    site: 'main',
    status: 'approved',
    thumbprint: 'key2',
    serial: '0a',
    tags: ['night shift'],
    expiresAt: 1e12,
    enrolledAt: expect.any(Number),
    decidedAt: expect.any(Number),
    decidedBy: expect.any(String),
    lastSeenAt: 7,
    presence: 'offline',
    personDisplayName: expect.any(String),
    approvalCode: expect.stringMatching(/^[\d ]{24}$/),
    lastConnection: null,
    offlineAlertMinutes: null,
  })
  expect(queries.get(idOf('d', 2))).toEqual({ ...row, certificate: 'pem', publicKey: '{"kty":"EC"}' })
  expect(queries.ofPerson(ben)).toContainEqual({ ...row, certificate: 'pem' })
  expect(queries.get(idOf('d', 9))).toBeNull()
})
