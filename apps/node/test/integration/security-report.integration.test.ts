import { readdirSync, readFileSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import type { Api } from '@holdfast/api/client/api'
import { needsProof } from '@holdfast/api/contract/results'
import { expect, test } from 'vitest'
import { keyUses, recordKeyUse } from '../../src/machine/boot/key-uses.ts'
import { startCluster } from '../cluster-harness.ts'
import { runCommand } from '../command.ts'
import { startEdge } from '../edge-harness.ts'
import { EncryptedMachine } from '../encrypted-machine.ts'
import { freePort } from '../free-ports.ts'
import { eventually, ownerName, startNode, testPassword } from '../harness.ts'
import { SitePki } from '../site-pki.ts'

const expectDiskAlerts = (api: Api, expected: string[]) =>
  eventually(`the disk alerts are [${expected}]`, async () => {
    const { alerts, unknownNodes } = await api.alerts.list.query()
    const open = alerts
      .filter(({ code }) => code.startsWith('disk-'))
      .map(({ node, code }) => `${node} ${code}`)
    return unknownNodes.length === 0 && String(open.sort()) === String(expected)
  })

/** Temporary files may vanish meanwhile. */
function contains(file: string, texts: string[]): boolean {
  try {
    const content = readFileSync(file)
    return texts.some((text) => content.includes(text))
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return false
    throw error
  }
}

test('members, an edge node and a relay report their state and hand out their keys', {
  tags: 'full',
}, async () => {
  using member = new EncryptedMachine({ secureBoot: 'on' })
  using pier = new EncryptedMachine()
  using gate = new EncryptedMachine({ encryption: 'recovery-key' })
  await using cluster = await startCluster(2, (name) => (name === 'node2' ? { env: member.env } : {}))
  await using edge = await startEdge(cluster.first, { env: pier.env })
  await using relay = await startEdge(cluster.first, { name: 'gate', isRelay: true, env: gate.env })
  // The other member has both links.
  const api = cluster.api(cluster.nodes[1] ?? cluster.first)
  const { nodes } = await eventually('all nodes report', async () => {
    const report = await api.security.report.query()
    return report.nodes.filter(({ state }) => state === 'reported').length === 4 && report
  })
  expect(nodes).toMatchObject([
    { name: 'node1', kind: 'member', facts: { isAppliance: false, diskKey: null } },
    { name: 'node2', kind: 'member', facts: { encryption: 'tpm', secureBoot: 'on', diskKey: 'unsaved' } },
    {
      name: 'gate',
      kind: 'relay',
      facts: { encryption: 'recovery-key', ports: [{ port: relay.node.port }] },
    },
    { name: 'pier', kind: 'edge', facts: { bootLoader: 'outdated' } },
  ])
  const tcpServices = nodes.map(({ facts }) =>
    facts?.ports.flatMap(({ service, protocol }) => (protocol === 'tcp' ? service : [])).join(),
  )
  expect(tcpServices).toEqual(['https,peer,raft', 'https,peer,raft', 'https', 'https'])
  await expectDiskAlerts(api, [
    'gate disk-key-unsaved',
    'gate disk-unlock',
    'node2 disk-key-unsaved',
    'pier disk-key-unsaved',
  ])

  const secrets = [member, gate, pier].map(({ recoveryKey }) => recoveryKey)
  const { keys } = await cluster.first.owner.api.security.diskKeys.mutate({})
  expect(keys.map(({ recoveryKey }) => recoveryKey)).toEqual(secrets)
  await api.security.markDiskKeysSaved.mutate({ keys })
  await expectDiskAlerts(api, ['gate disk-unlock'])
  for (const action of ['settings.disk-key-shown', 'settings.disk-key-saved'])
    expect((await api.audit.search.query({ action })).rows).toHaveLength(3)
  const diagnostics = JSON.stringify([nodes, await api.nodeLogs.supportReport.mutate({})])
  for (const { dataDir, log } of [...cluster.nodes, edge.node, relay.node]) {
    const files = readdirSync(dataDir, { recursive: true, withFileTypes: true }).filter((each) =>
      each.isFile(),
    )
    expect(files.filter(({ parentPath, name }) => contains(join(parentPath, name), secrets))).toEqual([])
    for (const secret of secrets) expect(log + diagnostics).not.toContain(secret)
  }

  const served = async (request: Promise<unknown>) =>
    (await Promise.all([request, eventually('root gets a request', () => gate.answer())]))[1]
  expect(await served(api.machine.updateBootLoader.mutate({ node: 'gate' }))).toBe('boot-loader')
  expect(JSON.stringify(await api.audit.search.query({ action: 'settings.node-changed' }))).toContain(
    'bootLoader',
  )
  expect(await served(api.machine.power.mutate({ node: 'gate', action: 'reboot' }))).toBe('power')
  await expect(api.machine.setTimeServers.mutate({ node: 'gate', version: '', servers: [] })).rejects.toThrow(
    'is a relay',
  )
  await expect(api.machine.updateBootLoader.mutate({ node: 'node1' })).rejects.toThrow('Only the appliance')

  await edge.node.stop()
  expect((await api.security.report.query()).nodes.slice(2)).toMatchObject([
    { facts: { bootLoader: 'pending', diskKey: 'saved' } },
    { state: 'unreachable', facts: null, findings: [{ level: 'unknown' }, { level: 'unknown' }] },
  ])
  expect(await api.security.diskKeys.mutate({ node: 'pier' })).toEqual({ keys: [], unreachable: ['pier'] })
})

test('the commands show the report without secrets, and the key only to an owner', async () => {
  using machine = new EncryptedMachine()
  await using node = await startNode({ env: machine.env })
  const { api } = node.owner
  const env = { ...machine.env, HOME: machine.root, XDG_CONFIG_HOME: machine.root }
  const holdfast = (...args: string[]) => runCommand(args, { env, input: testPassword })
  const ca = join(machine.root, 'ca.pem')
  writeFileSync(ca, node.ca)
  await holdfast(
    'login',
    '--url',
    node.url,
    '--user',
    ownerName,
    '--password-file',
    '-',
    '--ca',
    ca,
    '--no-device',
  )
  const receiver = `http://127.0.0.1:${await freePort()}`
  const channels = [await node.newChannel([])]
  await api.tokens.create.mutate({
    name: 'siren',
    channels,
    can: ['read'],
    pushTo: `${receiver}/s3cret?key=s3cret`,
  })
  using pki = new SitePki()
  const names = ['chat.site.test']
  pki.issue('site', names)
  await api.certificate.import.mutate({ files: pki.upload('site') })
  const [acme, httpPort] = [`https://127.0.0.1:${await freePort()}`, await freePort()]
  await api.certificate.setAcme.mutate({ directoryUrl: `${acme}/s3cret`, names, httpPort })
  await eventually('the order fails', async () => (await api.certificate.status.query({})).acme?.error)

  const { out } = await holdfast('security')
  expect(out).toContain(`webhook siren: ${receiver} (not encrypted)`)
  expect(out).toMatch(/warning +second-factors .*\n +- olga \(owner\)/)
  expect(out).toMatch(/warning +site-certificate .*\n +- chat.site.test/)
  expect(out).toContain(`acme: ${acme}\n`)
  expect(out).toContain(`acme: ${httpPort}/tcp (only during validation)`)
  expect(out).toContain('The ACME order for chat.site.test failed')
  expect(out).toMatch(/^Security report .* GMT/)
  const json = (await holdfast('security', '--json')).out
  expect(JSON.parse(json)).toMatchObject({ facility: 'Testbed', nodes: [{ kind: 'single' }] })
  expect(json).not.toContain('s3cret')

  const officer = await node.newPerson({ role: 'security' })
  await expect(officer.api.security.diskKeys.mutate({})).rejects.toMatchObject({ code: 'forbidden' })
  expect(needsProof('security.diskKeys', {})).toBe(true)
  const keys = JSON.parse((await holdfast('security', 'disk-keys', '--json')).out)
  expect(keys).toMatchObject([{ node: 'node1', recoveryKey: machine.recoveryKey }])
  await expectDiskAlerts(api, ['node1 disk-key-unsaved'])
  expect((await holdfast('security', 'disk-keys', '--mark-saved')).out).toContain(machine.recoveryKey)
  await expectDiskAlerts(api, [])

  machine.createKey()
  await expect(api.security.markDiskKeysSaved.mutate({ keys })).rejects.toThrow('has changed')
  expect((await officer.api.security.report.query()).nodes[0]?.facts?.diskKey).toBe('unsaved')

  machine.boot({ encryption: 'none' })
  const doctor = await holdfast('doctor', '--data', node.dataDir, '--port', String(node.port))
  expect(doctor).toMatchObject({ code: 0, out: expect.stringMatching(/warn .*The disk is not encrypted/) })
})

test('a boot with the disk recovery key raises an alert and is audited', async () => {
  using machine = new EncryptedMachine()
  recordKeyUse(machine.paths, 'boot', Date.UTC(2026, 0, 2, 3, 4))
  await using node = await startNode({ env: machine.env })
  const { api } = await node.newPerson({ role: 'security' })
  await expectDiskAlerts(api, ['node1 disk-key-unsaved', 'node1 disk-key-used:boot'])
  await expect.poll(() => keyUses(machine.paths)).toEqual([])
  const events = await api.audit.search.query({ action: 'settings.disk-key-used' })
  expect(JSON.stringify(events)).toContain(String(Date.UTC(2026, 0, 2, 3, 4)))
})
