import { HoldfastError } from '@holdfast/api/contract/errors'
import { hash as argon2 } from '@node-rs/argon2'
import { afterAll, expect, test } from 'vitest'
import type { Log } from '../../../log/log.ts'
import { Proposer } from '../../../log/proposer.ts'
import { nodeBehind as stillBehind } from '../../../log/read-barrier.ts'
import { settleOne } from '../../../log/settle.ts'
import { JobClock } from '../../../platform/jobs/jobs-fixture.ts'
import { createLogger } from '../../../platform/logger.ts'
import { idOf, TestMachine } from '../../../state/machine-fixture.ts'
import { TestClock } from '../../../trust/clock-fixture.ts'
import { DpopVerifier } from '../../../trust/dpop.ts'
import { Passwords } from '../../../trust/passwords.ts'
import { newRecoveryCodes } from '../../../trust/recovery-codes.ts'
import { FactorsService } from '../factors/factors.ts'
import { ownerCaller } from '../factors/factors-fixture.ts'
import { Passkeys } from '../factors/passkeys.ts'
import { Attempts } from './attempts.ts'
import { AuthService } from './auth.ts'
import { ProofsHere } from './proofs-here.ts'

const password = 'correct-horse-battery'
const origin = { remote: '127.0.0.1', userAgent: '' }
const failures = "SELECT count(*) FROM audit_event WHERE action = 'auth.login-failed'"
const logger = createLogger({ level: 'silent' })
const passwords = new Passwords(logger)
afterAll(() => passwords.stop())
const passwordHash = await passwords.hash(password, 'a')

/** Signs in at a node that has not applied yet what `behind` does. */
async function nodeBehind(
  behind: (machine: TestMachine, passwordHash: string) => void,
  /** Only of an edge node. */
  offline?: { leaseMs: number; isLeaseOver: boolean },
) {
  const machine = new TestMachine().setUp()
  const clock = new TestClock()
  const delays = { sleep: async (_ms: number) => {} }
  machine.db.prepare('UPDATE person SET passwordHash = ?').run(passwordHash)
  const refusals = new Map<string, HoldfastError>()
  const asked = { hashes: 0 }
  const log: Pick<Log, 'propose' | 'admit'> = {
    admit: () => {
      const refusal = refusals.get('everything')
      if (refusal) throw refusal
    },
    propose: (command, settle) => {
      const refusal = refusals.get(JSON.parse(command)[1])
      if (refusal) return settle(refusal, null, 0)
      const { outcomes, at } = machine.apply([JSON.parse(command)])
      const [outcome] = outcomes
      settleOne(settle, outcome, at)
    },
  }
  const { db } = machine
  const { directory } = machine.machine
  const proposer = new Proposer(log as Log)
  const proofs = new ProofsHere(clock)
  const noAuthority = () => {
    throw new Error('no factor is kept here')
  }
  const auth = new AuthService({
    attempts: new Attempts(clock, () => 5),
    ldap: {
      config: () => null,
      authenticate: async () => ({ outcome: 'unknown' }),
      loginNameOf: async () => null,
    },
    directory,
    db,
    proposer,
    factors: new FactorsService({
      directory,
      db,
      proposer,
      clock,
      authorities: noAuthority,
      newest: async () => {},
      passkeys: new Passkeys({ clock, names: () => [], facility: () => '' }),
    }),
    passwords: {
      hash: (secret, who) => passwords.hash(secret, who),
      needsRehash: (hash) => passwords.needsRehash(hash),
      verify: (hash, secret, who) => {
        asked.hashes += 1
        const refusal = refusals.get('hash')
        if (refusal) return Promise.reject(refusal)
        return passwords.verify(hash, secret, who)
      },
    },
    dpop: new DpopVerifier(clock, () => null),
    clock,
    logger,
    proofs,
    sleep: (ms) => delays.sleep(ms),
    requireNewest: async () => behind(machine, passwordHash),
    remoteCore: offline ? { offline: { ...offline, has: () => true } } : null,
  })
  const login = (name: string, secret = password) =>
    auth.login({ name, password: secret, cookie: false }, origin)
  const failed = () => machine.db.prepare(failures).pluck().get()
  return {
    machine,
    auth,
    login,
    failed,
    refusals,
    asked,
    delays,
    proofs,
    [Symbol.dispose]: () => machine[Symbol.dispose](),
  }
}

