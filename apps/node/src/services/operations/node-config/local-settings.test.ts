import { existsSync, mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { settingsFileName } from '../../../config/config.ts'
import { SettingsFile } from '../../../config/settings-file.ts'
import { UpdateJournal } from '../../../machine/update/update-state.ts'
import { createLogger } from '../../../platform/logger.ts'
import { LocalSettings } from './local-settings.ts'

async function appliance() {
  const dataDir = mkdtempSync(join(tmpdir(), 'holdfast-settings-'))
  onTestFinished(() => rmSync(dataDir, { recursive: true }))
  const settingsFile = new SettingsFile(dataDir, {}, {})
  const updates = new UpdateJournal(join(dataDir, 'update'))
  const settings = new LocalSettings({
    config: (await settingsFile.read()).config,
    settingsFile,
    updates,
    logger: createLogger({ level: 'silent' }),
    inputs: { change: (_key, _port, save) => save() },
    facts: () => ({ platform: 'appliance', isMember: true, hasInputs: true, hasEdges: false }),
    size: () => ({ connections: 0, people: 0 }),
    trial: { demandChangeable: () => {}, record: async () => {} },
  })
  return { dataDir, settings, updates }
}

test('no setting changes while an update can still be rolled back', async () => {
  const { dataDir, settings, updates } = await appliance()
  const update = {
    id: 'u',
    from: '0.2.0',
    to: '0.3.0',
    slot: 'B',
    snapshot: null,
    reason: null,
    by: 'a',
  } as const
  const turnOnMail = () => settings.set({ key: 'smtpPort', value: '25' })
  await updates.enter({ ...update, phase: 'trial' })
  await expect(turnOnMail()).rejects.toMatchObject({ code: 'busy' })
  expect(existsSync(join(dataDir, settingsFileName))).toBe(false)
  await updates.enter({ ...update, phase: 'confirmed' })
  expect((await turnOnMail()).setting.value).toBe(25)
})
