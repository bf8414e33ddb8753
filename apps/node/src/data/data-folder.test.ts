import { X509Certificate } from 'node:crypto'
import { mkdtempSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { domainToASCII } from 'node:url'
import { expect, onTestFinished, test } from 'vitest'
import { systemClock } from '../platform/clock.ts'
import { createAuthority } from '../trust/ca.ts'
import { fingerprint, validity } from '../trust/certificates.ts'
import { TestClock } from '../trust/clock-fixture.ts'
import { trustPaths, writePair } from '../trust/files.ts'
import { createInterconnect, interconnectPaths } from '../trust/interconnect.ts'
import { permittedNames } from '../trust/name-constraints.ts'
import { openDataFolder } from './data-folder.ts'
import { keepTime } from './kept-time.ts'
import { NodeValues } from './node-values.ts'
import { safeHostname } from './own-names.ts'

const noNames = { domain: null, ca: null, isOverlap: false }
const years = 365 * 24 * 3_600_000

test.each([
  ['kaldvik-1.example.lan', 'kaldvik-1'],
  ['Kaldvik 1', 'kaldvik-1'],
  ['-', 'node'],
  ['3f9c02ab11de', '3f9c02ab11de'],
])('a machine called %s is %s in its certificate', (machine, name) => {
  expect(safeHostname(machine)).toBe(name)
})

test.each(['847261930412', '10.0.0.1', '0x10'])(
  'regression: a machine called %s, which reads as an address, has a name that a certificate takes',
  (machine) => {
    const name = safeHostname(machine)
    expect(name).toMatch(/^node-/)
    expect(domainToASCII(name)).toBe(name)
  },
)

test('a renewed certificate is told of even when the one between the nodes could not be renewed beside it', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-folder-'))
  const folder = await openDataFolder({
    dataDir,
    facility: '',
    nodeName: 'alpha',
    publicNames: [],
    clock: systemClock,
  })
  try {
    const now = systemClock.now()
    const request = { facility: '', nodeName: folder.identity.nodeId, ...folder.names(), nowMs: now }
    folder.interconnect = await createInterconnect(dataDir, request)
    expect(await folder.renewTrust(now, noNames)).toBe(false)

    const { authority } = interconnectPaths(dataDir)
    renameSync(authority, `${authority}.away`)
    const before = folder.trust.node.certificate
    await expect(folder.renewTrust(now + 2 * years, noNames)).rejects.toThrow(authority)
    expect(folder.trust.node.certificate).not.toBe(before)
    renameSync(`${authority}.away`, authority)
    // Not due yet, so that only the first one is reported.
    folder.interconnect = await createInterconnect(dataDir, { ...request, nowMs: now + 2 * years })

    expect(await folder.renewTrust(now + 2 * years, noNames)).toBe(true)
    expect(await folder.renewTrust(now + 2 * years, noNames)).toBe(false)
  } finally {
    folder.close()
    rmSync(dataDir, { recursive: true, force: true })
  }
})

test('a node serves by the names of the relays that hand on connections to it', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-folder-'))
  const options = { dataDir, facility: '', nodeName: 'alpha', publicNames: [], clock: systemClock }
  const folder = await openDataFolder(options)
  try {
    await folder.limitTrust(['kaldvik.internal'], systemClock.now())
    const known = { ...noNames, domain: 'kaldvik.internal', relays: [{ name: 'gate', names: ['10.20.0.5'] }] }
    expect(await folder.renewTrust(systemClock.now(), known)).toBe(true)
    const { node, domain } = folder.trust
    expect(new X509Certificate(node.certificate).checkIP('10.20.0.5')).toBeDefined()
    expect(new X509Certificate(domain?.certificate ?? '').checkHost('gate.kaldvik.internal')).toBeDefined()
    expect(await folder.renewTrust(systemClock.now(), known)).toBe(false)
  } finally {
    folder.close()
    rmSync(dataDir, { recursive: true, force: true })
  }
})

/** A data folder of 0.1, whose authority has no limits. */
async function olderFolder(dataDir: string, facility: string): Promise<string> {
  const { authority, node } = trustPaths(dataDir)
  const folder = await openDataFolder({ ...older, dataDir })
  folder.saveIdentity({ ...folder.identity, facility })
  folder.close()
  const made = await createAuthority({ facility, permitted: null, nowMs: systemClock.now() })
  await writePair(authority, made)
  rmSync(node)
  return fingerprint(made.certificate).colons
}
const older = { facility: '', nodeName: 'alpha', publicNames: ['kiosk'], clock: systemClock }

