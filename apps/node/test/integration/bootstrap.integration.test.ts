/** Empty nodes with a set-up file form a cluster, repair it and rebuild it from a backup. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { connect } from 'node:net'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { newPorts, portFlags } from '../cluster-harness.ts'
import { freePorts } from '../free-ports.ts'
import { eventually, ownerName, startNode, type TestNode, testPassword } from '../harness.ts'
import { holdfast } from '../node-process.ts'

const folder = mkdtempSync(join(tmpdir(), 'holdfast-bootstrap-'))
afterAll(() => rmSync(folder, { recursive: true, force: true }))

const call = (node: TestNode, path: string, options = {}) =>
  node
    .http()
    .call(path, { trustNobody: true, ...options })
    .catch(() => null)
const takesTraffic = async (node: TestNode) => (await call(node, '/readyz/traffic'))?.status === 200
const waitsBecause = (node: TestNode, reason: RegExp) =>
  eventually(`${reason}`, async () => reason.test(node.log))
const isOpen = (port: number) =>
  new Promise((resolve) => {
    const socket = connect(port, '127.0.0.1', () => resolve(Boolean(socket.destroy())))
    socket.on('error', () => resolve(false))
  })

async function run(args: string[], input?: string) {
  const { code, stdout, stderr } = await holdfast(args, input === undefined ? {} : { input })
  expect(code, stderr).toBe(0)
  return stdout
}

test('3 nodes form 1 facility, replace a lost node, and return from a backup', {
  timeout: 600_000,
}, async () => {
  const [setupFile, keyFile, backups] = ['setup.json', 'backup.key', 'backups'].map((name) =>
    join(folder, name),
  )
  mkdirSync(backups)
  const facility = ['--facility', 'Mill', '--admin', ownerName, '--admin-password-file', '-']
  await run(['setup-file', ...facility, '--out', setupFile, '--backup-key-out', keyFile], testPassword)
  const ports = [await newPorts(), await newPorts(), await newPorts()]
  const mailPorts = await freePorts(3)
  await using cleanup = new AsyncDisposableStack()
  const startEmpty = async (n: number) => {
    const dataDir = join(folder, `node${n}`)
    rmSync(dataDir, { recursive: true, force: true })
    mkdirSync(dataDir)
    const env = {
      HOLDFAST_SETUP_FILE: setupFile,
      HOLDFAST_CLUSTER_NODES: ports.map(({ https }) => `127.0.0.1:${https}`).join(),
      HOLDFAST_BACKUP_DIR: backups,
      HOLDFAST_SMTP_PORT: String(mailPorts[n]),
      HOLDFAST_FAILOVER: 'load-balancer',
    }
    return cleanup.use(
      await startNode({ setUp: false, dataDir, port: ports[n].https, flags: portFlags(ports[n]), env }),
    )
  }
  /** Waits for all nodes, and signs in at the last one. */
  const formed = async (nodes: TestNode[]) => {
    for (const node of nodes) {
      await eventually('a member', () => takesTraffic(node))
      await node.start({ signInOwner: false })
    }
    expect(new Set(nodes.map(({ ca }) => ca)).size).toBe(1)
    const owner = await eventually('a session', () => nodes[2].signIn(ownerName).catch(() => null))
    const view = await eventually('3 voters', async () => {
      const each = await owner.api.cluster.status.query()
      return each.reachableVoters === 3 && each.acceptFormerKeys.length === 0 && each.writable && each
    })
    expect(view.members).toHaveLength(3)
    return { api: owner.api, view }
  }

  // The first node creates nothing while another one may have a facility, and attracts no alarms.
  let first = await startEmpty(0)
  await waitsBecause(first, /An unreachable node may have the facility/)
  const statuses = ['', '/traffic', '/writable'].map(
    async (path) => (await call(first, `/readyz${path}`))?.status,
  )
  expect(await Promise.all(statuses)).toEqual([200, 503, 503])
  expect(await call(first, '/hooks/everyone/hf_token', { method: 'POST', body: 'Fire' })).toMatchObject({
    status: 503,
  })
  expect(await isOpen(mailPorts[0])).toBe(false)

  let [second, third] = [await startEmpty(1), await startEmpty(2)]
  const before = await formed([first, second, third])
  expect(await Promise.all(mailPorts.map(isOpen))).toEqual([true, true, true])
  expect(await run(['ca', 'show', '--data', second.dataDir, '--pem'])).toBe(first.ca)
  expect((await before.api.backups.status.query()).settings).toMatchObject({
    recipient: JSON.parse(readFileSync(setupFile, 'utf8')).backupKey,
    signed: true,
  })
  expect(before.view.isLoadBalanced).toBe(true)
  expect((await before.api.auth.me.query()).others).toEqual([])
  await before.api.channels.create.mutate({ name: 'boilers', kind: 'open' })

  // The key is read for each request, so the previous one stops working without a restart.
  const stranger = { nodeName: 'stranger', address: '127.0.0.1', raftPort: 1, proof: 'A'.repeat(43) }
  await expect(third.api().cluster.requestInvitation.mutate(stranger)).rejects.toMatchObject({
    code: 'wrong-code',
  })
  writeFileSync(
    setupFile,
    JSON.stringify({ ...JSON.parse(readFileSync(setupFile, 'utf8')), joinKey: 'k'.repeat(32) }),
  )

  // The first node loses its data, and takes its former member's place and name.
  await first.kill('SIGKILL')
  first = await startEmpty(0)
  const after = await formed([first, second, third])
  const firstIn = ({ view }: typeof after) => view.members.find(({ url }) => url?.endsWith(`:${first.port}`))
  expect(firstIn(after)?.name).toBe(firstIn(before)?.name)
  expect(firstIn(after)?.nodeId).not.toBe(firstIn(before)?.nodeId)
  const audit = JSON.stringify(await after.api.audit.search.query({ action: 'cluster.node-removed' }))
  expect(audit).toContain('replaced by an empty node at its address')
  expect(audit).toContain('join key')

  await after.api.backups.create.mutate()
  const backup = await eventually('a backup', async () =>
    readdirSync(backups).find((name) => /^[^.].*\.hfbackup$/.test(name)),
  )
  expect(await run(['backup', 'list', '--folder', backups])).toContain(backup)

  // Without a quorum, the empty nodes neither join nor create a facility.
  await Promise.all([first, second].map((node) => node.kill('SIGKILL')))
  ;[first, second] = [await startEmpty(0), await startEmpty(1)]
  for (const node of [first, second]) await waitsBecause(node, /Its cluster has no quorum/)
  expect(await Promise.all([first, second, third].map(takesTraffic))).toEqual([false, false, true])
  expect((await after.api.cluster.status.query()).members).toHaveLength(3)

  // Nor do they create one beside its backups. The restore runs beside the first node, and the others join it.
  await third.kill('SIGKILL')
  third = await startEmpty(2)
  await waitsBecause(first, /No node has a facility, but a backup exists/)
  const restore = ['backup', 'restore', join(backups, backup), '--data', first.dataDir, '--key-file', keyFile]
  expect(await run(restore)).toContain('The running node restarts with the restored data')
  const restored = await formed([first, second, third])
  expect(JSON.stringify(await restored.api.channels.list.query())).toContain('boilers')
  expect((await holdfast(restore)).code).toBe(1)
})
