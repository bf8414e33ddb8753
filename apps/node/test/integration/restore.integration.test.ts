import { join } from 'node:path'
import type { BackupFile } from '@holdfast/api/contract/backups'
import { expect, test } from 'vitest'
import { eventually, ownerName, startNode } from '../harness.ts'
import { holdfast } from '../node-process.ts'
import { backUp, done, entriesOf, withKey } from './backup-steps.ts'

test('a backup under load has every message acknowledged before it began, and is served elsewhere', async () => {
  await using node = await startNode()
  const { keyFile, path } = await withKey(node)
  const anna = await node.newPerson()
  const channel = await node.newChannel([anna])
  const sender = node.sdk(anna)
  const acknowledged = new Map<string, number>()
  const busy = { going: true }
  const senders = Array.from({ length: 4 }, async (_, n) => {
    for (let i = 0; busy.going; i += 1) {
      const { id, seq } = await sender.send(channel, `${n}/${i} ${'x'.repeat(300)}`)
      acknowledged.set(id, seq)
    }
  })
  const backups: { file: BackupFile; before: Map<string, number> }[] = []
  for (let n = 0; n < 2; n += 1) {
    await eventually('some load', async () => acknowledged.size > (n + 1) * 200)
    await anna.api.messages.pin.mutate({ channel, seq: 1, pinned: true })
    const before = new Map(acknowledged)
    backups.push({ before, file: await backUp(node) })
  }
  busy.going = false
  await Promise.all(senders)
  const { before, file } = backups[1]!
  const from = join(node.dataDir, 'backups', file.file)

  const verified = JSON.parse(
    done(await holdfast(['backup', 'verify', from, '--key-file', keyFile, '--no-record', '--json'])),
  )
  expect(verified).toMatchObject({ proven: true, auditOk: true, index: file.index })

  const dataDir = join(path, 'data')
  done(await holdfast(['backup', 'restore', from, '--data', dataDir, '--key-file', keyFile, '--json']))
  await using restored = await startNode({ setUp: false, dataDir })
  // Sessions have ended; the password is what it was.
  await expect(restored.api(node.owner.token).auth.me.query()).rejects.toThrow(/A backup was restored on/)
  const owner = await restored.signIn(ownerName)
  // A browser keeps its unsent messages if its session is older than the restore, and only then.
  const { cutoffs } = await restored
    .api(node.owner.token)
    .auth.me.query()
    .catch((error) => error.cause.data)
  expect((await node.owner.api.auth.me.query()).signedInAt).toBeLessThan(cutoffs.createdBefore)
  expect((await owner.api.auth.me.query()).signedInAt).toBeGreaterThan(cutoffs.createdBefore)
  const reader = await restored.signIn(anna.name)
  const { channels } = await (await restored.raw()).authenticate(reader.token)
  expect(channels).toMatchObject([{ id: channel, pins: [1] }])
  const entries = await entriesOf(reader.api, channel)
  expect(entries.map(({ seq }) => seq)).toEqual(entries.map((_, i) => i + 1))
  const there = new Map(entries.map(({ id, seq }) => [id, seq]))
  const lost = [...before].filter(([id, seq]) => there.get(id) !== seq)
  expect(lost).toEqual([])
  expect(await owner.api.audit.verify.mutate()).toMatchObject({ ok: true, faults: [] })
  const { rows } = await owner.api.audit.search.query({ action: 'backup.restored' })
  expect(rows).toMatchObject([{ detail: { index: file.index, sha256: file.sha256 } }])
  expect((await restored.http().call('/ca.pem')).body).toBe(node.ca)
  const { seq } = await restored.sdk(reader).send(channel, 'after')
  expect(seq).toBe(entries.length + 1)
  // Sequences after the backup are used again: a client that had those entries receives the ones that are there now.
  const ahead = restored.sdk(reader, { since: { [channel]: seq + 5 }, branch: sender.branch ?? '' })
  const next = await ahead.entries().next()
  expect(next.value).toMatchObject({ seq, body: 'after' })
  expect(ahead.branch).not.toBe(sender.branch)
})