const add = (machine: TestMachine, passwordHash: string) =>
  machine.control('person.add', {
    id: idOf('p', 9),
    name: 'nora',
    displayName: 'Nora',
    role: 'member',
    kind: 'person',
    passwordHash,
    mustChange: false,
  })

test('regression: a person whom another node has just added signs in at a node that is behind', async () => {
  using node = await nodeBehind(add)
  expect(await node.login('nora')).toMatchObject({ person: { name: 'nora' } })
  expect(node.failed()).toBe(0)
})

test('a node that cannot catch up neither calls a credential wrong nor locks its user out', async () => {
  let isBehind = true
  using node = await nodeBehind((machine, hash) => {
    if (isBehind) throw stillBehind()
    add(machine, hash)
  })
  const retry = { code: 'no-quorum' }
  for (let n = 0; n < 7; n++) await expect(node.login('nora')).rejects.toMatchObject(retry)
  const recovery = { name: 'nora', code: newRecoveryCodes()[0]!.code, newPassword: password, cookie: false }
  await expect(node.auth.recover(recovery, origin)).rejects.toMatchObject(retry)
  const passkey = { factor: { kind: 'ticket', ticket: 'unknown' }, cookie: false } as const
  await expect(node.auth.loginWithPasskey(passkey, origin)).rejects.toMatchObject(retry)
  expect(node.failed()).toBe(0)
  isBehind = false
  expect(await node.login('nora')).toMatchObject({ person: { name: 'nora' } })
})

test('a wrong password, and a name that nobody has, are refused and counted', async () => {
  using node = await nodeBehind(add)
  await expect(node.login('nora', 'wrong')).rejects.toMatchObject({ code: 'wrong-credentials' })
  await expect(node.login('nobody')).rejects.toMatchObject({ code: 'wrong-credentials' })
  expect(node.failed()).toBe(2)
})

test.each([
  ['turned off', { leaseMs: 0, isLeaseOver: true }],
  ['2-hour lease', { leaseMs: 7_200_000, isLeaseOver: true }],
  ['approved device', { leaseMs: 7_200_000, isLeaseOver: false }],
])('an edge node refuses with "%s" for every name, and counts no guess', async (reason, offline) => {
  using site = await nodeBehind(add, offline)
  const refused = { code: 'no-quorum', message: expect.stringContaining(reason), retryAfterMs: null }
  for (const name of ['nora', 'nobody'])
    for (let i = 0; i < 6; i++) await expect(site.login(name)).rejects.toMatchObject(refused)
  expect([site.failed(), site.asked.hashes]).toEqual([0, 0])
})

test('regression: names are known by no answer, however often one guesses, and by no work', async () => {
  using node = await nodeBehind(() => {})
  const answers = async (name: string) => {
    const before = node.asked.hashes
    const all = await Promise.allSettled(Array.from({ length: 8 }, () => node.login(name, 'wrong')))
    const codes = all.map((each) => (each.status === 'rejected' ? (each.reason as HoldfastError).code : 'in'))
    return { codes, hashes: node.asked.hashes - before }
  }
  expect(await answers('olga')).toEqual(await answers('nobody'))
})

test('regression: what was typed into the field of the name is in no event, unless somebody has the name', async () => {
  using node = await nodeBehind(() => {})
  await expect(node.login('my secret passphrase', 'x')).rejects.toMatchObject({ code: 'wrong-credentials' })
  await expect(node.login('Olga', 'x')).rejects.toMatchObject({ code: 'wrong-credentials' })
  const events = node.machine.db.prepare('SELECT event FROM audit_event').pluck().all().join()
  expect(events).not.toContain('passphrase')
  expect(events).toContain('"known":true')
})

