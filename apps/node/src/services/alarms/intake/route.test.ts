import { expect, test } from 'vitest'
import { TestFacility } from './intake-fixture.ts'

const rule = (phrase: string, action: string) => (channel?: string) => ({
  ...{ when: { contains: [phrase] }, do: action, key: 'gate' },
  ...(channel && { channel }),
})
const [ring, clear] = [rule('Gate open', 'ring'), rule('Gate shut', 'clear')]
const [open, shut] = ['Gate open', 'Gate shut']
const routed = [ring('workshop'), clear()]

/** A list replaces the rules, and a text is sent, by a webhook to the hatchery unless it names a channel. @returns the channels of the all-clears */
async function play(protocol: 'webhook' | 'syslog', steps: unknown[]): Promise<string[]> {
  const facility = new TestFacility({ channels: ['hatchery', 'workshop'] })
  Object.assign(facility, { storesAlarms: true, confirmsAll: true })
  let node = facility.start()
  for (const step of steps) {
    if (Array.isArray(step)) facility.source.rules = step
    else if (step === 'restart') node = facility.start({ no: 2 })
    else {
      const [text, channel = 'hatchery'] = step.split('@')
      const report = { text, priority: 'normal' }
      if (protocol === 'syslog') await node.send(text, { to: [channel] })
      else await node.intake.submitter.submit({ protocol, channel, report }, facility.program)
      await node.drained()
    }
  }
  return facility.log.flatMap(({ channel, allClear }) => (allClear ? channel : [])).sort()
}

for (const protocol of ['webhook', 'syslog'] as const)
  test.each([
    ['its rule is removed', [routed, open, [clear()], shut], ['workshop']],
    ['its rule is removed and the node restarts', [routed, open, [clear()], 'restart', shut], ['workshop']],
    [
      'it has also rung without the route',
      [routed, open, [ring(), clear()], open, shut],
      ['hatchery', 'workshop'],
    ],
    [
      'both rules are moved',
      [routed, open, [ring('hatchery'), clear('hatchery')], shut],
      ['hatchery', 'workshop'],
    ],
    [
      'an earlier one has ended elsewhere',
      [routed, open, shut, [ring(), clear()], open, shut],
      ['hatchery', 'workshop'],
    ],
    [
      'the sender has the key in another channel',
      [[ring(), clear()], `${open}@workshop`, shut],
      ['hatchery'],
    ],
    [
      'the rules have the key in another channel',
      [[ring('workshop'), ring('hatchery'), clear('hatchery')], open, shut],
      ['hatchery'],
    ],
  ])(`an all-clear by ${protocol} reaches only its own fault if %s`, async (_, steps, expected) => {
    expect(await play(protocol, steps)).toEqual(expected)
  })
