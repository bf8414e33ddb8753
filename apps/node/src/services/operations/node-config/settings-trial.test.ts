import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { settingsTrialMs } from '@holdfast/api/contract/node-config'
import { expect, onTestFinished, test, vi } from 'vitest'
import type { Config } from '../../../config/config.ts'
import { leaveFallbackSettings, takeFallbackSettings } from '../../../config/fallback-settings.ts'
import { SettingsFile } from '../../../config/settings-file.ts'
import { createLogger } from '../../../platform/logger.ts'
import { LocalSettings } from './local-settings.ts'
import { SettingsTrial } from './settings-trial.ts'

/** A node with a limit of 500 connections, on which 2 changes of that limit and 1 of the log format wait for a restart. */
async function changedNode() {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-trial-'))
  vi.useFakeTimers({ toFake: ['setTimeout', 'clearTimeout'] })
  onTestFinished(() => {
    vi.useRealTimers()
    rmSync(dataDir, { recursive: true })
  })
  const settingsFile = new SettingsFile(dataDir, {}, {})
  await settingsFile.write({ maxConnections: 500 })
  const incidents = { report: vi.fn(), clear: vi.fn() }
  const restarted = Promise.withResolvers<string>()
  const start = async (config?: Config | null) => {
    const options = {
      config: config ?? (await settingsFile.read()).config,
      settingsFile,
      logger: createLogger({ level: 'silent' }),
    }
    const trial = new SettingsTrial({ ...options, incidents, restart: restarted.resolve })
    await trial.start()
    const settings = new LocalSettings({
      ...options,
      trial,
      updates: { current: () => null },
      inputs: null,
      facts: () => ({ platform: 'package', isMember: false, hasInputs: true, hasEdges: false }),
      size: () => ({ connections: 0, people: 1 }),
    })
    return { trial, settings, set: (key: string, value: string) => settings.set({ key, value }) }
  }
  const first = await start()
  await first.set('maxConnections', '400')
  await first.set('maxConnections', '300')
  await first.set('logFormat', 'json')
  const file = async () => (await settingsFile.read()).layers.file
  return { dataDir, settingsFile, incidents, restarted: restarted.promise, first, start, file }
}

test('an unconfirmed setting is reverted with an alert and a restart, and other changes stay', async () => {
  const { first, start, file, restarted, incidents } = await changedNode()
  await first.set('trustedProxies', '10.0.0.1')
  await expect(first.trial.confirm()).rejects.toThrow('No settings are on trial')
  const { trial, set } = await start()
  expect(await trial.view()).toEqual({
    keys: ['maxConnections', 'trustedProxies'],
    remainingMs: expect.any(Number),
  })
  await expect(set('maxConnections', '200')).rejects.toThrow('Confirm or revert them first')
  vi.advanceTimersByTime(settingsTrialMs)
  await expect(trial.confirm()).rejects.toThrow('No settings are on trial')
  await restarted
  expect(await file()).toEqual({ maxConnections: 500, logFormat: 'json' })
  expect(incidents.report).toHaveBeenCalledWith(expect.objectContaining({ code: 'settings-reverted' }))
  expect(await (await start()).trial.view()).toBeNull()
})

test('a confirmed setting stays', async () => {
  const { start, file } = await changedNode()
  await (await start()).trial.confirm()
  expect(vi.getTimerCount()).toBe(0)
  expect(await (await start()).trial.view()).toBeNull()
  expect(await file()).toMatchObject({ maxConnections: 300 })
})

test('a change that was undone, or edited on the machine, needs no trial', async () => {
  const { first, start, settingsFile } = await changedNode()
  await first.set('maxConnections', '500')
  expect(await first.trial.view()).toBeNull()
  await first.set('maxConnections', '300')
  await settingsFile.write({ maxConnections: 5 })
  expect(await (await start()).trial.view()).toBeNull()
})

test('a new process falls back to the settings before the unconfirmed changes, and reverts those', async () => {
  const { dataDir, start, file, incidents } = await changedNode()
  const { trial } = await start(await takeFallbackSettings({ dataDir }, {}))
  expect(await trial.view()).toBeNull()
  expect(await file()).toEqual({ maxConnections: 500, logFormat: 'json' })
  expect(incidents.report).toHaveBeenCalledOnce()
  expect(await takeFallbackSettings({ dataDir }, {})).toBeNull()
})

test('the settings that a restarting process leaves are the fallback for one start', async () => {
  const { dataDir, first, settingsFile } = await changedNode()
  await settingsFile.write({ port: 1 })
  await leaveFallbackSettings(first.settings.effective())
  expect(await takeFallbackSettings({}, { HOLDFAST_DATA: dataDir })).toEqual(first.settings.effective())
  expect(await takeFallbackSettings({ dataDir }, {})).toBeNull()
})
