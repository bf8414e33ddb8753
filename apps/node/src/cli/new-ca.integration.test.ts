import { mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../../test/command.ts'
import { eventually, ownerName, startNode, testPassword } from '../../test/harness.ts'

test('a login that is used while the CA is replaced goes on with the new one', async () => {
  await using node = await startNode()
  const home = mkdtempSync(join(tmpdir(), 'holdfast-new-ca-'))
  onTestFinished(() => rmSync(home, { recursive: true, force: true }))
  const [ca, password] = [join(home, 'ca.pem'), join(home, 'password')]
  writeFileSync(ca, node.ca)
  writeFileSync(password, testPassword)
  const holdfast = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: home } })
  const who = ['--url', node.url, '--user', ownerName, '--password-file', password]
  expect(await holdfast('login', ...who, '--ca', ca, '--no-device')).toMatchObject({ code: 0 })
  const { api } = node.owner
  const channel = await node.newChannel([])

  await api.ca.replace.mutate({ domain: 'new.internal' })
  await eventually(
    'the node has the new CA',
    async () => (await node.http().call('/ca.pem')).body !== node.ca,
  )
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
