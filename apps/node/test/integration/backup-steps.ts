import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import type { BackupFile } from '@holdfast/api/contract/backups'
import { onTestFinished } from 'vitest'
import { newRecoveryKey, type RecoveryKey } from '../../src/services/operations/backup/recovery-key.ts'
import { eventually, type Person, type TestNode } from '../harness.ts'
import type { Finished } from '../node-process.ts'

export function folder(): string {
  const path = mkdtempSync(join(tmpdir(), 'holdfast-backups-'))
  onTestFinished(() => rmSync(path, { recursive: true, force: true }))
  return path
}

export async function withKey(node: TestNode): Promise<{ key: RecoveryKey; keyFile: string; path: string }> {
  const key = await newRecoveryKey()
  const { version } = (await node.owner.api.backups.status.query()).settings
  await node.owner.api.backups.setKey.mutate({
    version,
    recipient: key.recipient,
    signingKey: key.signingKey,
  })
  const path = folder()
  const keyFile = join(path, 'key')
  writeFileSync(keyFile, key.secret, { mode: 0o600 })
  return { key, keyFile, path }
}

/** Makes a backup and waits until it is listed. */
export async function backUp(node: TestNode, api = node.owner.api): Promise<BackupFile> {
  const { startedAt } = await api.backups.create.mutate()
  return eventually('the backup', async () => {
    const { running, failure } = await api.backups.status.query()
    if (failure !== null && failure.at >= startedAt) throw new Error(failure.message)
    if (running !== null) return null
    const { files } = await api.backups.list.query()
    return files.find((file) => file.createdAt >= startedAt)
  })
}

/** Every entry of a channel, by the procedures. */
export async function entriesOf(api: Person['api'], channel: string) {
  const entries: { seq: number; id: string }[] = []
  for (;;) {
    const page = await api.messages.page.query({ channel, after: entries.at(-1)?.seq ?? 0, limit: 200 })
    if (page.entries.length === 0) return entries
    entries.push(...page.entries.map(({ seq, id }) => ({ seq, id })))
  }
}

export const done = (finished: Finished): string => {
  if (finished.code !== 0) throw new Error(`it ended with ${finished.code}: ${finished.stderr}`)
  return finished.stdout
}
