/** Scripts without a person: scoped grants, password files, local scrapers, and the refusals that old clients get. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { connectNode, createNodeFetch } from '@holdfast/api/client/node'
import { afterAll, expect, test } from 'vitest'
import { runCommand } from '../command.ts'
import { eventually, type TestNode, testPassword } from '../harness.ts'
import { changeSettings, sharedNode } from '../shared-facility.ts'

const home = mkdtempSync(join(tmpdir(), 'holdfast-unattended-'))
afterAll(() => rmSync(home, { recursive: true }))

function file(name: string, text: string): string {
  writeFileSync(join(home, name), text, { mode: 0o600 })
  return join(home, name)
}

const shared = sharedNode({ flags: ['--metrics-token-file', file('metrics-token', 'scrape-me')] })

/** @param words separated by spaces */
const holdfast = (profile: string, words: string, ...more: string[]) =>
  runCommand([...words.split(' '), ...more], { env: { XDG_CONFIG_HOME: join(home, profile) } })

async function signIn(node: TestNode, profile: string): Promise<void> {
  const files = ['--ca', file('ca.pem', node.ca), '--password-file', file('password', testPassword)]
  const login = `login --no-device --url ${node.url} --user ${node.owner.name}`
  expect(await holdfast(profile, login, ...files)).toMatchObject({ code: 0 })
}

test('a script without a login changes settings, staff and retention within its grants', async () => {
  const { node } = shared
  await signIn(node, 'owner')
  await node.owner.api.channels.create.mutate({ name: 'ops', kind: 'group' })
  const grant = async (words: string) => {
    const made = await holdfast('owner', `grant create ${words} --uses 9 --json`)
    const {
      grant: { id },
      code,
    } = JSON.parse(made.out) as { grant: { id: string }; code: string }
    const path = file(id, code)
    return { id, path, run: (command: string) => holdfast('nobody', command, '--grant-file', path) }
  }
  const refused = (code: number, text: string) => ({ code, err: expect.stringContaining(text) })

  const settings = await grant('settings sessionDays,lockoutAttempts')
  expect(await settings.run('settings set sessionDays 9')).toMatchObject({
    code: 0,
    out: 'sessionDays is now 9.\n',
  })
  expect(await settings.run('person add eve')).toMatchObject(refused(2, 'holdfast settings set'))
  expect(await holdfast('nobody', 'grant use --code-file', settings.path)).toMatchObject(
    refused(2, '--grant-file'),
  )

  const staff = await grant('staff operator auditor')
  expect(await staff.run('person add ida --role operator')).toMatchObject({ code: 0 })
  expect(await staff.run('person set-role ida auditor')).toMatchObject({
    code: 0,
    out: 'ida now has the role auditor.\n',
  })
  expect(await staff.run('person set-role ida owner')).toMatchObject(refused(1, 'only these roles'))

  const retention = await grant('retention ops --min-days 30')
  const kept = await retention.run('channel set ops --retention-days 45 --json')
  expect(JSON.parse(kept.out)).toMatchObject({ name: 'ops', retentionDays: 45 })

  const newest = async (action: string) =>
    (await node.owner.api.audit.search.query({ action })).rows[0] ?? null
  const events = {
    'settings.changed': settings,
    'person.added': staff,
    'person.role': staff,
    'channel.updated': retention,
    'grant.used': retention,
  }
  for (const [action, { id }] of Object.entries(events))
    expect(await newest(action)).toMatchObject({ actor: node.owner.id, detail: { grant: id } })
  expect(await eventually('the refusal in the audit log', () => newest('access.refused'))).toMatchObject({
    detail: { tried: 'people.setRole', grant: staff.id },
  })
})

test('a WebSocket client of 0.1 gets a final code that it knows when a second factor is required', async () => {
  const { node } = shared
  const { api, token } = await node.newPerson({ role: 'operator' })
  await changeSettings(node, {
    factorRules: { operator: 'factor' },
    factorGraceDays: 0,
  })
  await eventually(
    'the end of the grace period',
    async () => (await api.auth.me.query()).factorDue?.isOver || null,
  )
  const client = connectNode({ urls: [node.url], ca: node.ca, token })
  await expect(client.live()).rejects.toMatchObject({
    code: 'factor-required',
    message: expect.stringContaining('holdfast factor add'),
  })
  client.close()
})

test('a local scraper without the token raises an alert, and one with it clears the alert', async () => {
  const { node } = shared
  using fetch = createNodeFetch({ ca: node.ca })
  const scrape = async (headers: Record<string, string>) => {
    const { status } = await fetch(`${node.url}/metrics`, { headers })
    const { alerts } = await node.owner.api.overview.status.query()
    return [status, alerts.some(({ code }) => code === 'metrics-refused')]
  }
  expect(await scrape({})).toEqual([401, true])
  expect(await scrape({ authorization: 'Bearer scrape-me' })).toEqual([200, false])
})
