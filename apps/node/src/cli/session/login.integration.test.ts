/** Signing in at a terminal, where the command asks. */
import { spawn } from 'node:child_process'
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { command, type Result, runCommand } from '../../../test/command.ts'
import { ownerName, testPassword } from '../../../test/harness.ts'
import { changeSettings, sharedFacility } from '../../../test/shared-facility.ts'

const shared = sharedFacility()
let home: string
beforeAll(() => {
  home = mkdtempSync(join(tmpdir(), 'holdfast-login-'))
})
afterAll(() => rmSync(home, { recursive: true, force: true }))

test('at a terminal it shows the fingerprint, asks, and never shows the password', async () => {
  const talk = (answers: [prompt: string, answer: string][]): Promise<Result> =>
    new Promise((resolve, reject) => {
      const args = [
        'login',
        '--url',
        shared.node.url,
        '--user',
        ownerName,
        '--no-device',
        '--profile',
        'terminal',
      ]
      // script(1) gives the command a terminal of its own.
      const child = spawn('script', ['-qefc', [command, ...args].join(' '), '/dev/null'], {
        env: { ...process.env, XDG_CONFIG_HOME: home },
      })
      let out = ''
      child.stdout.on('data', (chunk) => {
        out += chunk
        const [next] = answers
        if (next === undefined || !out.includes(next[0])) return
        answers.shift()
        // At once, like a person who types ahead.
        child.stdin.write(`${next[1]}\r`)
      })
      child.on('error', reject)
      child.on('close', (code) => resolve({ code, out, err: '' }))
    })
  const refused = await talk([['Type yes', 'no']])
  expect(refused).toMatchObject({ code: 1, out: expect.stringContaining('No credentials were sent') })
  expect(refused.out).toMatch(/([0-9A-F]{2}:){31}[0-9A-F]{2}/)
  const done = await talk([
    ['Type yes', 'yes'],
    [`Password for ${ownerName}`, testPassword],
  ])
  expect(done).toMatchObject({ code: 0, out: expect.stringContaining('Signed in') })
  expect(done.out).not.toContain(testPassword)
})

/** Signs in under a profile of the person's name, or the one given. */
function login(name: string, profile = name, ...more: string[]): Promise<Result> {
  const ca = join(home, 'ca.pem')
  writeFileSync(ca, shared.node.ca)
  const who = ['--user', name, '--profile', profile, '--password-file', '-']
  return runCommand(['login', '--url', shared.node.url, '--ca', ca, ...who, ...more], {
    input: testPassword,
    env: { XDG_CONFIG_HOME: home },
  })
}

test('regression: signing in again leaves no session that the profile has forgotten', async () => {
  const { node } = shared
  const [anna, ben] = [await node.newPerson(), await node.newPerson()]
  const others = async ({ api }: typeof anna) =>
    (await api.auth.sessions.query()).filter(({ current }) => !current)
  await login(anna.name)
  expect(await login(anna.name)).toMatchObject({
    code: 0,
    out: expect.stringContaining('is awaiting approval'),
  })
  expect(await others(anna)).toHaveLength(1)

  const [device] = await anna.api.devices.mine.query()
  await node.owner.api.devices.approve.mutate({ id: device?.id ?? '' })
  await login(anna.name)
  expect(await login(anna.name)).toMatchObject({ code: 0, out: expect.stringContaining('is bound') })
  expect(await others(anna)).toHaveLength(1)

  expect(await login(ben.name, anna.name)).toMatchObject({ code: 0 })
  expect(await others(anna)).toEqual([])
  expect(await others(ben)).toHaveLength(1)
})

test('regression: who has to add a second factor is told, and until when', async () => {
  const { node } = shared
  const { name, api } = await node.newPerson({ role: 'auditor' })
  expect((await login(name)).err).toBe('')
  const demand = async (auditor: 'factor' | 'passkey', factorGraceDays: number) => {
    await changeSettings(node, { factorRules: { auditor }, factorGraceDays })
    // The demand follows the rule at once; the node notes the end of the time a moment later.
    await expect
      .poll(async () => (await api.auth.me.query()).factorDue)
      .toMatchObject({ demand: auditor, isOver: factorGraceDays === 0 })
  }
  await demand('factor', 14)
  expect((await login(name)).err).toMatch(/^Add a second factor by \d{4}-.*holdfast factor add/)
  await demand('passkey', 0)
  expect((await login(name)).err).toMatch(
    /^Add a passkey now\. You cannot use your account without it.*My account/,
  )
})

test('regression: revoking a device that waits ends the session of its second sign-in too', async () => {
  const { node } = shared
  const anna = await node.newPerson()
  await login(anna.name)
  await login(anna.name)
  const [device] = await anna.api.devices.mine.query()
  await node.owner.api.devices.revoke.mutate({ id: device?.id ?? '' })
  const after = await runCommand(['who', '--profile', anna.name], { env: { XDG_CONFIG_HOME: home } })
  expect(after).toMatchObject({ code: 1, err: expect.stringContaining('has ended') })
})

test('regression: on a device that was revoked the command says how to get in again', async () => {
  const anna = await shared.node.newPerson()
  await login(anna.name)
  const [device] = await anna.api.devices.mine.query()
  await shared.node.owner.api.devices.revoke.mutate({ id: device?.id ?? '' })
  const { err } = await login(anna.name)
  expect(err).toContain('delete its key')
  rmSync(/delete its key (\S+)/.exec(err)?.[1] ?? '')
  expect(await login(anna.name)).toMatchObject({
    code: 0,
    out: expect.stringContaining('is awaiting approval'),
  })
})

test('regression: the helpdesk that hands on a password of its own choice is out before older messages open', async () => {
  const { node } = shared
  const [anna, helpdesk] = [await node.newPerson(), await node.newPerson({ role: 'helpdesk' })]
  const { id: channel } = await node.owner.api.channels.direct.mutate({ person: anna.id })
  await node.owner.api.messages.post.mutate({ channel, text: 'for anna alone' })
  await login(anna.name)
  const [device] = await anna.api.devices.mine.query()
  await node.owner.api.devices.approve.mutate({ id: device?.id ?? '' })

  const [given, own] = [`${testPassword} given`, `${testPassword} own`]
  await helpdesk.api.people.setPassword.mutate({ id: anna.id, password: given })
  const { api: inside } = await node.signIn(anna.name, given)
  await inside.auth.changePassword.mutate({ current: given, next: testPassword })
  const [code = ''] = (await inside.auth.renewRecoveryCodes.mutate({ password: testPassword })).recoveryCodes

  expect(await login(anna.name)).toMatchObject({ err: expect.stringContaining('must choose a new password') })
  await expect(inside.messages.page.query({ channel })).rejects.toMatchObject({
    code: 'must-change-password',
  })
  writeFileSync(join(home, 'own'), own)
  expect(await login(anna.name, anna.name, '--new-password-file', join(home, 'own'))).toMatchObject({
    code: 0,
  })
  const found = await runCommand(['tail', channel, '--no-follow', '--profile', anna.name], {
    env: { XDG_CONFIG_HOME: home },
  })
  expect(found.out).toContain('for anna alone')
  await expect(inside.messages.page.query({ channel })).rejects.toMatchObject({ code: 'session-ended' })
  await expect(
    node.api().auth.recover.mutate({ name: anna.name, code, newPassword: given }),
  ).rejects.toMatchObject({ code: 'wrong-credentials' })
})
