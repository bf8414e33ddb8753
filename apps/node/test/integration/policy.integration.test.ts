/**
 * Who may do what, against a real node: the cases are made from the router and the frames themselves, so that a new
 * procedure or frame without a row in the policy table, or with a row that nobody enforces, fails here.
 */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { type ClientFrameType, clientFrames } from '@holdfast/api/contract/frames'
import { allowed, policy, type Role, roles } from '@holdfast/api/contract/policy'
import { uploadPurposes } from '@holdfast/api/contract/uploads'
import { appRouter } from '@holdfast/api/router'
import { afterAll, beforeAll, describe, expect, test } from 'vitest'
import { appliancePaths } from '../../src/machine/paths.ts'
import type { Person } from '../harness.ts'
import type { Answer, HttpsCaller } from '../https-caller.ts'
import { sharedNode } from '../shared-facility.ts'

const machineRoot = mkdtempSync(join(tmpdir(), 'holdfast-machine-'))
const shared = sharedNode({ env: { HOLDFAST_MACHINE_ROOT: machineRoot } })
const people = new Map<Role, Person>()
let http: HttpsCaller

beforeAll(async () => {
  http = shared.node.http()
  for (const role of roles)
    people.set(role, role === 'owner' ? shared.node.owner : await shared.node.newPerson({ role, name: role }))
})

type Kind = 'query' | 'mutation'
const procedures = Object.entries(appRouter._def.procedures).map(([path, procedure]) => ({
  path,
  kind: (procedure as unknown as { _def: { type: Kind } })._def.type,
}))
/** Actions that are neither procedures nor frames, with a request for something that is not there. */
const files = {
  'backups.download': { path: '/backups/some.hfbackup', method: 'GET' },
  'files.download': { path: `/files/f_${'0'.repeat(20)}`, method: 'GET' },
  'profiles.picture': { path: `/pictures/${'0'.repeat(32)}`, method: 'GET' },
  'files.upload': { path: `/files/uploads/f_${'0'.repeat(20)}`, method: 'HEAD' },
}
/** Uploads for a purpose, which the policy table and then the service check. */
const uploads = Object.entries(uploadPurposes).map(([purpose, { action }]) => ({ purpose, action }))
const frameTypes = Object.keys(clientFrames) as ClientFrameType[]
const refusedRoles = (action: string) => roles.filter((role) => !allowed(action, role))
const isPublic = (action: string) => allowed(action, null)

/** A frame of each type that is well-formed, so that only the policy can refuse it. */
const someChannel = `c_${'0'.repeat(20)}`
const wellFormed: Record<ClientFrameType, Record<string, unknown>> = {
  auth: {},
  sync: { since: {} },
  send: { channel: someChannel, id: 'x', body: 'x' },
  edit: { channel: someChannel, id: 'x', seq: 1, body: 'x' },
  delete: { channel: someChannel, id: 'x', seq: 1 },
  pin: { channel: someChannel, id: 'x', seq: 1, pinned: true },
  react: { channel: someChannel, id: 'x', seq: 1, emoji: '👍' },
  acknowledge: { channel: someChannel, id: 'x', seq: 1 },
  remind: { channel: someChannel, id: 'x', seq: 1 },
  cancelAlarm: { channel: someChannel, id: 'x', seq: 1 },
  handBackAlarm: { channel: someChannel, id: 'x', seq: 1 },
  escalateAlarm: { channel: someChannel, id: 'x', seq: 1 },
  markSafe: { channel: someChannel, id: 'x', seq: 1, person: someChannel },
  clearAlarm: { channel: someChannel, id: 'x', seq: 1 },
  reopenAlarm: { channel: someChannel, id: 'x', seq: 1 },
  takeDuty: { channel: someChannel, id: 'x', role: someChannel },
  releaseDuty: { channel: someChannel, id: 'x', role: someChannel },
  silence: { channel: someChannel, id: 'x', key: 'k', forMs: 1000, reason: 'r' },
  endSilence: { channel: someChannel, id: 'x', silence: 's' },
  prefer: { channel: someChannel, id: 'x', favourite: true },
  sign: { id: 'x', proof: 'x' },
  mark: { channel: someChannel, read: 1 },
  history: { id: 'x', channel: someChannel },
  presence: { state: 'online' },
  sound: { state: 'ready' },
  watch: { presence: false },
  query: { id: 1, path: 'auth.me' },
  unsubscribe: { id: 1 },
  visibility: { hidden: true },
  typing: { channel: someChannel },
  ping: { id: 'x' },
}

function call(path: string, kind: Kind, token?: string): Promise<Answer> {
  const headers: Record<string, string> = { 'content-type': 'application/json' }
  if (token !== undefined) headers.authorization = `Bearer ${token}`
  if (kind === 'query') return http.call(`/trpc/${path}`, { headers })
  return http.call(`/trpc/${path}`, { method: 'POST', headers, body: '{}' })
}

function refusal(answer: Answer): string {
  const { error } = JSON.parse(answer.body) as { error?: { data: { holdfast: string } } }
  return error?.data.holdfast ?? 'none'
}

test('the policy table has a row for every procedure and frame, and no others', () => {
  const actions = [
    ...procedures.map(({ path }) => path),
    ...frameTypes.map((type) => `frame.${type}`),
    ...Object.keys(files),
    ...uploads.map(({ action }) => action),
  ]
  expect(Object.keys(policy).toSorted()).toEqual(actions.toSorted())
  expect(procedures.length).toBeGreaterThan(50)
})

