import { expect, test } from 'vitest'
import { TestMachine } from '../../../state/machine-fixture.ts'
import { requestedCall } from './requests.ts'

test('regression: a retention request finds the channel of its exact spelling, also beside one that normalises alike', () => {
  using machine = new TestMachine().setUp().populate()
  const { directory } = machine.machine
  const [variant, usual] = [...directory.channels.values()]
  // 0.1.0 stored names as they were typed.
  variant.name = '\ufa19田'
  usual.name = '\u795e田'
  for (const { id, name } of [variant, usual]) {
    const request = { action: 'channels.update', input: { channel: name, retentionDays: 30 } }
    expect(requestedCall(request, directory).input).toEqual({ id, retentionDays: 30 })
  }
})
