import { expect, test } from 'vitest'

/** One moved or renamed export for each import path of 0.1.0 that has values. */
test.each([
  ['client/api', 'toHoldfastError'],
  ['client/errors', 'isTransient'],
  ['client/node-key-file', 'writePrivateFile'],
  ['client/protocol-doc', 'protocolTables'],
  ['client/test-server', 'TestServer'],
  ['contract/backup-inputs', 'recipientSchema'],
  ['contract/cluster-inputs', 'clusterMemberInput'],
  ['contract/inputs', 'importCsvInput'],
  ['contract/issue-text', 'issueText'],
  ['contract/names', 'channelKinds'],
  ['contract/policy', 'mayRevokeDeviceOf'],
  ['contract/update-inputs', 'uploadChunkBytes'],
  ['router/administration', 'overview'],
  ['router/auth', 'setup'],
  ['router/trpc', 'createCallerFactory'],
])('@holdfast/api/%s exports %s', async (path, name) => {
  expect(await import(/* @vite-ignore */ `@holdfast/api/${path}`)).toHaveProperty(name)
})
