/** Calls that give power or cannot be undone need a recent sign-in or re-authentication, from every kind of client. */
import { existsSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type ApiOptions, createApi } from '@holdfast/api/client/api'
import { createNodeFetch } from '@holdfast/api/client/node'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { runCommand } from '../command.ts'
import { ownerName, testPassword } from '../harness.ts'
import { changeClusterDb } from '../node-process.ts'
import { sharedNode } from '../shared-facility.ts'

const shared = sharedNode()
const needed = expect.objectContaining({ code: 'proof-needed' })
const password = testPassword
const home = mkdtempSync(join(tmpdir(), 'holdfast-step-up-'))
afterAll(() => rmSync(home, { recursive: true }))

function file(name: string, text: string): string {
  writeFileSync(join(home, name), text, { mode: 0o600 })
  return join(home, name)
}

const secret = file('password', password)
const holdfast = (profile: string, ...args: string[]) =>
  runCommand(args, { env: { XDG_CONFIG_HOME: join(home, profile) } })

/** The procedures, called by a program that cannot re-authenticate. */
const plain = (token: string, more: Partial<ApiOptions> = {}) =>
  createApi({ urls: [shared.node.url], fetch: shared.node.http().fetch, token, ...more })

/** Sessions of the owner whose sign-in and re-authentication are too old. A test that re-authenticates has its own. */
const tokens = { neverProven: '', onceProven: '', byHand: '', byProgram: '' }

beforeAll(async () => {
  const { node } = shared
  for (const key of ['neverProven', 'onceProven', 'byHand', 'byProgram'] as const)
    tokens[key] = (await node.signIn(ownerName)).token
  await plain(tokens.onceProven).auth.prove.mutate({ kind: 'password', password })
  const who = ['--url', node.url, '--user', ownerName, '--password-file', secret, '--no-device']
  for (const profile of ['staff', 'backup'])
    expect(await holdfast(profile, 'login', ...who, '--ca', file('ca.pem', node.ca))).toMatchObject({
      code: 0,
    })
  await node.stop()
  changeClusterDb(
    node.dataDir,
    'UPDATE session SET createdAt = createdAt - 400000, provenAt = provenAt - 400000',
  )
  await node.startAgain()
})

test('a session that is older than a proof does daily work, and nothing grave before the password is shown again', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const api = plain(tokens.byHand)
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
  for (const token of [tokens.neverProven, tokens.onceProven])
    await expect(plain(token).people.setRole.mutate({ id: anna.id, role: 'member' })).rejects.toEqual(needed)
})

test('a program that can prove who uses it does so when it is asked, and the call goes on', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  let asked = 0
  const api = plain(tokens.byProgram, {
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
  await node.newPerson({ name: 'greta' })
  const refused = await holdfast('staff', 'person', 'set-role', 'greta', 'helpdesk')
  expect(refused).toMatchObject({ code: 2, err: expect.stringContaining('--password-file FILE') })
  // Regression: it asked for the flag that had been given, with the password of greta.
  expect(await holdfast('staff', 'person', 'set-password', 'greta', '--password-file', secret)).toMatchObject(
    {
      code: 2,
      err: expect.stringContaining('--own-password-file FILE'),
    },
  )
  expect(
    await holdfast('staff', 'person', 'set-role', 'greta', 'helpdesk', '--password-file', secret),
  ).toMatchObject({
    code: 0,
    out: expect.stringContaining('greta now has the role helpdesk'),
  })
  // The session is re-authenticated now.
  expect(await holdfast('staff', 'person', 'set-role', 'greta', 'operator')).toMatchObject({ code: 0 })
})

test('backup key create re-authenticates with a password file', async () => {
  const key = join(home, 'recovery.key')
  const create = (...more: string[]) => holdfast('backup', 'backup', 'key', 'create', '--out', key, ...more)
  expect(await create()).toMatchObject({ code: 2, err: expect.stringContaining('--password-file') })
  // Regression: the command left a key that the facility did not use, and that opened no backup.
  expect(existsSync(key)).toBe(false)
  expect(await create('--password-file', secret)).toMatchObject({ code: 0 })
  const { out: recipient } = await holdfast('backup', 'backup', 'key', 'show')
  expect(readFileSync(key, 'utf8')).toContain(recipient.trim())
})

test('a session that has not re-authenticated is refused with the code proof-needed and the reason', async () => {
  using fetch = createNodeFetch({ ca: shared.node.ca })
  const adding = plain(tokens.neverProven, { fetch }).people.add.mutate({ name: 'ida', role: 'operator' })
  await expect(adding).rejects.toMatchObject({
    code: 'proof-needed',
    message: expect.stringContaining('Sign in again'),
  })
})
