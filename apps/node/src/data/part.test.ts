import { expect, test } from 'vitest'
import { type Part, Parts } from './part.ts'

test('a part that another process has hears nothing here, and its areas are handed on', async () => {
  const heard: string[] = []
  const part = (name: string, more: Partial<Part> = {}): Part => ({
    name,
    hears: { setUp: () => heard.push(name) },
    api: { [name]: {} },
    ...more,
  })
  const parts = new Parts()
  parts.use(
    [
      part('ca'),
      false,
      part('files', { service: 'files' }),
      part('discovery', { service: 'discovery' }),
      part('presence', { service: 'presence', isEverywhere: true }),
    ],
    ['log', 'files'],
  )
  await parts.tell('setUp')
  expect(heard).toEqual(['ca', 'files', 'presence'])
  expect(Object.keys(parts.api)).toEqual(heard)
  expect([...parts.elsewhere.keys()]).toEqual(['discovery', 'presence'])
})
