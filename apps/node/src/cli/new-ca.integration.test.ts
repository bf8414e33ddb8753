import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { defaultDiscoverySettings } from '@holdfast/api/contract/discovery'
import { expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../../test/command.ts'
import { freePorts } from '../../test/free-ports.ts'
import { eventually, ownerName, startNode, testPassword } from '../../test/harness.ts'
import { discover } from '../services/network/discovery/discover.ts'
import { colons } from './node/discover.ts'

test('a login that is used while the CA is replaced goes on with the new one', async () => {
  const [beacon = 0] = await freePorts(1)
  const discovery = { ...defaultDiscoverySettings, mdns: false, interfaces: ['lo'] }
  const env = { HOLDFAST_BEACON_PORT: String(beacon) }
  await using node = await startNode({ env, discovery })
  const home = mkdtempSync(join(tmpdir(), 'holdfast-new-ca-'))
  onTestFinished(() => rmSync(home, { recursive: true, force: true }))
  const [ca, password] = [join(home, 'ca.pem'), join(home, 'password')]
  writeFileSync(ca, node.ca)
  writeFileSync(password, testPassword)
  const holdfast = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: home } })
  const who = ['--url', node.url, '--user', ownerName, '--password-file', password]
  expect(await holdfast('login', ...who, '--ca', ca, '--no-device')).toMatchObject({ code: 0 })
  await holdfast('login', ...who, '--ca', ca, '--no-device', '--profile', 'leaving')
  const { api } = node.owner
  const channel = await node.newChannel([])

  const { fingerprint } = await api.ca.replace.mutate({ domain: 'new.internal' })
  // Regression: the page that had replaced it showed the fingerprint of the CA before.
  expect((await api.setup.state.query()).caFingerprint).toBe(fingerprint)
  // Regression: the CA before was announced until the node restarted.
  await eventually('it is announced', async () => {
    const until = (peers: readonly unknown[]) => peers.length > 0
    const [peer] = await discover({ interfaces: ['lo'], mdns: false, ports: { beacon }, until })
    return colons(peer?.caFingerprint) === fingerprint
  })
  // Regression: it was told to sign in again.
  expect(await holdfast('logout', '--profile', 'leaving')).toMatchObject({ code: 0, err: '' })
  const left = async () =>
    (await api.ca.status.query()).former?.laggards.filter(({ userAgent }) =>
      userAgent.startsWith('holdfast-cli'),
    )
  expect(await left()).toHaveLength(1)
  // Some scripts do nothing else.
  expect(await holdfast('send', channel, 'alarm')).toMatchObject({ code: 0 })
  expect(await left()).toEqual([])

  expect(await holdfast('ca', 'end', '0', '--password-file', password)).toMatchObject({ code: 0 })
  await eventually('the CA before is of no use', () =>
    node
      .http()
      .call('/healthz')
      .then(
        () => false,
        () => true,
      ),
  )
  expect(await holdfast('ca', 'status')).toMatchObject({ code: 0 })
  // Regression: the CA before, whose key may be stolen, was trusted for ever.
  const profile = JSON.parse(readFileSync(join(home, 'holdfast/default.json'), 'utf8'))
  expect(profile.ca).toBe((await node.http().call('/ca.pem', { trustNobody: true })).body)
})
