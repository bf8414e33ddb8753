import { prepared } from '@holdfast/db'
import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { commandTypes } from '../commands.ts'
import { idOf, owner, type TestMachine } from '../machine-fixture.ts'
import { machinePool } from '../machine-pool-fixture.ts'

const populated = machinePool()

// The fixture: olga (1) is an owner, ben (3) helpdesk, anna (2) a member; both owners and anna are in channel 1.
const [anna, ben, second] = [2, 3, 4].map((n) => idOf('p', n)) as [string, string, string]
const channel = idOf('c', 1)
const by = (id: string) => ({ id, name: id, remote: '' })
const done = { value: null }
const refused = (code: string) => ({ refused: [code, expect.any(String)] })

/** Ben sets anna a password. */
function reset(): TestMachine {
  const machine = populated()
  const password = { id: anna, passwordHash: 'y', mustChange: true, keepSession: null }
  expect(machine.control('person.setPassword', password, by(ben))).toEqual(done)
  return machine
}
const from = ({ machine }: TestMachine) => machine.directory.channels.get(channel)?.members.get(2)?.from

test('regression: who sets a password, signs in with it and chooses another reads nothing of before', () => {
  using machine = reset()
  const { head } = machine.machine.directory.channels.get(channel) ?? { head: 0 }
  expect(from(machine)).toBe(head + 1)
  const chosen = { id: anna, passwordHash: 'z', mustChange: false, keepSession: null }
  expect(machine.control('person.setPassword', chosen, by(anna))).toEqual(done)
  expect(from(machine)).toBe(head + 1)
})

test('regression: a recovery code that was made since does not show who it is', () => {
  using machine = reset()
  machine.control('factor.renewRecoveryCodes', { codeHashes: ['c1'] }, by(anna))
  expect(machine.control('factor.useRecoveryCode', { codeHash: 'c1' }, by(anna))).toEqual(done)
  expect(from(machine)).toBeGreaterThan(1)
})

test('somebody else confirms who has the account, not who set the password', () => {
  using machine = reset()
  const confirm = (actor: string) => machine.control('person.confirm', machine.asSeen(anna), by(actor))
  expect([confirm(anna), confirm(ben)]).toEqual([refused('forbidden'), refused('forbidden')])
  // Regression: ben still knows the password.
  expect(confirm(owner.id)).toEqual(refused('conflict'))
  const choose = () =>
    machine.control(
      'person.setPassword',
      { id: anna, passwordHash: 'z', mustChange: false, keepSession: null },
      by(anna),
    )
  choose()
  expect(confirm(owner.id)).toEqual(done)
  expect(from(machine)).toBe(1)
  expect(confirm(owner.id)).toEqual(refused('conflict'))

  const password = { id: anna, passwordHash: 'y', mustChange: true, keepSession: null }
  expect(machine.control('person.setPassword', password)).toEqual(done)
  choose()
  expect(confirm(owner.id)).toEqual(refused('forbidden'))
  expect(confirm(second)).toEqual(done)
})

test('regression: a confirmation is of the password that was asked about, not of one that was chosen since', () => {
  using machine = reset()
  const password = { id: anna, passwordHash: 'z', mustChange: false, keepSession: null }
  machine.control('person.setPassword', password, by(anna))
  const asked = machine.asSeen(anna)
  machine.control('person.setPassword', { ...password, mustChange: true }, by(ben))
  machine.control('person.setPassword', password, by(anna))
  expect(machine.control('person.confirm', asked)).toEqual(refused('conflict'))
  expect(machine.control('person.confirm', machine.asSeen(anna))).toEqual(done)
})

type Hand = 'anna' | 'ben'
const steps = ['signIn', 'choose', 'enrol', 'addFactor', 'makeCodes', 'recover', 'reset', 'confirm'] as const
type Step = (typeof steps)[number] | 'ownerResets' | 'setClockBack'

/** Anna's account, in which both act as the node would let them. Anna is told all secrets of Ben, and tells none. */
class Account implements Disposable {
  readonly machine = populated()
  /** Whose hand made a session, device, factor or code, by id. */
  readonly #madeBy = new Map<string, Hand>()
  readonly #laptop: string | null
  #passwordBy: Hand = 'anna'
  #count = 100

  /** Whether her first choice of a password was asked of her, or made while older messages were closed. */
  wasAsked: boolean | undefined

