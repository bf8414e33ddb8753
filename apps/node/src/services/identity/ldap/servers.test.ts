import { once } from 'node:events'
import { type AddressInfo, createServer } from 'node:net'
import { ldapPresets } from '@holdfast/api/contract/ldap'
import { expect, onTestFinished, test } from 'vitest'
import { LdapServers } from './servers.ts'
import type { SessionOptions } from './session.ts'

test('sign-ins skip a silent directory for 15 s, and then try it again', async () => {
  const server = createServer((socket) => socket.on('error', () => {}).resume()).listen(0, '127.0.0.1')
  onTestFinished(() => void server.close())
  await once(server, 'listening')
  let now = 0
  const urls = [`ldaps://127.0.0.1:${(server.address() as AddressInfo).port}`]
  const options = {
    config: { ...ldapPresets.openldap, urls, ca: null, mappings: [] },
    clock: { now: () => now },
    timeouts: { connectMs: 50, requestMs: 50 },
  } as unknown as SessionOptions
  const servers = new LdapServers()
  const failureAt = (time: number) => {
    now = time
    return servers.askUnlessSilent(options, async () => null).catch((error) => error)
  }
  const first = await failureAt(0)
  expect(first.problem.code).toBe('timeout')
  expect(await failureAt(14_999)).toBe(first)
  const retried = await failureAt(15_000)
  expect(retried).not.toBe(first)
  expect(retried.problem.code).toBe('timeout')
})
