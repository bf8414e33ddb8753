/** Commands that read a channel to its head, on a database that has lost a row. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../../../test/command.ts'
import { ownerName, startNode, testPassword } from '../../../test/harness.ts'

test('tail --no-follow and export name a missing entry and exit 1', async () => {
  const home = mkdtempSync(join(tmpdir(), 'holdfast-missing-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  await using node = await startNode()
  const holdfast = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: home } })
  const [password, ca] = [join(home, 'password'), join(home, 'ca.pem')]
  writeFileSync(password, testPassword, { mode: 0o600 })
  writeFileSync(ca, node.ca)
  await holdfast(
    'login',
    '--url',
    node.url,
    '--user',
    ownerName,
    '--password-file',
    password,
    '--ca',
    ca,
    '--no-device',
  )
  await holdfast('channel', 'create', 'ops', '--kind', 'open')
  await holdfast('send', 'ops', 'first')
  const seq = (await holdfast('send', 'ops', 'lost')).out.trim()
  await holdfast('send', 'ops', 'last')
  const db = openDatabase(join(node.dataDir, 'cluster.db'), { role: 'writer' })
  db.exec("DELETE FROM message WHERE body = 'lost'")
  db.close()

  const failed = { code: 1, err: expect.stringContaining(`Entry ${seq} of ops is missing`) }
  expect(await holdfast('tail', 'ops', '--no-follow')).toMatchObject({
    ...failed,
    out: expect.stringContaining('first'),
  })
  expect(await holdfast('tail', 'ops', '--no-follow', '--since', seq)).toMatchObject({
    code: 0,
    out: expect.stringContaining('last'),
  })
  expect(await holdfast('export', '--channel', 'ops')).toMatchObject({
    ...failed,
    out: expect.stringMatching(/first.*last/s),
  })
})
