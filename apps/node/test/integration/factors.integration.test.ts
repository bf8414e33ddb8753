/** Second factors over a running node: what the rules ask, how people add and show one, and how it is reset. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { newCodeSecret } from '@holdfast/api/contract/factors'
import { HOTP, Secret } from 'otpauth'
import { expect, test } from 'vitest'
import { SoftPasskey } from '../../src/services/identity/factors/passkey-fixture.ts'
import { runCommand } from '../command.ts'
import { eventually, type Person, testPassword } from '../harness.ts'
import { changeSettings, sharedFacility, uniqueName } from '../shared-facility.ts'

const shared = sharedFacility()
/** The name of the node in the domain that is made from the facility's name. */
const host = 'node1.testbed.internal'
const page = { origin: `https://${host}` }

const refused = (code: string) => expect.objectContaining({ code })

/** An app that somebody adds, and what it shows so many periods from now. A code is good once. */
async function addApp({ api }: Person): Promise<(ahead: number) => { kind: 'code'; code: string }> {
  const secret = newCodeSecret()
  const show = (ahead: number) => {
    const counter = Math.floor(Date.now() / 30_000) + ahead
    return { kind: 'code', code: HOTP.generate({ secret: Secret.fromBase32(secret), counter }) } as const
  }
  await api.factors.addCode.mutate({ name: 'phone', secret, code: show(0).code })
  return show
}

test('what is asked of a role has its time; then nothing else works, and from then on the password alone does not', async () => {
  const { node } = shared
  const anna = await node.newPerson({ role: 'operator' })
  const talking = await node.connect(anna)
  const { settings } = node.owner.api
  const { version } = await settings.get.query()
  const mistyped = { [anna.id.replace(/^p/, 'g')]: 'factor' } as const
  await expect(settings.update.mutate({ version, factorRules: mistyped })).rejects.toEqual(
    refused('not-found'),
  )
  await changeSettings(node, { factorRules: { operator: 'factor' }, factorGraceDays: 0 })
  await eventually('the end of her time', async () => {
    const { factorDue } = await anna.api.auth.me.query()
    return factorDue?.isOver ? true : null
  })
  await expect(anna.api.people.list.query()).rejects.toEqual(refused('factor-required'))
  await expect(node.connect(anna)).rejects.toThrow(/Add one first/)
  await talking.closed

  const show = await addApp(anna)
  await anna.api.people.list.query()
  await node.connect(anna)
  const enter = (factor?: ReturnType<typeof show>) =>
    node.api().auth.login.mutate({ name: anna.name, password: testPassword, ...(factor && { factor }) })
  await expect(enter()).rejects.toEqual(refused('code-needed'))
  const next = show(1)
  expect((await enter(next)).person.name).toBe(anna.name)
  await expect(enter(next)).rejects.toEqual(refused('wrong-credentials'))
  const [factor] = (await anna.api.factors.mine.query()).factors
  await expect(anna.api.factors.remove.mutate({ id: factor?.id ?? '' })).rejects.toEqual(refused('conflict'))
})

test('the helpdesk resets factors by two, and a code of the recovery kit stands for a lost one', async () => {
  const { node } = shared
  const owner = await node.newPerson({ role: 'owner' })
  const [code = ''] = (await owner.api.auth.renewRecoveryCodes.mutate({ password: testPassword }))
    .recoveryCodes
  await addApp(owner)
  const entered = await node.api().auth.login.mutate({
    name: owner.name,
    password: testPassword,
    factor: { kind: 'recovery-code', code },
  })
  const anna = await node.newPerson()
  const ben = await node.newPerson({ role: 'helpdesk' })
  const name = uniqueName('cara')
  await node.api(entered.token).people.add.mutate({ name, role: 'helpdesk', password: testPassword })
  const cara = await node.signIn(name)
  await addApp(anna)
  const { id } = anna
  expect(await ben.api.people.resetFactors.mutate({ id })).toEqual({ isDone: false })
  await expect(ben.api.people.resetFactors.mutate({ id })).rejects.toEqual(refused('conflict'))
  await expect(node.signIn(anna.name)).rejects.toEqual(refused('code-needed'))
  expect(await cara.api.people.resetFactors.mutate({ id })).toEqual({ isDone: true })
  const again = await node.signIn(anna.name)
  expect((await again.api.notices.list.query()).map(({ kind }) => kind)).toContain('factors-reset')
})

test('a passkey signs in alone, also at a terminal, and is asked for again before what gives power', async () => {
  const { node } = shared
  const owner = await node.newPerson({ role: 'owner' })
  const { factors } = owner.api
  const device = new SoftPasskey()
  const passkey = device.create(await factors.newPasskey.mutate({ host }), page)
  expect(await factors.addPasskey.mutate({ name: 'laptop', passkey })).toMatchObject({
    site: 'testbed.internal',
  })
  await expect(node.signIn(owner.name)).rejects.toEqual(refused('passkey-needed'))
  const show = async () => device.show(await node.api().factors.passkeyRequest.mutate({ host }), page)
  const shown = { kind: 'passkey', passkey: await show() } as const
  const { token = '' } = await node.api().auth.loginWithPasskey.mutate({ factor: shown })
  const { auth } = node.api(token)
  await expect(auth.prove.mutate({ kind: 'password', password: testPassword })).rejects.toEqual(
    refused('passkey-needed'),
  )
  await auth.prove.mutate({ kind: 'passkey', passkey: await show() })

  const home = mkdtempSync(join(tmpdir(), 'holdfast-home-'))
  const ca = join(home, 'ca.pem')
  writeFileSync(ca, node.ca)
  const terminal = runCommand(['login', '--url', node.url, '--ca', ca, '--passkey', '--json'], {
    env: { HOME: home, XDG_CONFIG_HOME: home },
    onError: async (text) => {
      const [, code] = /enter the code (\S+), and use/.exec(text) ?? []
      if (code !== undefined) await node.api().terminals.confirm.mutate({ code, passkey: await show() })
    },
  })
  const { code, out, err } = await terminal
  rmSync(home, { recursive: true })
  expect([code, err]).toEqual([0, expect.stringContaining(`https://${host}:${node.port}/terminal`)])
  expect(JSON.parse(out)).toMatchObject({ person: { name: owner.name } })
})
