/** What gives power or cannot be undone needs a fresh proof of the person, through every way to a node. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ApiOptions, createApi } from '@holdfast/api/client/api'
import { expect, onTestFinished, test } from 'vitest'
import { runCommand } from '../command.ts'
import { testPassword } from '../harness.ts'
import { changeClusterDb } from '../node-process.ts'
import { sharedNode } from '../shared-facility.ts'

const shared = sharedNode()
const needed = expect.objectContaining({ code: 'proof-needed' })
const password = testPassword

/** The owner's procedures, as a program calls them that cannot prove anything. */
const plain = (more: Partial<ApiOptions> = {}) => {
  const { node } = shared
  return createApi({ urls: [node.url], fetch: node.http().fetch, token: node.owner.token, ...more })
}

/** Everybody signed in, and proved who they are, longer ago than a proof is good for. */
async function later(): Promise<void> {
  await shared.node.stop()
  changeClusterDb(
    shared.node.dataDir,
    'UPDATE session SET createdAt = createdAt - 400000, provenAt = provenAt - 400000',
  )
  await shared.node.startAgain()
}

test('a session that is older than a proof does daily work, and nothing grave before the password is shown again', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  await later()
  const api = plain()
  await expect(api.people.setRole.mutate({ id: anna.id, role: 'operator' })).rejects.toEqual(needed)
  await expect(api.people.setPassword.mutate({ id: anna.id, password: 'x' })).rejects.toEqual(needed)
  await expect(api.people.add.mutate({ name: 'eve', role: 'owner' })).rejects.toEqual(needed)
  await expect(api.cluster.invite.mutate({})).rejects.toEqual(needed)
  const { version } = await api.settings.get.query()
  await expect(api.settings.update.mutate({ version, lockoutAttempts: 100 })).rejects.toEqual(needed)
  await api.people.add.mutate({ name: 'fred' })
  await api.people.update.mutate({ id: anna.id, displayName: 'Anna' })

  await expect(api.auth.prove.mutate({ kind: 'password', password: 'not this one' })).rejects.toMatchObject({
    code: 'wrong-credentials',
  })
  await expect(api.people.erase.mutate({ id: anna.id })).rejects.toEqual(needed)
  await api.auth.prove.mutate({ kind: 'password', password })
  expect(await api.people.setRole.mutate({ id: anna.id, role: 'operator' })).toMatchObject({
    role: 'operator',
  })
  // It holds for this session alone, and ends as the first one did.
  await later()
  await expect(api.people.setRole.mutate({ id: anna.id, role: 'member' })).rejects.toEqual(needed)
})

test('a program that can prove who uses it does so when it is asked, and the call goes on', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  await later()
  let asked = 0
  const api = plain({
    prove: async () => {
      asked += 1
      return { kind: 'password', password }
    },
  })
  expect(await api.people.setRole.mutate({ id: anna.id, role: 'auditor' })).toMatchObject({ role: 'auditor' })
  await api.people.setRole.mutate({ id: anna.id, role: 'member' })
  expect(asked).toBe(1)
})

test('the command takes the password from a file', async () => {
  const { node } = shared
  const home = mkdtempSync(join(tmpdir(), 'holdfast-step-up-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  const file = (name: string, text: string) => {
    writeFileSync(join(home, name), text, { mode: 0o600 })
    return join(home, name)
  }
  const secret = file('password', password)
  const holdfast = (...args: string[]) => runCommand(args, { env: { XDG_CONFIG_HOME: home } })
  const who = ['--url', node.url, '--user', node.owner.name, '--password-file', secret]
  expect(await holdfast('login', ...who, '--ca', file('ca.pem', node.ca), '--no-device')).toMatchObject({
    code: 0,
  })
  await node.newPerson({ name: 'greta' })
  await later()
  // Regression: a key that the facility does not use lay there, and opened no backup.
  const key = join(home, 'recovery.key')
  const create = ['backup', 'key', 'create', '--out', key]
  expect(await holdfast(...create)).toMatchObject({ code: 2 })
  expect(existsSync(key)).toBe(false)
  const refused = await holdfast('person', 'set-role', 'greta', 'helpdesk')
  expect(refused).toMatchObject({ code: 2, err: expect.stringContaining('--password-file FILE') })
  // Regression: it asked for the flag that had been given, with the password of greta.
  expect(await holdfast('person', 'set-password', 'greta', '--password-file', secret)).toMatchObject({
    code: 2,
    err: expect.stringContaining('--own-password-file FILE'),
  })
  expect(await holdfast('person', 'set-role', 'greta', 'helpdesk', '--password-file', secret)).toMatchObject({
    code: 0,
    out: expect.stringContaining('greta now has the role helpdesk'),
  })
  expect(await holdfast(...create)).toMatchObject({ code: 0 })
  const { out: recipient } = await holdfast('backup', 'key', 'show')
  expect(readFileSync(key, 'utf8')).toContain(recipient.trim())
})
