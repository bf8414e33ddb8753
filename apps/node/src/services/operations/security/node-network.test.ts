import { Resolver } from 'node:dns'
import { mkdirSync, mkdtempDisposableSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, test, vi } from 'vitest'
import { appliancePaths } from '../../../machine/paths.ts'
import { machineDestinations } from './node-network.ts'

test("the report lists the current DNS servers, without the resolver's fallback on an appliance", () => {
  using root = mkdtempDisposableSync(join(tmpdir(), 'holdfast-dns-'))
  mkdirSync(join(root.path, 'sys/class/net'), { recursive: true })
  const paths = appliancePaths(root.path)
  // A mock, because the resolver reads only the host's /etc/resolv.conf.
  const servers = vi.spyOn(Resolver.prototype, 'getServers').mockReturnValue(['127.0.0.1'])
  expect(machineDestinations(paths, true)).toEqual([])
  expect(machineDestinations(paths, false)).toEqual([{ purpose: 'dns', address: '127.0.0.1' }])
  servers.mockReturnValue(['192.0.2.53'])
  expect(machineDestinations(paths, true)).toEqual([{ purpose: 'dns', address: '192.0.2.53' }])
})
