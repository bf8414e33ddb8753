/** Backs the demo up as its owner would: creates a key and a backup, downloads the backup and tests it. */
import { mkdir, readFile, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createApi } from '@holdfast/api/client/api'
import { login } from '@holdfast/api/client/login'
import type { BackupStatus } from '@holdfast/api/contract/backups'
import { recoveryKeysIn, recoveryKeyText } from '@holdfast/api/contract/recovery-key-text'
import { newRecoveryKey } from '../services/operations/backup/recovery-key.ts'
import { demoPassword, facilityName, ownerName } from './facility.ts'
import type { Site } from './live/simulation.ts'

const pollMs = 50

/** The owner's safe stands in for a place off the node. */
const safeOf = (dataDir: string): string => join(dataDir, 'safe')
export const backupKeyPath = (dataDir: string): string => join(safeOf(dataDir), 'holdfast-recovery.key')
export const backupCopyPath = (dataDir: string): string => join(safeOf(dataDir), 'copy.hfbackup')

/** The text of the demo's key file. Empty if a visitor had created a key before the demo did. */
const readKeyFile = (dataDir: string): Promise<string> =>
  readFile(backupKeyPath(dataDir), 'utf8').catch(() => '')

export const readBackupKey = async (dataDir: string): Promise<string | null> =>
  recoveryKeysIn(await readKeyFile(dataDir))[0] ?? null

const isIdle = ({ running, testing }: BackupStatus): boolean => running === null && testing === null

export class DemoBackup {
  private readonly site: Site
  private readonly dataDir: string

  constructor(site: Site, dataDir: string) {
    this.site = site
    this.dataDir = dataDir
  }

  /** Resolves once the node has recorded the copy and the test. @throws Error if the backup, its download or its test fails */
  async create(): Promise<void> {
    await using owner = await this.signIn()
    const { api, token, until } = owner
    await mkdir(safeOf(this.dataDir), { recursive: true, mode: 0o700 })
    const { settings } = await until(isIdle)
    if (settings.recipient === null) {
      const key = await newRecoveryKey()
      const { recipient, signingKey } = key
      const text = recoveryKeyText(key, facilityName, Date.now())
      await writeFile(backupKeyPath(this.dataDir), text, { mode: 0o600 })
      await api.backups.setKey.mutate({ version: settings.version, recipient, signingKey })
    }
    await api.backups.create.mutate()
    const { failure, last } = await until(isIdle)
    const file = last[0]?.file
    if (failure !== null || file === undefined)
      throw new Error(`The backup failed. ${failure?.message ?? ''}`)
    const response = await this.site.fetch(`${this.site.url}/backups/${encodeURIComponent(file)}`, {
      headers: { authorization: `Bearer ${token}` },
    })
    if (!response.ok) throw new Error(`The backup was not downloaded: ${await response.text()}`)
    await writeFile(backupCopyPath(this.dataDir), Buffer.from(await response.arrayBuffer()), { mode: 0o600 })
    const { recipient } = (await until(({ outside }) => outside?.file === file)).settings
    const key = await readKeyFile(this.dataDir)
    // A visitor may have replaced the key.
    if (recipient === null || !key.includes(recipient)) return
    await api.backups.test.mutate({ file, key })
    const { failedTest, incompleteTest } = await until(isIdle)
    const problem = incompleteTest ?? failedTest
    if (problem !== null) throw new Error(`The backup test failed. ${problem.message}`)
  }

  private async signIn() {
    const { url, fetch } = this.site
    const { token } = await login({ urls: [url], name: ownerName, password: demoPassword, fetch })
    const api = createApi({ urls: [url], token, fetch })
    const signal = AbortSignal.timeout(120_000)
    const until = async (holds: (status: BackupStatus) => boolean): Promise<BackupStatus> => {
      for (;;) {
        const status = await api.backups.status.query()
        if (holds(status)) return status
        await sleep(pollMs, undefined, { signal })
      }
    }
    return { api, token, until, [Symbol.asyncDispose]: async () => void (await api.auth.logout.mutate()) }
  }
}
