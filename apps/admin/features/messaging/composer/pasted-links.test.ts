import { expect, test } from 'vitest'
import { withAddresses } from './pasted-links.ts'

const href = 'https://wiki.example/plan'

test('an address follows its own label, not an earlier equal word', () => {
  const runs = [{ text: 'New plan: ' }, { text: 'plan', href }, { text: '>5 mg' }]
  expect(withAddresses('New plan:\n- plan\n- >5 mg', runs)).toBe(`New plan:\n- plan (${href})\n- >5 mg`)
})

test.each([
  { text: 'wiki.example/plan', href },
  { text: 'plan', href: 'javascript:void(0)' },
  { text: 'plan', href: '#top' },
])('$text gains nothing from $href', (run) => {
  expect(withAddresses(run.text, [run])).toBe(run.text)
})