test('regression: a good recovery code opens an account at which others guess, and works once', async () => {
  using node = await nodeBehind(() => {})
  const [code] = newRecoveryCodes(1)
  node.machine.control('auth.renewRecoveryCodes', { personId: idOf('p', 1), codeHashes: [code?.hash] })
  for (let i = 0; i < 14; i++) await expect(node.login('olga', 'wrong')).rejects.toBeInstanceOf(HoldfastError)
  await expect(node.login('olga')).rejects.toMatchObject({ code: 'locked-out' })
  const recover = () =>
    node.auth.recover(
      { name: 'olga', code: code?.code ?? '', newPassword: 'kV9#mq2$Lx77', cookie: false },
      origin,
    )
  expect(await recover()).toMatchObject({ person: { name: 'olga' } })
  await expect(recover()).rejects.toMatchObject({ code: 'wrong-credentials' })
})

test('a browser in which somebody has signed in passes guesses from its own address', async () => {
  using node = await nodeBehind(add)
  const inBrowser = (browser?: string) =>
    node.auth.login({ name: 'nora', password, cookie: true }, { ...origin, ...(browser && { browser }) })
  const { browser } = await inBrowser()
  for (let i = 0; i < 8; i++) await expect(node.login('nora', 'wrong')).rejects.toBeInstanceOf(HoldfastError)
  await expect(inBrowser()).rejects.toMatchObject({ code: 'locked-out' })
  await expect(inBrowser('a browser of somebody else')).rejects.toMatchObject({ code: 'locked-out' })
  expect(await inBrowser(browser)).toMatchObject({ browser, person: { name: 'nora' } })
})

const noQuorum = new HoldfastError('no-quorum', 'no majority', { retryAfterMs: 1000 })

test('regression: tries without a majority cost no hash, and none of what one address may get wrong', async () => {
  using node = await nodeBehind(add)
  node.refusals.set('everything', noQuorum)
  // A client that tries again every 250 ms, after a mistyped password.
  for (let i = 0; i < 100; i += 1)
    await expect(node.login('nora', 'wrong')).rejects.toMatchObject({ code: 'no-quorum' })
  expect(node.asked.hashes).toBe(0)
  node.refusals.clear()
  expect(await node.login('nora')).toMatchObject({ person: { name: 'nora' } })
})

test('regression: an owner who signed in long ago proves who it is without a majority, and nobody guesses then', async () => {
  using node = await nodeBehind(() => {})
  const { sessionId } = await node.login('olga')
  const olga = { id: idOf('p', 1), role: 'owner', displayName: 'Olga' } as const
  const caller = { ...olga, ...origin, personId: olga.id, name: 'olga', sessionId, deviceId: null }
  const prove = (typed: string) => node.auth.prove({ kind: 'password', password: typed }, caller)
  node.refusals.set('everything', noQuorum)
  for (const command of ['login.failed', 'session.prove']) node.refusals.set(command, noQuorum)
  await expect(prove('wrong')).rejects.toMatchObject({ code: 'wrong-credentials' })
  expect(node.proofs.has(sessionId)).toBe(false)
  await prove(password)
  expect(node.proofs.has(sessionId)).toBe(true)
  for (let i = 0; i < 5; i += 1)
    await expect(prove('wrong')).rejects.toMatchObject({ code: 'wrong-credentials' })
  await expect(prove(password)).rejects.toMatchObject({ code: 'locked-out' })
})

test('regression: a person stays signed in when their password cannot be hashed again', async () => {
  const old = await argon2(password.normalize('NFKC'), { memoryCost: 8 * 1024, timeCost: 1, parallelism: 1 })
  using node = await nodeBehind((machine) => add(machine, old))
  const hash = () =>
    node.machine.db.prepare("SELECT passwordHash FROM person WHERE name = 'nora'").pluck().get()
  node.refusals.set('person.setPassword', noQuorum)
  expect(await node.login('nora')).toMatchObject({ person: { name: 'nora' } })
  expect(hash()).toBe(old)
  node.refusals.clear()
  expect(await node.login('nora')).toMatchObject({ person: { name: 'nora' } })
  expect(hash()).not.toBe(old)
})