test('a facility of 0.1 keeps its authority and all names of its nodes', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-folder-'))
  const before = await olderFolder(dataDir, 'Kaldvik')
  const folder = await openDataFolder({ ...older, dataDir })
  try {
    expect(folder.caFingerprint.colons).toBe(before)
    const certificate = new X509Certificate(folder.trust.node.certificate)
    for (const name of [safeHostname(), 'kiosk', 'localhost']) expect(certificate.checkHost(name)).toBe(name)
    expect(folder.trust.domain).toBeNull()
    expect(folder.foreignNames()).toEqual([])
    // What a CA in its place goes on permitting.
    expect(folder.publicNames()).toEqual(expect.arrayContaining(['kiosk', '127.0.0.1']))
    expect(folder.publicNames()).not.toContain(safeHostname())
  } finally {
    folder.close()
    rmSync(dataDir, { recursive: true, force: true })
  }
})

test('a node of 0.1 that was never set up gets limits, with the names of its settings', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-folder-'))
  await olderFolder(dataDir, '')
  const folder = await openDataFolder({ ...older, dataDir })
  try {
    expect(permittedNames(folder.trust.authority.certificate)?.hostnames).toEqual([
      'local',
      'localhost',
      'kiosk',
    ])
    const certificate = new X509Certificate(folder.trust.node.certificate)
    expect(certificate.checkHost('kiosk')).toBe('kiosk')
    expect(certificate.checkHost(safeHostname())).toBeUndefined()
  } finally {
    folder.close()
    rmSync(dataDir, { recursive: true, force: true })
  }
})

test('a node that lacks the key of a new authority goes on as before', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-folder-'))
  const folder = await openDataFolder({ ...older, dataDir })
  try {
    const now = systemClock.now()
    await folder.limitTrust(['old.internal'], now)
    const { certificate } = await createAuthority({ facility: 'Kaldvik', permitted: null, nowMs: now })
    const former = folder.trust.authority.certificate
    const ca = { certificate, former, formerDomain: 'old.internal', bridge: '', endsAt: now + years }
    await folder.renewTrust(now, { domain: 'new.internal', ca, isOverlap: true })
    expect(folder.trust.authority.certificate).toBe(former)
    const served = new X509Certificate(folder.trust.domain?.certificate ?? '')
    expect(served.checkHost('alpha.old.internal')).toBe('alpha.old.internal')
  } finally {
    folder.close()
    rmSync(dataDir, { recursive: true, force: true })
  }
})

test('regression: a node whose join was cut off before it was noted begins again, under its own id', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-folder-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  const options = { dataDir, facility: '', nodeName: 'alpha', publicNames: [], clock: systemClock }
  const before = await openDataFolder(options)
  const { certificate } = before.trust.authority
  before.close()
  await writePair(trustPaths(dataDir).authority, { certificate, key: null })
  const after = await openDataFolder(options)
  expect(after.identity.nodeId).toBe(before.identity.nodeId)
  expect(after.trust.authority.key).not.toBeNull()
  expect(after.trust.authority.certificate).not.toBe(certificate)
  after.close()
})

test.each([600, 1200])(
  'after a start with the clock %i days ahead, the certificate is valid at both times',
  async (days) => {
    const dayMs = 86_400_000
    const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-folder-'))
    onTestFinished(() => rmSync(dataDir, { recursive: true }))
    const clock = new TestClock()
    const open = () => openDataFolder({ dataDir, facility: '', nodeName: 'alpha', publicNames: [], clock })
    const at = clock.now()
    const first = await open()
    keepTime(new NodeValues(first.nodeDb, clock), { boot: '', at, certain: at, upMs: 0 })
    first.close()
    clock.set(days * dayMs)
    const folder = await open()
    onTestFinished(() => folder.close())
    const lifeDays = () => {
      const { from, until } = validity(folder.trust.node.certificate)
      expect(until).toBeGreaterThan(clock.now())
      return Math.ceil((until - from) / dayMs)
    }
    expect(validity(folder.trust.node.certificate).from).toBeLessThan(at)
    expect(lifeDays()).toBe(days === 600 ? 825 : 1291)
    expect(await folder.renewTrust(at, noNames)).toBe(false)
    // The clock is set back to the facility's time.
    clock.set(0)
    await folder.renewTrust(at, noNames)
    expect(lifeDays()).toBe(825)
  },
)
