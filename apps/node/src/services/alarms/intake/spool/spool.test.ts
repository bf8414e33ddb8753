import { appendFileSync, mkdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { text as readText } from 'node:stream/consumers'
import { rates } from '@holdfast/api/contract/budgets'
import { expect, test } from 'vitest'
import { alertLimits } from '../input-alerts.ts'
import type { IntakeOptions } from '../intake.ts'
import { address, TestFacility, tokenLifeMs } from '../intake-fixture.ts'
import { spoolLimits } from './spool.ts'

const numbered = (count: number) => Array.from({ length: count }, (_, n) => `fault ${n}`)
const firstLines = (facility: TestFacility) => facility.texts().map((text) => text.split('\n')[0])
const states = ['A', 'B', 'A', 'C', 'A']

test.each([false, true])(
  'spooled alarms are posted in order and once, even if a crash loses the progress (edge: %s)',
  async (isEdge) => {
    const facility = new TestFacility()
    facility.isolated.add(1)
    const first = facility.start({ isEdge })
    for (const text of [...states, 'A']) expect(await first.send(text)).toBe(true)
    facility.clock.advance(600_000)
    expect(await first.raised()).toMatch(/^alert input-delayed:ups .*\(5, .*no quorum/)
    const file = join(first.path, 'spool/alarms.jsonl')
    const atCrash = `${readFileSync(file)}[["alarm","partial`
    await first.intake.stop()
    facility.isolated.clear()
    for (let starts = 0; starts < 2; starts++) {
      writeFileSync(file, atCrash)
      const { intake, drained, raised } = facility.start({ isEdge })
      await intake.start()
      await drained()
      expect(firstLines(facility)).toEqual(states)
      expect(await raised()).toMatch(/^warning input-delayed:ups .*$/)
      await intake.spool.journal.compact()
      expect(readFileSync(file, 'utf8')).not.toContain('"text"')
      facility.clock.advance(600_000)
    }
    expect(facility.texts()[0]).toMatch(/^A\n\[Received [\d-]{10} [\d:]{8} UTC, delayed by \d+ min\.\]$/)
  },
)

test.each([[[2]], [[1, 2]]])(
  'alarms sent to 2 nodes are posted once after an outage of %j',
  async (isolated) => {
    const facility = new TestFacility()
    const nodes = [facility.start({ no: 1 }), facility.start({ no: 2 })]
    for (const no of isolated) facility.isolated.add(no)
    const texts = [...states, ...numbered(300), 'A']
    await Promise.all(texts.flatMap((text) => nodes.map(({ send }) => send(text))))
    facility.clock.advance(600_000)
    facility.isolated.clear()
    for (const { drained } of nodes) await drained()
    expect(firstLines(facility)).toEqual(texts)
  },
)

test('an alarm that arrives before its node notices an isolation gets a delay note', async () => {
  const facility = new TestFacility()
  const [{ send, intake }] = [facility.start({ no: 1 }), facility.start({ no: 2 })]
  const repair = Promise.withResolvers<void>()
  facility.stall = repair.promise
  const stored = send('Leak')
  await expect.poll(() => intake.spool.lanes()[0]?.posting).toBeTruthy()
  facility.clock.advance(90_000)
  repair.resolve()
  await stored
  expect(facility.texts()).toEqual([expect.stringMatching(/^Leak\n\[Received .*, delayed by 90 s\.\]$/)])
})

test.each(['expired', 'revoked'])('alarms and attachments wait for a new token (%s)', async (cause) => {
  const facility = new TestFacility()
  const begin: NonNullable<IntakeOptions['uploads']>['begin'] = async ({ size }, _, content) => {
    return { id: content ? await readText(content) : '', size, offset: size, expiresAt: 0 }
  }
  const { send, revoke, rotate, raised, drained, used } = facility.start({ uploads: { begin } })
  await send('first')
  if (cause === 'revoked') revoke()
  else facility.clock.advance(tokenLifeMs)
  await send('second', { files: [{ name: 'a.jpg', type: 'image/jpeg', content: Buffer.from('photo') }] })
  facility.clock.advance(alertLimits.delayedAfterMs)
  expect(await raised()).toContain('no valid token')
  expect([facility.texts(), used]).toEqual([['first'], ['t_1']])
  rotate()
  await drained()
  expect(facility.log[1]?.files).toEqual(['photo'])
})

test('the rate limit keeps every fault, and a flood delays neither another device nor another subject', async () => {
  const facility = new TestFacility()
  const { send, dropped } = facility.start()
  const { burst } = rates.alarms
  const flood = numbered(burst + 50)
  const flapping = numbered(100).flatMap(() => ['open', 'closed'])
  const sent = [...flood, 'fire', ...flapping].map((text) => send(`a ${text}`, { device: 'a' }))
  await Promise.all([...sent, send('b leak', { device: 'b' })])
  const texts = firstLines(facility).map((text = '') => text.slice(2))
  expect(texts[0]).toBe('leak')
  expect(texts.indexOf('fire')).toBeLessThan(burst + 5)
  expect(texts.filter((text) => text.startsWith('fault'))).toEqual(flood)
  expect(texts.filter((text) => flapping.includes(text))).toEqual(flapping.slice(0, 4))
  expect(dropped('rate-limit')).toBe(196)
})

test('a full spool drops only the floods, and refuses their senders', async () => {
  const facility = new TestFacility()
  facility.isolated.add(1)
  const { send, intake, raised } = facility.start()
  const large = (text: string) => text.padEnd(30_000, '.')
  const sent = [send('leak', { device: 'quiet' }), send('fire', { device: '0' })]
  const flood = (device: string) => sent.push(...numbered(150).map((text) => send(large(text), { device })))
  flood('0')
  const more = numbered(3).map((text) => send(large(text), { device: '0', awaitsConfirmation: true }))
  for (const device of '12345678') flood(device)
  await Promise.all(sent)
  expect(await Promise.all(more)).toContain(false)
  expect(await send(large('smoke'), { device: 'quiet', awaitsConfirmation: true })).toBe(true)
  const texts = intake.spool.alarms().map(({ text }) => text)
  expect(texts.slice(0, 2)).toEqual(['leak', 'fire'])
  expect(texts.join('').length).toBeLessThan(spoolLimits.bytes)
  expect(await raised()).toMatch(/input-dropped:ups .*spool is full/)
})

test('an alarm is not confirmed while the spool cannot be written', async () => {
  const facility = new TestFacility()
  const { send, path, intake } = facility.start()
  writeFileSync(path, '')
  expect(await send('stored')).toBe(true)
  facility.isolated.add(1)
  expect(await send('held')).toBe(false)
  await expect(intake.checkSpool()).rejects.toThrow()
  rmSync(path)
  await intake.checkSpool()
  expect(readFileSync(join(path, 'spool/alarms.jsonl'), 'utf8')).toContain('held')
})

test('alerts about input survive a restart, and end after a day', async () => {
  const facility = new TestFacility()
  const first = facility.start()
  await first.send('hot', { from: '10.9.9.9' })
  first.intake.forProtocol('snmp').drop(address, 'malformed', '')
  facility.program.status = 'suspended'
  expect(await first.send('hot')).toBe(false)
  await first.intake.stop()
  appendFileSync(join(first.path, 'spool/alarms.jsonl'), 'damage\n')
  facility.clock.advance(1)
  const { intake, raised } = facility.start()
  await intake.start()
  expect(await raised()).toMatch(
    /dropped:ups .*suspended.*\n.*damaged.*\n.*refused:ups .*unreadable.*\n.*sender Input from 10.9.9.9.*\n.*sender:10.9.9.9 /,
  )
  facility.clock.advance(alertLimits.keepDroppedMs)
  expect(await raised()).toBe('')
})

test('the alerts in a spool of 0.4.0 move to the incidents, and keep counting', async () => {
  const facility = new TestFacility()
  const first = facility.start()
  const stored = {
    level: 'warning',
    message: 'Input from ups was refused.',
    count: 41,
    at: facility.clock.now(),
    keepMs: 60_000,
  }
  const file = join(first.path, 'spool/alarms.jsonl')
  mkdirSync(dirname(file), { recursive: true })
  writeFileSync(file, `${JSON.stringify([['alert', 'input-refused:ups', stored]])}\n`)
  await first.intake.start()
  expect(await first.raised()).toBe('warning input-refused:ups Input from ups was refused.')
  await first.intake.stop()
  expect(readFileSync(file, 'utf8')).not.toContain('refused')
  const { intake, raised } = facility.start()
  await intake.start()
  await raised()
  intake.forProtocol('snmp').drop(address, 'malformed', '')
  expect(await raised()).toContain('(42 in total')
})

test('a stopping node answers every waiting sender, and posts the confirmed alarm after its restart', async () => {
  const facility = new TestFacility()
  const { send, intake } = facility.start()
  facility.stall = new Promise(() => {})
  const waiting = send('leak', { awaitsConfirmation: true })
  await intake.stop()
  expect(await waiting).toBe(true)
  expect(await send('too late', { awaitsConfirmation: true })).toBe(false)
  facility.stall = null
  const restarted = facility.start()
  await restarted.intake.start()
  await restarted.drained()
  expect(facility.texts()).toEqual(['leak'])
})

test('a removed node confirms no alarm from its spool', async () => {
  const facility = new TestFacility()
  const { send } = facility.start()
  facility.isolated.add(1)
  expect(await send('leak', { awaitsConfirmation: true })).toBe(true)
  facility.removed.add(1)
  expect(await send('fire', { awaitsConfirmation: true })).toBe(false)
})
