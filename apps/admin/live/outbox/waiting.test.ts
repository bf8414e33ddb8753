import { expect, test } from 'vitest'
import { memoryOutbox } from './outbox-fixture.ts'
import { effectsIn, withOutbox } from './waiting.ts'

test('regression: when the first message leaves, the rows of the later ones are not drawn again', () => {
  const outbox = memoryOutbox()
  for (const id of ['a', 'b', 'c', 'd']) outbox.add({ t: 'send', channel: 'pumps', id, body: id })
  const before = withOutbox(new Map(), outbox.state, 'me')
  outbox.changeDraft('pumps', { text: 'e' })
  expect(withOutbox(before, outbox.state, 'me')).toBe(before)

  outbox.remove('a')
  const after = withOutbox(before, outbox.state, 'me').get('pumps')
  const changed = after.filter((each) => !before.get('pumps').includes(each))
  expect(changed.map(({ id, unsent }) => [id, unsent.turn])).toEqual([['b', 'due']])
})

test('a queue’s effects on other messages are its replies and changes', () => {
  const outbox = memoryOutbox()
  outbox.add({ t: 'send', channel: 'pumps', id: 'a', body: 'plain' })
  outbox.add({ t: 'send', channel: 'pumps', id: 'b', body: 'reply', reply: 7 })
  outbox.add({ t: 'delete', channel: 'pumps', id: 'c', seq: 7 })
  const queue = withOutbox(new Map(), outbox.state, 'me').get('pumps')
  expect(effectsIn(queue).map(({ id }) => id)).toEqual(['b', 'c'])
})
