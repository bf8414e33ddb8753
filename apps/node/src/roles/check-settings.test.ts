import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { checkSettings } from './check-settings.ts'

const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-check-'))
afterAll(() => rmSync(dataDir, { recursive: true }))

let files = 0
function fileWith(content: unknown): string {
  files += 1
  const file = join(dataDir, `${files}.json`)
  writeFileSync(file, typeof content === 'string' ? content : JSON.stringify(content))
  return file
}

const facility = { facility: 'Mill', owner: 'olga', password: 'correct-horse-battery' }
const joinKey = 'k'.repeat(32)
const cluster = { clusterAddress: 'a', clusterNodes: ['a', 'b', 'c'] }
const check = (flags: object) => checkSettings({ dataDir, host: '127.0.0.1', ...flags })

test.each([
  [{ syslogPort: 5514, snmpPort: 2525, smtpPort: 2525 }],
  [{ setupFile: fileWith(facility) }],
  [{ ...cluster, setupFile: fileWith({ ...facility, joinKey }) }],
  [{ ...cluster, setupFile: fileWith({ joinKey }) }],
])('%j is valid', async (flags) => {
  await expect(check(flags)).resolves.toBeUndefined()
})

test.each([
  [/at least 5 times raftHeartbeatMs/, { raftHeartbeatMs: 1000, raftElectionMs: 3000 }],
  [/port and mqttPort both use TCP port 7443/, { mqttPort: 7443 }],
  [/uiDir is invalid/, { uiDir: join(dataDir, 'none') }],
  [/clusterNodes.* requires clusterAddress/, { clusterNodes: ['a'] }],
  [/clusterNodes, entry 1/, { ...cluster, clusterNodes: ['a', 'https://b'] }],
  [/cannot be read: it does not exist/, { setupFile: join(dataDir, 'none') }],
  [/is not valid JSON/, { setupFile: fileWith('') }],
  [/not valid at password/, { setupFile: fileWith({ ...facility, password: 'short' }) }],
  [/not valid at joinKey/, { setupFile: fileWith({ joinKey: 'short' }) }],
  [/backupKey: its checksum/, { setupFile: fileWith({ ...facility, backupKey: `age1${'q'.repeat(58)}` }) }],
  [/has no joinKey/, { ...cluster, setupFile: fileWith(facility) }],
  [/every node would create its own facility/, { clusterAddress: 'a', setupFile: fileWith(facility) }],
])('it refuses with %s', async (reason, flags) => {
  await expect(check(flags)).rejects.toThrow(reason)
})