describe('procedures over HTTP', () => {
  test.each(procedures.filter(({ path }) => !isPublic(path)))(
    '$path refuses a missing session, an invented token and every role outside its row',
    async ({ path, kind }) => {
      const outcome = async (token?: string) => {
        const answer = await call(path, kind, token)
        return [answer.status, refusal(answer)]
      }
      const refused = refusedRoles(path)
      const tokens = [undefined, 'A'.repeat(43), ...refused.map((role) => people.get(role)?.token)]
      expect(await Promise.all(tokens.map(outcome)), `no session, an invented token, ${refused}`).toEqual([
        [401, 'unauthenticated'],
        [401, 'session-ended'],
        ...refused.map(() => [403, 'forbidden']),
      ])
    },
  )

  test('a role that is allowed gets past the policy, to the check of the input', async () => {
    for (const role of roles.filter((each) => allowed('people.add', each))) {
      const answer = await call('people.add', 'mutation', people.get(role)?.token)
      expect([answer.status, refusal(answer)]).toEqual([400, 'bad-request'])
    }
  })
})

describe('files', () => {
  test.each(uploads)('$action is for its roles alone', async ({ purpose, action }) => {
    const codeFor = async (token?: string) => {
      const headers = token === undefined ? {} : { authorization: `Bearer ${token}` }
      return (await http.call(`/files/uploads/${purpose}/none`, { method: 'HEAD', headers })).headers[
        'holdfast-error'
      ]
    }
    expect(await codeFor()).toBe(isPublic(action) ? 'already-set-up' : 'unauthenticated')
    for (const role of roles)
      expect([role, (await codeFor(people.get(role)?.token)) === 'forbidden']).toEqual([
        role,
        !allowed(action, role),
      ])
  })

  test.each(Object.entries(files))('%s is for its roles alone', async (action, { path, method }) => {
    const get = async (headers: Record<string, string>) => (await http.call(path, { method, headers })).status
    expect(await get({})).toBe(401)
    for (const role of roles)
      expect([role, await get({ authorization: `Bearer ${people.get(role)?.token}` })]).toEqual([
        role,
        allowed(action, role) ? 404 : 403,
      ])
    const cookie = `__Host-holdfast=${people.get('owner')?.token}`
    expect(await get({ cookie, 'sec-fetch-site': 'same-origin' })).toBe(404)
    expect(await get({ cookie, 'sec-fetch-site': 'cross-site' })).toBe(401)
  })
})

describe('frames', () => {
  test.each(frameTypes.filter((type) => !isPublic(`frame.${type}`)))('%s before auth', async (type) => {
    const client = await shared.node.raw()
    await client.next('hello')
    client.send({ t: type, ...wellFormed[type] })
    expect(await client.next('error')).toMatchObject({ code: 'unauthenticated' })
    await client.close()
  })

  const cases = frameTypes.flatMap((type) => refusedRoles(`frame.${type}`).map((role) => ({ type, role })))
  test.each(cases)('$type as $role', async ({ type, role }) => {
    const person = people.get(role)
    if (!person) throw new Error(`nobody is ${role}`)
    const client = await shared.node.connect(person)
    client.send({ t: type, ...wellFormed[type] })
    expect(await client.next('error')).toMatchObject({ code: 'forbidden' })
    await client.close()
  })

  test('auth without a token', async () => {
    const client = await shared.node.raw()
    client.send({ t: 'auth' })
    expect(await client.next('error')).toMatchObject({ code: 'unauthenticated', fatal: true })
    expect((await client.closed).code).toBe(4401)
  })
})

test('regression: a role that may not take part in conversations receives nothing of any channel', async () => {
  const { node } = shared
  const [auditor, member] = [people.get('auditor'), people.get('member')]
  if (!auditor || !member) throw new Error('nobody has the role')
  const channel = await node.newChannel([auditor, member])
  const audits = await node.raw()
  expect((await audits.authenticate(auditor.token)).channels).toEqual([])
  const chat = await node.connect(member)
  await chat.say(channel, 'not for auditors')
  await node.owner.api.channels.update.mutate({ id: channel, topic: 'nor this' })
  await audits.ping()
  expect(audits.frames.map((frame) => frame.t).filter((t) => t === 'entry' || t === 'channel')).toEqual([])
  // When a new role may or may not take part in conversations, the client reconnects with what it may see then.
  const made = await node.newPerson({ role: 'member' })
  await node.owner.api.channels.addMembers.mutate({ id: channel, members: [made.id] })
  const client = await node.connect(made)
  await node.owner.api.people.setRole.mutate({ id: made.id, role: 'auditor' })
  expect((await client.closed).code).toBe(1001)
  const again = await node.raw()
  expect((await again.authenticate(made.token)).channels).toEqual([])
})

describe('a node that lets no client in', () => {
  const { trial } = appliancePaths(machineRoot)
  beforeAll(async () => {
    mkdirSync(dirname(trial), { recursive: true })
    writeFileSync(trial, '')
    await shared.node.restart()
  })
  afterAll(() => rmSync(machineRoot, { recursive: true, force: true }))

  test.each(procedures)('refuses $path', async ({ path, kind }) => {
    const answer = await call(path, kind, shared.node.owner.token)
    expect([answer.status, refusal(answer)]).toEqual([503, 'no-quorum'])
  })

  test('refuses metrics to a session', async () => {
    const { token } = shared.node.owner
    const metrics = { authorization: `Bearer ${token}` }
    expect((await http.call('/metrics', { headers: metrics })).status).toBe(401)
  })

  test.each(frameTypes)('takes no %s frame', async (type) => {
    const client = await shared.node.raw()
    client.send({ t: 'auth', token: shared.node.owner.token }, { t: type, ...wellFormed[type] })
    expect((await client.closed).code).toBe(1001)
    expect(client.frames).toEqual([expect.objectContaining({ t: 'error', code: 'no-quorum', fatal: true })])
  })
})
