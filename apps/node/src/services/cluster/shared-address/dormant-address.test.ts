import { expect, test } from 'vitest'
import { Settings } from '../../../state/settings/settings.ts'
import { dormantAddressPart } from './dormant-address.ts'

test.each([
  [false, ['shared-address']],
  [true, []],
])('a restored shared address with drill=%s raises %j until it is removed', async (isDrill, codes) => {
  const settings = new Settings()
  const store = (key, value) => settings.load(key, { value: JSON.stringify(value), version: 1 })
  store('cluster.shared-address', { address: '10.0.0.50', prefix: 24 })
  if (isDrill) store('restore-drill', { since: 1 })
  const open = new Set()
  const part = dormantAddressPart({
    directory: { settings },
    alerts: { raise: (_level, code) => open.add(code), clear: (code) => open.delete(code) },
    proposer: { propose: async (_name, _actor, { shared }) => store('cluster.shared-address', shared) },
  })
  part.start()
  expect([...open]).toEqual(codes)
  expect(part.api.sharedAddress.get()).toMatchObject({ address: '10.0.0.50/24', holders: [] })
  await expect(part.api.sharedAddress.test({})).rejects.toThrow('needs a cluster')
  await part.api.sharedAddress.clear({})
  part.committed.setting(['cluster.shared-address'])
  expect([...open]).toEqual([])
})