  /** @param options.isNew Ben has just added her, with a first password */
  constructor(options: { hasFactor?: boolean; isNew?: boolean } = {}) {
    if (options.isNew) {
      this.machine.db.prepare('UPDATE person SET mustChange = 1 WHERE id = ?').run(anna)
      this.machine.machine.directory.refresh('person', anna)
      this.#passwordBy = 'ben'
      this.#laptop = null
      return
    }
    this.#laptop = this.#enrol('anna')
    if (options.hasFactor) this.#addFactor('anna', this.machine.sessionOf(anna))
    this.take('ben', 'reset')
  }

  get isOpen(): boolean {
    return from(this.machine) === 1
  }

  get mustChange(): boolean {
    return this.machine.machine.directory.people.get(anna)?.mustChange === true
  }

  /** What lets ben in, now or after the next reset. */
  get waysOfBen(): string[] {
    const ways = [...this.#of('session'), ...this.#of('device'), ...this.#of('factor'), ...this.#of('code')]
    return [
      ...ways.filter((id) => this.#madeBy.get(id) === 'ben'),
      ...(this.#passwordBy === 'ben' ? ['password'] : []),
    ]
  }

  take(hand: Hand, step: Step, { atLaptop = false } = {}): void {
    const own = (kind: 'session' | 'device' | 'code') =>
      this.#of(kind).findLast((id) => this.#madeBy.get(id) === hand && id !== this.#laptop)
    const [session, code] = [own('session'), own('code')]
    const device = hand === 'anna' && atLaptop ? this.#laptop : (own('device') ?? null)
    const password = { id: anna, passwordHash: 'y', keepSession: session ?? null, mustChange: false }
    if (step === 'reset' && hand === 'ben') {
      this.#do('person.setPassword', { ...password, keepSession: null }, ben)
      this.#passwordBy = hand
    } else if (step === 'ownerResets') {
      this.#do('person.setPassword', { ...password, keepSession: null }, owner.id)
      this.#passwordBy = 'anna'
    } else if (step === 'setClockBack') this.#do('time.confirm', { at: 0 }, owner.id)
    else if (step === 'confirm' && this.#passwordBy === 'anna')
      this.#do('person.confirm', this.machine.asSeen(anna), owner.id)
    else if (step === 'signIn' && this.#canSignIn(hand))
      this.#do('session.create', { ...this.#session(hand, device), factor: 'code' })
    else if (step === 'recover' && code !== undefined) {
      const opened = this.#session(hand, null)
      this.#do('auth.recover', { personId: anna, codeHash: code, passwordHash: 'r', session: opened })
      this.#passwordBy = hand
    } else if (session === undefined) return
    else if (step === 'choose') {
      if (hand === 'anna') this.wasAsked ??= this.mustChange || !this.isOpen
      this.#do('person.setPassword', password)
      this.#passwordBy = hand
    } else if (step === 'enrol') this.#enrol(hand, session)
    else if (step === 'addFactor' && !this.mustChange) this.#addFactor(hand, session)
    else if (step === 'makeCodes' && !this.mustChange)
      this.#do('factor.renewRecoveryCodes', { codeHashes: [this.#id('rc', hand), this.#id('rc', hand)] })
  }

  [Symbol.dispose](): void {
    this.machine[Symbol.dispose]()
  }

  #canSignIn(hand: Hand): boolean {
    const factors = this.#of('factor').map((id) => this.#madeBy.get(id))
    return hand === 'anna' || (this.#passwordBy === hand && (factors.length === 0 || factors.includes(hand)))
  }

  #of(kind: 'session' | 'device' | 'factor' | 'code'): string[] {
    const rows = {
      session: 'id FROM session WHERE',
      device: "id FROM device WHERE status <> 'revoked' AND",
      factor: 'id FROM factor WHERE',
      code: 'hash FROM recovery_code WHERE usedAt IS NULL AND',
    }
    return prepared(this.machine.db, `SELECT ${rows[kind]} personId = ? ORDER BY 1`)
      .all(anna)
      .flatMap((row) => Object.values(row as Record<string, string>))
  }

  #session(hand: Hand, deviceId: string | null) {
    const id = this.#id('s', hand)
    return { id, personId: anna, tokenHash: id, deviceId, userAgent: '', remote: '', expiresAt: 1e9 }
  }

  #enrol(hand: Hand, session?: string): string {
    const id = this.#id('d', hand)
    const key = { thumbprint: id, publicKey: 'k', certificate: { pem: 'pem', serial: id, expiresAt: 1 } }
    this.#do('device.enrol', { id, personId: anna, name: 'x', platform: 'x', ...key, session })
    return id
  }

  #addFactor(hand: Hand, keepSession: string): void {
    const secret = { key: 'k', credentialId: null, relyingParty: null, counter: 0, drift: 0 }
    this.#do('factor.add', { id: this.#id('fa', hand), kind: 'code', name: 'app', ...secret, keepSession })
  }

  #id(prefix: string, hand: Hand): string {
    const id = idOf(prefix, ++this.#count)
    this.#madeBy.set(id, hand)
    return id
  }

  #do(name: string, payload: unknown, actor = anna): void {
    this.machine.apply([[commandTypes.control, name, by(actor), payload]], ++this.#count * 60_000)
  }
}

test('regression: the person who set the password has no access left when the account’s history is unlocked', async () => {
  const step = fc.tuple(fc.constantFrom<Hand>('anna', 'ben'), fc.constantFrom(...steps), fc.boolean())
  await fc.assert(
    fc.property(fc.boolean(), fc.array(step, { minLength: 20, maxLength: 60 }), (hasFactor, all) => {
      using account = new Account({ hasFactor })
      for (const [hand, each, atLaptop] of all) {
        account.take(hand, each, { atLaptop })
        if (account.isOpen) expect(account.waysOfBen).toEqual([])
      }
    }),
  )
})

test('regression: a device that somebody enrolled before the account was hers never lets them in with the past open', async () => {
  const handOver: [Hand, Step][] = [
    ['anna', 'signIn'],
    ['anna', 'choose'],
  ]
  const takeBack: [Hand, Step][] = [
    ['ben', 'reset'],
    ['ben', 'signIn'],
    ['ben', 'choose'],
  ]
  const some = (hands: Hand[], ...of: Step[]) =>
    fc.array(fc.tuple(fc.constantFrom(...hands), fc.constantFrom(...of)), { maxLength: 8, size: 'max' })
  const before = some(['ben'], 'signIn', 'choose', 'enrol', 'reset')
  const after = some(['anna', 'ben'], 'signIn', 'choose', 'enrol', 'confirm', 'reset', 'setClockBack')
  await fc.assert(
    fc.property(before, after, (first, later) => {
      using account = new Account({ isNew: true })
      const enters: [Hand, Step][] = [
        ['ben', 'signIn'],
        ['ben', 'enrol'],
      ]
      for (const [hand, step] of [...enters, ...first, ...handOver, ...later, ...takeBack])
        account.take(hand, step)
      // Otherwise nothing tells the two apart: docs/concepts/threat-model.md.
      if (account.wasAsked) expect(account.isOpen).toBe(false)
    }),
  )
})

test('regression: nor does such a device count after the time was set back', () => {
  using account = new Account({ isNew: true })
  for (const step of ['signIn', 'enrol'] as const) account.take('ben', step)
  for (const step of ['signIn', 'choose', 'setClockBack'] as const) account.take('anna', step)
  for (const step of ['reset', 'signIn', 'choose'] as const) account.take('ben', step)
  expect(account.isOpen).toBe(false)
})

test('regression: nor after a password from the only owner, which closes nothing', () => {
  using account = new Account({ isNew: true })
  expect(account.machine.control('person.setRole', { id: second, role: 'member' })).toEqual(done)
  for (const step of ['signIn', 'choose', 'enrol', 'reset'] as const) account.take('ben', step)
  for (const step of ['signIn', 'choose', 'ownerResets'] as const) account.take('anna', step)
  for (const step of ['reset', 'signIn', 'choose'] as const) account.take('ben', step)
  expect(account.isOpen).toBe(false)
})

test('regression: a device that was enrolled while `heldSince` was unknown shows nothing, and a later one does', () => {
  for (const hand of ['ben', 'anna'] as const) {
    using account = new Account({ isNew: true })
    const { machine } = account
    for (const step of ['signIn', 'enrol'] as const) account.take('ben', step)
    for (const step of ['signIn', 'choose'] as const) account.take('anna', step)
    // The rows of a stored state in which her choice of a password has left his device approved.
    machine.db.exec("UPDATE person SET heldSince = NULL; UPDATE device SET status = 'approved'")
    machine.restart()
    if (hand === 'anna') account.take('anna', 'enrol')
    account.take('ben', 'reset')
    for (const step of ['signIn', 'choose'] as const) account.take(hand, step)
    expect(account.isOpen).toBe(hand === 'anna')
  }
})

test("regression: an owner's password leaves no factor to who set the one before, and could now confirm", () => {
  using account = new Account()
  for (const step of ['signIn', 'choose', 'addFactor', 'reset'] as const) account.take('ben', step)
  // Alone, the helpdesk removes no factor: it may be hers.
  expect(account.waysOfBen).toEqual([expect.stringMatching(/^fa_/), 'password'])
  account.take('anna', 'ownerResets')
  expect(account.waysOfBen).toEqual([])
})

test('on a device of before the person chooses a password, which opens the past and ends what was added meanwhile', () => {
  using account = new Account()
  for (const step of ['signIn', 'choose', 'enrol', 'makeCodes', 'addFactor'] as const)
    account.take('ben', step)
  account.take('anna', 'signIn', { atLaptop: true })
  expect([account.isOpen, account.mustChange, account.waysOfBen.length]).toEqual([false, true, 6])
  account.take('anna', 'choose')
  expect([account.isOpen, account.mustChange, account.waysOfBen]).toEqual([true, false, []])
  const told = account.machine.db
    .prepare("SELECT detail FROM notice WHERE kind = 'ways-in-ended'")
    .pluck()
    .all()
  expect(told).toEqual([JSON.stringify({ devices: 1, factors: 1, recoveryCodes: 2 })])
})

test.each([true, false])('on a new device, which stays, it takes a factor of before: %s', (hasFactor) => {
  using account = new Account({ hasFactor })
  for (const step of ['signIn', 'enrol', 'choose'] as const) account.take('anna', step)
  expect(account.isOpen).toBe(hasFactor)
  expect(
    account.machine.db.prepare("SELECT id FROM device WHERE personId = ? AND status = 'revoked'").all(anna),
  ).toEqual([])
})

test('where nobody else could open it, the past stays open', () => {
  using machine = populated()
  for (const person of machine.machine.directory.people.values())
    if (person.id !== owner.id && person.role !== 'member')
      expect(machine.control('person.setRole', { id: person.id, role: 'member' })).toEqual(done)
  const password = { id: anna, passwordHash: 'y', mustChange: true, keepSession: null }
  expect(machine.control('person.setPassword', password)).toEqual(done)
  expect(from(machine)).toBe(1)
})

test('regression: what was on its way to the log when the password was chosen leaves no way in', () => {
  using machine = reset()
  const session = machine.sessionOf(anna)
  const key = { kind: 'passkey', name: 'key', key: 'k', relyingParty: 'localhost', counter: 0, drift: 0 }
  const passkey = (n: number) => ({ ...key, id: idOf('fa', n), credentialId: `c${n}`, keepSession: session })
  expect(machine.control('factor.add', passkey(1), by(anna))).toEqual(done)
  const chosen = { id: anna, passwordHash: 'z', mustChange: false, keepSession: null }
  expect(machine.control('person.setPassword', chosen, by(anna))).toEqual(done)

  const device = {
    id: idOf('d', 9),
    personId: anna,
    name: 'x',
    platform: 'x',
    thumbprint: 'x',
    publicKey: 'k',
  }
  const opened = {
    id: idOf('s', 9),
    personId: anna,
    tokenHash: 'x',
    deviceId: null,
    userAgent: '',
    remote: '',
  }
  const late = [
    ['session.create', { ...opened, expiresAt: 1e9, factor: 'passkey' }, 'wrong-credentials'],
    ['session.create', { ...opened, expiresAt: 1e9, factor: 'ticket' }, 'wrong-credentials'],
    ['device.enrol', { ...device, certificate: null, session }, 'session-ended'],
    ['factor.dropPassword', { keepSession: session }, 'session-ended'],
    ['factor.add', passkey(2), 'session-ended'],
  ] as const
  for (const [name, payload, code] of late)
    expect.soft(machine.control(name, payload, by(anna)), name).toEqual(refused(code))
})

test('regression: a message that is closed cannot be deleted, which would tell the audit log its hash', () => {
  using machine = populated()
  const [seq] = machine.apply([[commandTypes.message, 1, 2, 'code', '4711', 0, null]]).outcomes
  const password = { id: anna, passwordHash: 'y', mustChange: true, keepSession: null }
  expect(machine.control('person.setPassword', password, by(ben))).toEqual(done)
  expect(machine.apply([[commandTypes.delete, 1, 2, 'gone', seq]]).outcomes).toEqual([refused('not-found')])
})
