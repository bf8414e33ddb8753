/** An import works through any member of a cluster. */
import { mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { uploadExport } from '@holdfast/api/client/upload-export'
import { expect, test } from 'vitest'
import { startCluster } from '../cluster-harness.ts'
import { ask } from '../file-client.ts'
import { eventually, ownerName } from '../harness.ts'
import { ExportBuilder } from '../import/export-builder.ts'
import { exportFile, importEnded, queryNode } from '../import/import-client.ts'

test('one member holds the upload, the others forward calls, and all store the same history', async () => {
  using folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-import-'))
  await using cluster = await startCluster(3)
  const [first, second = first, third = first] = [cluster.first, ...cluster.nodes.slice(1)]
  const builder = new ExportBuilder().team().channel('ops').user(ownerName, ['ops']).user('bo', ['ops'])
  builder.post('ops', 'bo', 'plan', { attachments: [{ path: 'plan.txt' }] }).file('plan.txt', 'the plan')
  for (let number = 0; number < 3000; number++) builder.post('ops', 'bo', `${number} ${'x'.repeat(200)}`)
  const file = await exportFile(await builder.writeZip(join(folder.path, 'export.zip'), { compress: false }))
  const signal = AbortSignal.abort()
  await expect(uploadExport(cluster.api(second), file, { signal })).rejects.toThrow()
  const { id, node } = await uploadExport(cluster.api(third), file)
  expect(node).toBe('node2')
  await cluster.api(first).imports.start.mutate({ id, matchPeople: true })
  const done = await importEnded(cluster.api(third), id)
  expect(done).toMatchObject({ state: 'done', counts: { messages: { added: 3001 }, files: { added: 1 } } })
  expect(await cluster.api(first).imports.list.query()).toEqual([done])
  const history = 'SELECT * FROM message ORDER BY key'
  for (const each of [first, third]) {
    await eventually('replication', async () => queryNode(each, 'SELECT 1 FROM mark').length === 2)
    expect(queryNode(each, history)).toEqual(queryNode(second, history))
  }
  const { entries } = await cluster.api(third).messages.page.query({ channel: 'ops', after: 0, limit: 1 })
  const download = await ask(third, first.owner, `/files/${entries[0]?.files?.[0]?.id}`)
  expect(download?.body.toString()).toBe('the plan')
}, 120_000)
