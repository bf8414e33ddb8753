/** What needs a person is done by a script with a grant: that, and nothing else. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { createApi } from '@holdfast/api/client/api'
import { expect, onTestFinished, test } from 'vitest'
import { decodeGrantCode } from '../../src/cluster/join/join-code.ts'
import { runCommand } from '../command.ts'
import { testPassword } from '../harness.ts'
import { sharedFacility } from '../shared-facility.ts'

const shared = sharedFacility()

test('anyone who has the code makes the call that was granted, once, and it is the owner who made it', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  const call = { action: 'people.setRole', input: { id: anna.id, role: 'operator' } } as const
  const { grant, code } = await node.owner.api.grants.create.mutate({ call })
  expect(grant).toMatchObject({ title: `Give ${anna.name} the role Operator`, uses: 1, used: 0 })
  const { secret } = decodeGrantCode(code)
  const script = createApi({ urls: [node.url], fetch: node.http().fetch })
  await expect(script.grants.use.mutate({ secret: 'x'.repeat(32) })).rejects.toMatchObject({
    code: 'wrong-code',
  })
  expect(await script.grants.use.mutate({ secret })).toMatchObject({ id: anna.id, role: 'operator' })
  await expect(script.grants.use.mutate({ secret })).rejects.toMatchObject({ code: 'wrong-code' })
  const { rows } = await node.owner.api.audit.search.query({ action: 'person.role' })
  expect(rows[0]).toMatchObject({ actor: node.owner.id, detail: { after: 'operator', grant: grant.id } })
})

test('a session is no way to a grant, and a grant no way to a session', async () => {
  const { node } = shared
  const operator = await node.newPerson({ role: 'operator' })
  const call = { action: 'people.erase', input: { id: node.owner.id } } as const
  await expect(operator.api.grants.create.mutate({ call })).rejects.toMatchObject({ code: 'forbidden' })
  const { code } = await node.owner.api.grants.create.mutate({ call })
  const { secret } = decodeGrantCode(code)
  const script = createApi({ urls: [node.url], fetch: node.http().fetch, token: secret })
  await expect(script.people.list.query({})).rejects.toMatchObject({ code: 'session-ended' })
})

test('the command makes, lists and revokes grants; a script needs nothing but the code', async () => {
  const { node } = shared
  const home = mkdtempSync(join(tmpdir(), 'holdfast-grants-'))
  onTestFinished(() => rmSync(home, { recursive: true }))
  const file = (name: string, text: string) => {
    writeFileSync(join(home, name), text, { mode: 0o600 })
    return join(home, name)
  }
  const holdfast = (config: string, ...args: string[]) =>
    runCommand(args, { env: { XDG_CONFIG_HOME: join(home, config) } })
  const secret = file('password', testPassword)
  const who = ['--url', node.url, '--user', node.owner.name, '--password-file', secret]
  await holdfast('owner', 'login', ...who, '--ca', file('ca.pem', node.ca), '--no-device')
  const { name } = await node.newPerson()
  const made = await holdfast(
    'owner',
    'grant',
    'create',
    'set-role',
    name,
    'auditor',
    '--uses',
    '2',
    '--json',
  )
  expect(made).toMatchObject({ code: 0 })
  const { grant, code } = JSON.parse(made.out) as { grant: { id: string }; code: string }
  const use = () => holdfast('nobody', 'grant', 'use', '--code-file', file('code', code))
  expect(await use()).toMatchObject({ code: 0, out: 'Done.\n' })
  const listed = await holdfast('owner', 'grant', 'list')
  expect(listed.out).toMatch(new RegExp(`Give ${name} the role Auditor.*1 of 2`))
  expect(await holdfast('owner', 'grant', 'revoke', grant.id)).toMatchObject({ code: 0 })
  expect(await use()).toMatchObject({ code: 1, err: expect.stringContaining('no such script approval') })
})
