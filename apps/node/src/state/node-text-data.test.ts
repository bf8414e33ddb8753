import { inEnglish, msg } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { messageKey } from './keys.ts'
import { TestMachine } from './machine-fixture.ts'
import { nodeTextData } from './node-text-data.ts'
import { encodeOperation, type Operation } from './operations/codec.ts'

function started() {
  const machine = new TestMachine().setUp().populate()
  const perform = (fields: Pick<Operation, 'name' | 'clientId'> & Partial<Operation>) =>
    machine.apply([
      encodeOperation({ channelNo: 1, personNo: 1, target: null, body: '', priority: 0, ...fields }),
    ])
  const head = () => machine.machine.directory.channelsByNo.get(1)?.head ?? 0
  const row = (seq: number) =>
    machine.db.prepare('SELECT body, data FROM message WHERE key = ?').get(messageKey(1, seq))
  return Object.assign(machine, { perform, head, row })
}

test('a notice has its ID and values', () => {
  const body = 'Ended the maintenance silence of "pump".'
  const nodeText = { id: 'Ended the maintenance silence of "{0}".', values: ['pump'] }
  using node = started()
  node.perform({ name: 'silence', clientId: 's', data: { key: 'pump', forMs: 600_000, reason: 'Seal' } })
  node.perform({ name: 'endSilence', clientId: 'e', data: { silence: 's' } })
  expect(node.row(node.head())).toEqual({ body, data: JSON.stringify({ nodeText }) })
})

test.each([
  ['edit', 'Corrected'],
  ['delete', ''],
] as const)('the operation %s drops the ID and values', (name, body) => {
  using node = started()
  const text = msg`Heartbeat restored: ${'pump'} is sending again.`
  const data = nodeTextData(inEnglish(text), text)
  node.perform({ name: 'send', clientId: 'a', body: inEnglish(text), data })
  const target = node.head()
  expect(node.row(target)).toMatchObject({ data: expect.stringContaining('pump') })
  node.perform({ name, clientId: 'b', target, body })
  expect(node.row(target)).toEqual({ body, data: null })
})
