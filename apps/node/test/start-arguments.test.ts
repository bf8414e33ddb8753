import { resolve } from 'node:path'
import { expect, test } from 'vitest'

const { startArguments } = await import(
  resolve(import.meta.dirname, '../../../scripts/lib/start-arguments.mjs')
)
const start = (variables: Record<string, string>, ...words: string[]) =>
  startArguments(words, { root: '/checkout', variables }).join(' ')

test('regression: npm start gives no flag that would override HOLDFAST_PORT or HOLDFAST_DATA', () => {
  expect(start({ HOLDFAST_PORT: '8443', HOLDFAST_DATA: '/srv/node' })).toBe('serve')
  expect(start({ HOLDFAST_DATA: '' }, '--port', '1')).toBe('serve --data /checkout/.holdfast --port 1')
  expect(start({}, '--demo', '--port', '1')).toBe('demo --port 1')
})
