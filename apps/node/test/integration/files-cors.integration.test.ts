import { expect, test } from 'vitest'
import { ask } from '../file-client.ts'
import { startNode } from '../harness.ts'

test('a page of an allowed origin may read and send the headers that resume an upload', async () => {
  await using node = await startNode()
  const origin = 'https://wall.internal'
  const { version } = await node.owner.api.settings.get.query()
  await node.owner.api.settings.update.mutate({ version, allowedOrigins: origin })
  const answer = await ask(node, node.owner, '/files/uploads', { method: 'OPTIONS', headers: { origin } })
  expect(answer?.headers['access-control-allow-headers']?.split(',')).toContain('upload-checksum')
  expect(answer?.headers['access-control-expose-headers']?.split(',')).toEqual(
    expect.arrayContaining(['upload-length', 'upload-expires', 'tus-resumable']),
  )
})
