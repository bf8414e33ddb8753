import { mkdirSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import type { FacilitySecurity, SecurityFinding } from '@holdfast/api/contract/security'
import { expect, test } from 'vitest'
import { NetworkMachine } from '../../../machine/network/network-fixture.ts'
import { facilityFindings, nodeFindings } from './findings.ts'
import { machineSecurity } from './machine-security.ts'

const dayMs = 86_400_000
const variable = 'sys/firmware/efi/efivars/SecureBoot-8be4df61-93ca-11d2-aa0d-00e098032b8c'
const levels = (findings: SecurityFinding[]) =>
  Object.fromEntries(findings.map(({ check, level }) => [check, level]))

async function machineWith(file: string, content: string) {
  using machine = new NetworkMachine()
  mkdirSync(dirname(join(machine.root, file)), { recursive: true })
  writeFileSync(join(machine.root, file), content)
  return await machineSecurity(machine.root, machine.paths.node)
}

test.each([
  ['on', variable, '\x06\0\0\0\x01'],
  ['off', variable, '\x06\0\0\0\0'],
  ['unknown', variable, ''],
  ['unknown', 'sys/firmware/efi/systab', ''],
  ['unknown', 'sys/firmware/fdt', ''],
  ['bios', 'sys/firmware/acpi/pm_profile', ''],
])('Secure Boot is %s with %s', async (secureBoot, file, content) => {
  expect(await machineWith(file, content)).toMatchObject({ secureBoot })
})

test('a damaged boot status is unknown, and never good', async () => {
  const machine = await machineWith('run/holdfast-boot.json', '{"encryption":"tpm"')
  const facts = {
    ...machine,
    version: '',
    certificateExpiresAt: dayMs,
    siteCertificate: null,
    certificateFileError: null,
    ports: [],
    destinations: [],
  }
  expect(levels(nodeFindings({ state: 'reported', facts }, { now: 0, isBehind: false }))).toMatchObject({
    encryption: 'unknown',
    'secure-boot': 'unknown',
    'boot-loader': 'unknown',
    certificate: 'warning',
  })
})

test.each([
  ['ok', null, []],
  ['warning', 'The cause.', []],
  ['warning', null, ['The cause.']],
])(
  'a valid site certificate is %s with the file error %s and the warnings %j',
  async (level, certificateFileError, certificateWarnings) => {
    const facts = {
      ...(await machineWith(variable, '')),
      version: '',
      certificateExpiresAt: dayMs,
      siteCertificate: { names: [], issuer: '', expiresAt: dayMs, state: 'valid' as const },
      certificateFileError,
      ports: [],
      destinations: [],
    }
    const found = nodeFindings({ state: 'reported', facts }, { now: 0, isBehind: false, certificateWarnings })
    expect(found.find(({ check }) => check === 'site-certificate')).toMatchObject({
      level,
      remedy: level === 'ok' ? null : expect.stringContaining('The cause.'),
    })
  },
)

test('an older node that does not answer is unknown and needs an update', () => {
  expect(nodeFindings({ facts: null }, { now: 0, isBehind: true })).toMatchObject([
    { check: 'report', level: 'unknown', summary: expect.stringContaining('did not answer') },
    { check: 'version', level: 'warning' },
  ])
})

const person = {
  name: 'olga',
  role: 'owner',
  hasFactor: true,
  isRequired: true,
  usesSingleSignOn: false,
} as const
const forwarding = { address: 'log:6514', deliveredAt: 1, failure: null, isPaused: false }
const failure = { code: 'refused', message: 'Refused.', since: 2 } as const
const good: FacilitySecurity = {
  ca: { fingerprint: '', expiresAt: 31 * dayMs },
  staff: [person],
  auditForwarding: forwarding,
  destinations: [],
}

test.each<[string, string, Partial<FacilitySecurity>]>([
  ['ca', 'warning', { ca: { fingerprint: '', expiresAt: -1 } }],
  ['second-factors', 'warning', { staff: [person, { ...person, hasFactor: false }] }],
  ['second-factors', 'warning', { staff: [{ ...person, isRequired: false }] }],
  ['second-factors', 'unknown', { staff: [{ ...person, hasFactor: false, usesSingleSignOn: true }] }],
  ['audit-forwarding', 'warning', { auditForwarding: null }],
  ['audit-forwarding', 'warning', { auditForwarding: { ...forwarding, failure } }],
  ['audit-forwarding', 'warning', { auditForwarding: { ...forwarding, isPaused: true } }],
  ['audit-forwarding', 'unknown', { auditForwarding: { ...forwarding, deliveredAt: null } }],
])('%s becomes %s (case %#)', (check, level, change) => {
  expect(levels(facilityFindings(good, 0))[check]).toBe('ok')
  expect(levels(facilityFindings({ ...good, ...change }, 0))[check]).toBe(level)
})
