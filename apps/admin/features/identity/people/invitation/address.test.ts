import { expect, test } from 'vitest'
import { invitationAddress } from './address.ts'

test.each([
  ['https://10.0.0.5:7443', 'node.harbour.internal', 'https://10.0.0.5:7443'],
  ['https://chat.example.org', 'node.harbour.internal', 'https://chat.example.org'],
  ['https://localhost:7443', 'node.harbour.internal', 'https://node.harbour.internal:7443'],
  ['https://[::1]', 'node.harbour.internal', 'https://node.harbour.internal'],
  ['https://127.0.0.1:7443', null, 'https://127.0.0.1:7443'],
])('opened at %s with the node name %s, an invitation shows %s', (origin, host, address) => {
  expect(invitationAddress(origin, host)).toBe(address)
})

test('an invitation shows the shared address instead of a member', () => {
  expect(invitationAddress('https://10.0.0.5:7443', null, '10.0.0.50')).toBe('https://10.0.0.50:7443')
})
