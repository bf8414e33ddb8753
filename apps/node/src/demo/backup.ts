/** Backs the demo up as its owner would: creates a key and a backup, and downloads the backup. */
import { mkdir, writeFile } from 'node:fs/promises'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createApi } from '@holdfast/api/client/api'
import { login } from '@holdfast/api/client/login'
import type { BackupStatus } from '@holdfast/api/contract/backups'
import { recoveryKeyText } from '@holdfast/api/contract/recovery-key-text'
import { newRecoveryKey } from '../services/operations/backup/recovery-key.ts'
import { demoPassword, facilityName, ownerName } from './facility.ts'
import type { Site } from './live/simulation.ts'

const pollMs = 50

/** The owner's safe stands in for a place off the node. */
const safeOf = (dataDir: string): string => join(dataDir, 'safe')
export const recoveryKitPath = (dataDir: string): string => join(safeOf(dataDir), 'recovery-kit.txt')
export const backupCopyPath = (dataDir: string): string => join(safeOf(dataDir), 'copy.hfbackup')

export class DemoBackup {
  private readonly site: Site
  private readonly dataDir: string

  constructor(site: Site, dataDir: string) {
    this.site = site
    this.dataDir = dataDir
  }

  /** Resolves once the node has recorded the copy. @throws Error if the backup or its download fails */
  async create(): Promise<void> {
    await using owner = await this.signIn()
    const { api, token, until } = owner
    await mkdir(safeOf(this.dataDir), { recursive: true, mode: 0o700 })
    const { settings } = await until(({ running }) => running === null)
    if (settings.recipient === null) {
      const key = await newRecoveryKey()
      const { recipient, signingKey } = key
      const kit = recoveryKeyText(key, facilityName, Date.now())
      await writeFile(recoveryKitPath(this.dataDir), kit, { mode: 0o600 })
      await api.backups.setKey.mutate({ version: settings.version, recipient, signingKey })
    }
    await api.backups.create.mutate()
    const { failure, last } = await until(({ running }) => running === null)
    const file = last[0]?.file
    if (failure !== null || file === undefined)
      throw new Error(`The backup failed. ${failure?.message ?? ''}`)
    const response = await this.site.fetch(`${this.site.url}/backups/${encodeURIComponent(file)}`, {
      headers: { authorization: `Bearer ${token}` },
    })
    if (!response.ok) throw new Error(`The backup was not downloaded: ${await response.text()}`)
    await writeFile(backupCopyPath(this.dataDir), Buffer.from(await response.arrayBuffer()), { mode: 0o600 })
    await until(({ outside }) => outside?.file === file)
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
