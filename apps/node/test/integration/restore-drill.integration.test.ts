/** A restored node has the live facility's destinations: an SFTP server, and 3 ports that count connections. */
import { once } from 'node:events'
import { readdirSync } from 'node:fs'
import { type AddressInfo, connect, createServer } from 'node:net'
import { join } from 'node:path'
import { defaultDiscoverySettings } from '@holdfast/api/contract/discovery'
import { expect, onTestFinished, test } from 'vitest'
import { discover } from '../../src/services/network/discovery/discover.ts'
import { serverPassword, serverUser, startSshd } from '../file-servers.ts'
import { freePort } from '../free-ports.ts'
import { eventually, ownerName, startNode } from '../harness.ts'
import { holdfast } from '../node-process.ts'
import { terminal } from '../terminal.ts'
import { backUp, done, folder, withKey } from './backup-steps.ts'

async function listener() {
  const seen = { host: '127.0.0.1', port: 0, connections: 0 }
  const server = createServer((socket) => {
    seen.connections += 1
    socket.destroy()
  }).listen(0, seen.host)
  await once(server, 'listening')
  onTestFinished(() => void server.close())
  seen.port = (server.address() as AddressInfo).port
  return seen
}

test('a drill contacts nothing until it is ended, and an ordinary restore is not paused', async () => {
  await using sshd = await startSshd(folder())
  const [mail, log, hook] = [await listener(), await listener(), await listener()]
  const place = folder()
  await using live = await startNode()
  const { keyFile, path } = await withKey(live)
  const channel = await live.newChannel([])
  const { api } = live.owner
  const login = { host: '127.0.0.1', port: sshd.port, user: serverUser, password: serverPassword }
  const target = { kind: 'sftp', ...login, folder: place } as const
  await api.backupTarget.set.mutate({ version: 0, target })
  const relay = {
    host: mail.host,
    port: mail.port,
    security: 'none',
    ca: null,
    from: 'a@site',
    user: null,
  } as const
  await api.alerts.setRelay.mutate({ version: 0, relay })
  const rule = { name: 'Ops', minLevel: 'info', delaySeconds: 0 } as const
  await api.alerts.saveRule.mutate({
    version: 1,
    rule: { ...rule, target: { kind: 'mail', to: ['ops@site'] } },
  })
  const { rules } = await api.alerts.saveRule.mutate({
    version: 2,
    rule: { ...rule, target: { kind: 'channel', channel } },
  })
  const server = { host: log.host, port: log.port, ca: null }
  await api.auditForwarding.set.mutate({ version: 0, server })
  await api.tokens.create.mutate({
    name: 'pager',
    can: ['read'],
    channels: [channel],
    pushTo: `http://${hook.host}:${hook.port}/`,
  })
  await api.tokens.create.mutate({
    name: 'ups',
    can: ['post', 'device'],
    channels: [channel],
    networks: ['127.0.0.1'],
  })
  const syslogPort = await freePort()
  await api.nodeConfig.set.mutate({ key: 'syslogPort', value: String(syslogPort) })
  connect(syslogPort, '127.0.0.1').end('<11>On battery\n')
  await expect
    .poll(async () => JSON.stringify(await api.messages.page.query({ channel })))
    .toContain('On battery')
  const { file } = await backUp(live)
  await expect.poll(() => readdirSync(place)).toEqual([file])
  await live.stop()
  const beacon = await freePort()
  const discovery = { ...defaultDiscoverySettings, mdns: false, interfaces: ['lo'] }
  const found = () =>
    discover({ interfaces: ['lo'], mdns: false, ports: { beacon }, until: (peers) => peers.length > 0 })
  const restore = async (name: string, from: string, ...flags: string[]) => {
    const dataDir = join(path, name)
    done(await holdfast(['backup', 'restore', from, '--data', dataDir, '--key-file', keyFile, ...flags]))
    return await startNode({
      setUp: false,
      dataDir,
      discovery,
      env: { HOLDFAST_BEACON_PORT: String(beacon) },
    })
  }
  const contacted = () => [mail, log, hook].map(({ connections }) => connections > 0)
  for (const each of [mail, log, hook]) each.connections = 0

  await using drill = await restore('drill', join(place, file), '--drill')
  await drill.restart()
  const owner = await drill.signIn(ownerName)
  await drill.http().call('/metrics', {})
  // The channel rule shows that the mail rule had its turn, and its posts give the webhook a backlog.
  await eventually('both alerts', async () => {
    const posts = JSON.stringify(await owner.api.messages.page.query({ channel }))
    return posts.includes('Warning: restore-drill') && posts.includes('metrics-refused')
  })
  const second = await backUp(drill, owner.api)
  await owner.api.backupTarget.retry.mutate()
  await expect(owner.api.alerts.test.mutate({ id: rules[0]?.id ?? '' })).rejects.toThrow('restore drill')
  await expect(owner.api.backupTarget.test.mutate({ target })).rejects.toThrow('restore drill')
  await expect(owner.api.auditForwarding.test.mutate({ server })).rejects.toThrow('restore drill')
  expect(await found()).toEqual([])
  expect(contacted()).toEqual([false, false, false])
  expect(readdirSync(place)).toEqual([file])
  const alertsAt = async (api) => (await api.alerts.list.query()).alerts.map(({ code }) => code)
  expect(await alertsAt(owner.api)).not.toContain('inputs-off')

  const cli = await terminal(drill, ownerName)
  expect(await cli('backup', 'end-drill')).toContain('The drill has ended')
  await eventually('the announcement', async () => (await found()).length > 0)
  await expect.poll(contacted).toEqual([true, true, true])
  await expect.poll(() => readdirSync(place)).toContain(second.file)
  expect((await owner.api.alerts.list.query()).alerts.map(({ code }) => code)).not.toContain('restore-drill')
  await drill.stop()

  log.connections = 0
  await using real = await restore('real', join(drill.dataDir, 'backups', second.file))
  const restored = (await real.signIn(ownerName)).api
  expect((await restored.backups.status.query()).isDrill).toBe(false)
  await expect.poll(() => log.connections).toBeGreaterThan(0)
  await restored.nodeConfig.set.mutate({ key: 'smtpPort', value: String(await freePort()) })
  await real.restart()
  await expect
    .poll(async () => JSON.stringify((await restored.alerts.list.query()).alerts))
    .toContain('no input ports (syslogPort).')
  await restored.nodeConfig.set.mutate({ key: 'syslogPort', value: String(await freePort()) })
  await expect.poll(() => alertsAt(restored)).not.toContain('inputs-off')
})
