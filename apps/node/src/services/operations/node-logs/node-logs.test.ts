import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { Caller } from '@holdfast/api/contract/calls'
import { expect, onTestFinished, test } from 'vitest'
import { SettingsFile } from '../../../config/settings-file.ts'
import { NodeCalls } from '../../../data/calls/node-calls.ts'
import { createLogger } from '../../../platform/logger.ts'
import { type NodeConfigOptions, nodeConfigPart } from '../node-config/node-config.ts'
import { nodeLogsPart } from './node-logs.ts'

test('the support report shows the effective settings, without those that await a restart', async () => {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-report-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  const settingsFile = new SettingsFile(dataDir, {}, {})
  const node = {
    folder: { identity: { nodeId: 'n_1', nodeName: 'node1' }, membership: { read: () => null } },
    directory: { nodes: new Map(), edges: new Map(), people: new Map(), devices: new Map() },
    config: (await settingsFile.read()).config,
    settingsFile,
    logger: createLogger({ level: 'silent' }),
    proposer: { propose: async () => {} },
    parts: { status: () => ({ connections: 0 }) },
  } as unknown as NodeConfigOptions
  const nodeCalls = new NodeCalls(node)
  const nodeConfig = nodeConfigPart({ ...node, nodeCalls }, null)
  const nodeStatus = { view: async () => ({}), charts: () => ({}) }
  const logs = nodeLogsPart({ ...node, nodeCalls, nodeConfig, nodeStatus } as never)

  await nodeCalls.answer('config.set', { key: 'logLevel', value: 'error', client: null })
  await nodeCalls.answer('config.set', { key: 'logFormat', value: 'json', client: null })
  const report = await logs.api?.nodeLogs?.supportReport({}, {} as Caller)
  expect(report?.settings).toMatchObject({ logLevel: 'error', logFormat: 'auto' })
})