test.each(['busy', 'rate-limited', 'locked-out'] as const)(
  'regression: who is refused as %s is not told so at once, and not all in the same moment',
  async (code) => {
    using node = await nodeBehind(() => {})
    node.refusals.set('hash', new HoldfastError(code, 'not now'))
    const timers = new JobClock()
    const waitsMs: number[] = []
    node.delays.sleep = (ms) => {
      waitsMs.push(ms)
      return new Promise((resolve) => timers.after(ms, resolve))
    }
    const told: string[] = []
    for (let i = 0; i < 20; i++) node.login(`person${i}`).catch((error) => told.push(error.code))
    await expect.poll(() => waitsMs).toHaveLength(20)
    await timers.advance(499, { awaitRuns: false })
    expect(told).toEqual([])
    await timers.advance(1001, { awaitRuns: false })
    expect(told).toEqual(Array(20).fill(code))
    expect(new Set(waitsMs).size).toBeGreaterThan(1)
  },
)

test('regression: recovery codes stand for a second factor, so the password alone makes none', async () => {
  using node = await nodeBehind(() => {})
  const { sessionId: keepSession } = await node.login('olga')
  const factor = { id: idOf('f', 1), kind: 'code', name: 'phone', key: 'k', counter: 0, drift: 0 }
  node.machine.control('factor.add', { ...factor, credentialId: null, relyingParty: null, keepSession })
  await expect(node.auth.renewRecoveryCodes({ password }, ownerCaller)).rejects.toMatchObject({
    code: 'proof-needed',
  })
  await node.auth.renewRecoveryCodes({ password }, { ...ownerCaller, sessionId: keepSession, isProven: true })
})

test.each([
  ['signing in', 'wrong-credentials'],
  ['new recovery codes', 'session-ended'],
  ['a change of the password', 'session-ended'],
] as const)('regression: %s fails when the password is replaced while it is checked', async (what, code) => {
  using node = await nodeBehind(() => {})
  const { sessionId } = await node.login('olga')
  const caller = { ...ownerCaller, sessionId }
  const before = node.asked.hashes
  const begun = {
    'signing in': () => node.login('olga'),
    'new recovery codes': () => node.auth.renewRecoveryCodes({ password }, caller),
    'a change of the password': () =>
      node.auth.changePassword({ current: password, next: 'kV9#mq2$Lx77' }, caller),
  }[what]()
  // No answer of the thread that hashes comes between these turns.
  while (node.asked.hashes === before) await Promise.resolve()
  const another = { id: caller.personId, passwordHash: 'another', mustChange: false, keepSession: null }
  node.machine.control('person.setPassword', another)
  await expect(begun).rejects.toMatchObject({ code })
})

test('the password alone does not remove a second factor in a password change', async () => {
  using node = await nodeBehind(() => {})
  const { sessionId } = await node.login('olga')
  const caller = { ...ownerCaller, sessionId }
  const factor = { id: idOf('f', 1), kind: 'code', name: 'phone', key: 'k', counter: 0, drift: 0 }
  node.machine.control('factor.add', {
    ...factor,
    credentialId: null,
    relyingParty: null,
    keepSession: sessionId,
  })
  const change = { current: password, next: 'kV9#mq2$Lx77', keep: [] }
  await expect(node.auth.changePassword(change, caller)).rejects.toMatchObject({ code: 'proof-needed' })
  const withoutDevice = { ...caller, isProven: true, deviceMissing: true } as const
  await expect(node.auth.changePassword(change, withoutDevice)).rejects.toMatchObject({
    code: 'device-required',
  })
  expect(node.auth.credentials(caller)).toMatchObject([{ id: factor.id, kind: 'code', name: 'phone' }])
  await node.auth.changePassword(change, { ...caller, isProven: true })
  expect(node.auth.credentials(caller)).toEqual([])
})
