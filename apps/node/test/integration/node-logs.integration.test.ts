import { execFileSync } from 'node:child_process'
import { mkdtempSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createSupportBundle } from '@holdfast/api/client/node-logs'
import { expect, onTestFinished, test } from 'vitest'
import { LogFiles, logFile, logFileLimits, logsFolder } from '../../src/platform/log-files.ts'
import { readDiskHealth } from '../../src/services/operations/node-status/disk-health.ts'
import { upload } from '../file-client.ts'
import { eventually, ownerName, startNode, testPassword } from '../harness.ts'
import { Volume } from '../volume.ts'

function newFolder(): string {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-logs-'))
  onTestFinished(() => rmSync(folder, { recursive: true, force: true }))
  return folder
}

test('logs and charts survive a restart; a support bundle is audited and has no secrets or message text, even at the trace level', async () => {
  const tokenFile = join(newFolder(), 'token')
  const planted = {
    metricsToken: 'planted-metrics-token-0123456789abcdef',
    wrongPassword: 'planted-wrong-password',
    message: 'planted message text',
    fileName: 'planted-name.txt',
  }
  writeFileSync(tokenFile, planted.metricsToken, { mode: 0o600 })
  await using node = await startNode({ flags: ['--log-level', 'trace', '--metrics-token-file', tokenFile] })
  const { api, token } = node.owner
  const channel = await node.newChannel([])
  const file = await upload(node, node.owner, Buffer.from(planted.message), {
    name: planted.fileName,
    type: 'text/plain',
  })
  await (await node.connect(node.owner)).say(channel, planted.message, { files: [file] })
  await expect(node.login(ownerName, planted.wrongPassword)).rejects.toThrow()
  expect(await node.metrics({ ...node.owner, token: planted.metricsToken })).toContain('holdfast_')
  const malformed = await node.http().call('/trpc/auth.login', {
    method: 'POST',
    headers: { 'content-type': 'application/json' },
    body: `{"password": ${planted.wrongPassword}}`,
  })
  expect(malformed.status).toBe(400)
  // The charts survive a restart, and so do the lines of the first run in the bundle.
  const latencies = async () =>
    (await api.nodeStatus.charts.query({ range: 'day' })).series.ackP50Ms.filter(Boolean)
  const before = await eventually('a sample', async () => (await latencies()).length > 0 && latencies())
  await node.restart()
  expect(await latencies()).toEqual(before)

  const { text } = await createSupportBundle(api, { node: 'node1' })
  const bundle = JSON.parse(text)
  expect(bundle).toMatchObject({
    role: 'single',
    settings: { logLevel: 'trace', metricsTokenFile: tokenFile },
    status: { nodeName: 'node1', alerts: expect.any(Array) },
    disk: { health: { isReadOnly: false, writeError: null } },
  })
  expect(bundle.log).toContainEqual(expect.objectContaining({ message: 'stopping' }))
  const secrets = join(node.dataDir, 'secrets')
  const keys = readdirSync(secrets).flatMap(
    (name) => /PRIVATE KEY-----\n(.+)/.exec(readFileSync(join(secrets, name), 'utf8'))?.slice(1) ?? [],
  )
  expect(keys.length).toBeGreaterThan(1)
  const forbidden = ['planted', testPassword, token, ...node.recoveryCodes, ...keys]
  expect(forbidden.filter((secret) => text.includes(secret))).toEqual([])
  const { rows } = await api.audit.search.query({ action: 'settings.support-bundle' })
  expect(rows).toMatchObject([{ detail: { node: 'node1' } }])
})

test('on a full disk the log leaves the reserve alone and resumes later; a read-only mount is detected', async () => {
  using volume = new Volume(join(newFolder(), 'volume'), 32)
  const files = new LogFiles()
  await files.open(volume.dataDir)
  const path = logFile(logsFolder(volume.dataDir), 1)
  const line = `${JSON.stringify({ msg: 'x'.repeat(1000) })}\n`
  volume.fill(300 * 1024)
  for (let count = 0; count < 200; count++) {
    files.write(line)
    await files.flush()
  }
  expect(statSync(path).size).toBeLessThanOrEqual(logFileLimits.fullDiskBytes)
  rmSync(join(volume.path, 'filler'))
  await files.flush()
  expect(statSync(path).size).toBe(200 * line.length)

  execFileSync('mount', ['-o', 'remount,ro', volume.path])
  expect(await readDiskHealth(volume.dataDir)).toMatchObject({ isReadOnly: true })
})
