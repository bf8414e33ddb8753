import { expect, test } from 'vitest'
import { type MachineFacts, screenLines } from './console-view.ts'

const facts: MachineFacts = {
  version: '0.1.0',
  slot: 'A',
  hostName: 'holdfast-461d',
  addresses: ['10.0.0.5'],
  port: 443,
  fault: null,
  readOnly: null,
  facility: null,
  nodeName: null,
  caFingerprint: Array.from({ length: 32 }, () => 'AB').join(':'),
  setup: null,
  setupCode: 'FAE4-XX9Z',
  encryption: 'none',
  update: null,
}

test('a set-up that was refused stands beside the code for a browser', () => {
  const lines = screenLines({ ...facts, setup: 'refused: The set-up is not valid at owner.' })
  expect(lines).toContain('  Set-up          refused: The set-up is not valid at owner.')
  expect(lines).toContain('  Set-up code     FAE4-XX9Z')
})

test('what others wrote makes no line of its own and does not drive the terminal', () => {
  const forged = 'x\n  CA fingerprint  00:11\x1b[2J\r'
  const lines = screenLines({
    ...facts,
    hostName: forged,
    fault: forged,
    facility: forged,
    setup: forged,
    update: forged,
  })
  const text = lines.join('')
  expect(text).not.toMatch(/[\p{Cc}]/u)
  expect(text).toContain('\\x1b[2J')
  expect(lines.filter((line) => line.startsWith('  CA fingerprint'))).toHaveLength(1)
})

test('regression: a node that has lost its majority is not shown as well', () => {
  const state = (change: Partial<MachineFacts>) =>
    screenLines({ ...facts, ...change }).find((line) => line.includes('State'))
  expect(state({})).toMatch(/ serving$/)
  expect(state({ readOnly: 'This node cannot reach the other nodes.' })).toContain(
    'read-only: This node cannot reach the other nodes.',
  )
})

test('the certificate is shown until set-up, and a reminder of the set-up stick afterwards', () => {
  const machine = { ...facts, certificateFingerprint: 'CD:EF', hasSetupStick: true }
  const before = screenLines(machine).join('\n')
  const after = screenLines({ ...machine, setupCode: null, facility: 'Kaldvik' }).join('\n')
  expect(before).toMatch(/Certificate +CD:EF/)
  expect(before).not.toContain('Set-up stick')
  expect(after).not.toContain('CD:EF')
  expect(after).toMatch(/Set-up stick +remove it now/)
})
