import { expect, test } from 'vitest'
import { TestFacility } from './intake-fixture.ts'

test('a known name at a new address rings its source once, also after a restart', async () => {
  const facility = new TestFacility()
  facility.rule = { ack: { withinMs: 60_000, from: 'any' }, minPriority: 'urgent' }
  const [address = ''] = facility.program.networks
  const first = facility.start()
  await first.intake.start()
  expect(first.intake.forProtocol('mqtt').wantsName('10.9.9.9')).toBe(false)
  first.intake.forProtocol('mqtt').heardName(address, 'freezer-8')
  await first.intake.stop()

  const { intake, drained } = facility.start()
  await intake.start()
  const mqtt = intake.forProtocol('mqtt')
  expect([mqtt.wantsName('10.9.9.9'), mqtt.wantsName(address)]).toEqual([true, false])
  const claim = async (from: string, name: string) => {
    mqtt.refusedName(from, name)
    await drained()
    return facility.log.length
  }
  expect(await claim('10.9.9.9', 'other')).toBe(0)
  expect(await claim('10.9.9.9', 'freezer-8')).toBe(1)
  expect(await claim('10.9.9.10', 'freezer-8')).toBe(1)
  facility.clock.advance(3_600_000)
  expect(await claim('10.9.9.9', 'freezer-8')).toBe(1)
  expect(await claim('10.9.9.10', 'freezer-8')).toBe(2)
  expect(facility.log[0]).toMatchObject({
    text: expect.stringContaining(`sent from ${address} now seems to send from 10.9.9.9`),
    ack: facility.rule.ack,
  })
})
