import * as fc from 'fast-check'
import { expect, test } from 'vitest'
import { idOf, ownerId } from '../../../state/machine-fixture.ts'
import { codePeriodMs } from '../../../trust/one-time-codes.ts'
import { codeOf, FactorNodes, ownerCaller } from './factors-fixture.ts'
import { SoftPasskey } from './passkey-fixture.ts'

async function withApp(count = 1): Promise<FactorNodes> {
  const nodes = new FactorNodes(count)
  const { secret, period } = nodes
  await nodes.at(0).addCode({ name: 'phone', secret, code: codeOf(secret, period) }, ownerCaller)
  for (let node = 1; node < count; node += 1) nodes.catchUp(node)
  return nodes
}

test('each code is good once, whichever node is asked, behind or started again', async () => {
  const node = fc.nat(2)
  const step = fc.oneof(
    {
      weight: 6,
      arbitrary: fc.record({ does: fc.constant('show'), node, ago: fc.integer({ min: -4, max: 4 }) }),
    },
    {
      weight: 3,
      arbitrary: fc.record({ does: fc.constant('wait'), periods: fc.integer({ min: 1, max: 2 }) }),
    },
    { weight: 1, arbitrary: fc.record({ does: fc.constant('restart'), node }) },
    { weight: 2, arbitrary: fc.record({ does: fc.constant('catchUp'), node }) },
  )
  await fc.assert(
    fc.property(fc.array(step, { minLength: 5, maxLength: 30 }), async (steps) => {
      using nodes = await withApp(3)
      // The code that showed that the app works is used as well.
      const used = [nodes.period]
      let lastNode = 0
      for (const each of steps) {
        if ('periods' in each) nodes.clock.advance(each.periods * codePeriodMs)
        else if ('ago' in each) {
          const counter = nodes.period - each.ago
          const { drift } = nodes.machine(each.node).db.prepare('SELECT drift FROM factor').get() as {
            drift: number
          }
          const isAccepted = await nodes.show(each.node, counter)
          if (used.includes(counter)) expect(isAccepted).toBe(false)
          else if (counter > Math.max(...used) && drift === -each.ago && each.node === lastNode)
            expect(isAccepted).toBe(true)
          if (!isAccepted) continue
          used.push(counter)
          lastNode = each.node
        } else if (each.does === 'restart') nodes.restart(each.node)
        else nodes.catchUp(each.node)
      }
    }),
    { numRuns: 40 },
  )
})

test('a code that two nodes are shown at once opens one door', async () => {
  using nodes = await withApp(2)
  nodes.clock.advance(codePeriodMs)
  const shown = await Promise.all([nodes.show(0, nodes.period), nodes.show(1, nodes.period)])
  expect(shown.toSorted()).toEqual([false, true])
})

test('regression: without a majority a code counts once at a node, only where that is asked for', async () => {
  using nodes = await withApp(1)
  nodes.clock.advance(codePeriodMs)
  nodes.hasMajority = false
  await expect(nodes.show(0, nodes.period)).rejects.toMatchObject({ code: 'no-quorum' })
  const shown = [
    await nodes.show(0, nodes.period, 'log-or-node'),
    await nodes.show(0, nodes.period, 'log-or-node'),
  ]
  expect(shown).toEqual([true, false])
  nodes.hasMajority = true
  expect(await nodes.show(0, nodes.period)).toBe(false)
})

test('an app is taken only with a code that it shows now', async () => {
  using nodes = new FactorNodes(1)
  const { secret, period } = nodes
  const add = (counter: number) =>
    nodes.at(0).addCode({ name: 'phone', secret, code: codeOf(secret, counter) }, ownerCaller)
  await expect(add(period - 30)).rejects.toMatchObject({
    code: 'wrong-code',
    message: expect.stringMatching(/node's time, \d\d:\d\d:\d\d UTC/),
  })
  // Ten minutes are usual between a phone and a machine without internet.
  expect(await add(period - 19)).toMatchObject({ kind: 'code', name: 'phone' })
  nodes.clock.advance(2 * codePeriodMs)
  expect(await nodes.show(0, nodes.period - 19)).toBe(true)
})

test('the database alone does not give the secret away', async () => {
  using nodes = await withApp()
  const { db } = nodes.machine(0)
  const everything = JSON.stringify([
    db.prepare('SELECT * FROM factor').all(),
    db.prepare('SELECT * FROM setting').all(),
    db.prepare('SELECT event FROM audit_event').all(),
  ])
  expect(everything).toContain('phone')
  expect(everything).not.toContain(nodes.secret)
})

test("codes go on when another authority takes the place of the facility's, and once more", async () => {
  using nodes = await withApp(2)
  for (const node of [0, 1]) {
    nodes.catchUp(node)
    nodes.replaceAuthority()
    await nodes.at(node).followAuthority()
    nodes.restart(node)
    nodes.clock.advance(codePeriodMs)
    expect(await nodes.show(node, nodes.period)).toBe(true)
  }
})

test('a recovery code stands for a lost app once, and needs no clock', async () => {
  using nodes = await withApp()
  const { machine, db } = nodes.machine(0)
  const { hashRecoveryCode } = await import('../../../trust/recovery-codes.ts')
  const code = 'ABCD-EFGH-JKMN-PQRS'
  db.prepare("UPDATE recovery_code SET hash = ? WHERE hash = 'h1'").run(hashRecoveryCode(code))
  nodes.clock.advance(20 * 365 * 86_400_000)
  const prove = () =>
    nodes.at(0).prove(machine.directory.people.get(ownerId)!, { kind: 'recovery-code', code }, { remote: '' })
  expect(await prove()).toBe(true)
  expect(await prove()).toBe(false)
})

test('regression: a ticket is good as long as its passkey is', async () => {
  using nodes = await withApp()
  const machine = nodes.machine(0)
  const passkey = { id: idOf('fa', 1), kind: 'passkey', name: 'key', key: 'k', credentialId: 'cred' }
  const place = { relyingParty: 'localhost', counter: 0, drift: 0, keepSession: ownerCaller.sessionId }
  expect(machine.control('factor.add', { ...passkey, ...place })).toEqual({ value: null })
  const request = nodes.at(0).passkeyRequest({ host: 'localhost' })
  const shown = { ...new SoftPasskey().show(request, { origin: 'https://localhost' }), id: 'cred' }
  const proof = { kind: 'ticket', ticket: await nodes.at(0).ticketFor(shown) } as const
  expect(await nodes.at(0).ownerOf(proof)).toMatchObject({ id: ownerId })
  expect(machine.control('factor.remove', { id: passkey.id })).toEqual({ value: null })
  expect(await nodes.at(0).ownerOf(proof)).toBeUndefined()
})

test('regression: a ticket from the page of one node is good at another', async () => {
  using nodes = await withApp(2)
  const device = new SoftPasskey()
  const [host, page] = [{ host: 'node0.test' }, { origin: 'https://node0.test' }]
  const passkey = device.create(nodes.at(0).newPasskey(host, ownerCaller), page)
  await nodes.at(0).addPasskey({ name: 'key', passkey }, ownerCaller)
  const ticket = await nodes.at(0).ticketFor(device.show(nodes.at(0).passkeyRequest(host), page))
  nodes.catchUp(1)
  const person = nodes.machine(1).machine.directory.people.get(ownerId)!
  expect(await nodes.at(1).prove(person, { kind: 'ticket', ticket }, ownerCaller)).toBe(true)
})
