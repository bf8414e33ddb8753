import { expect, test } from 'vitest'
import { linkedMessage, messageLink } from './message-links.ts'

const here = 'https://node1:7443'
const linked = (href: string) => linkedMessage(href, here, (channel) => channel === 'c_mine')

test('a link to this node, or to an own channel through another node, names its message', () => {
  expect(linked(messageLink(here, 'c_other', 7))).toEqual({ channel: 'c_other', seq: 7 })
  expect(linked(messageLink('https://pier:7443', 'c_mine', 7))).toEqual({ channel: 'c_mine', seq: 7 })
})

test.each([
  messageLink('https://pier:7443', 'c_other', 7),
  `${here}/people?id=c_mine&seq=7`,
  `${here}/messages?id=c_mine&seq=-1`,
  `${here}/messages?id=c_mine`,
  'no address',
])('%s is an ordinary link', (href) => expect(linked(href)).toBeNull())
