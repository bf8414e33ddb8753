import { expect, onTestFinished, test, vi } from 'vitest'
import { formerUploads } from './upgrade.ts'

const rows = vi.hoisted(() => new Map<unknown[], unknown>())

vi.mock('./databases.ts', () => ({
  transact: async (_name: string, _mode: string, use: (store: object) => unknown) =>
    use({ getAllKeys: () => [...rows.keys()], get: (key: unknown[]) => rows.get(key) }),
}))

test('an attachment of 0.4.0 is read with its description, and chunks are left to the shelf', async () => {
  vi.stubGlobal('IDBKeyRange', { bound: () => null })
  onTestFinished(() => void vi.unstubAllGlobals())
  const content = new Blob(['Pump 3'])
  rows.set(['tab', 1, 'content'], content)
  rows.set(['tab', 1, 'facts'], { key: 1, name: 'pump.txt' })
  rows.set(['tab', 2, 0], new Uint8Array(4))
  expect(await formerUploads('tab')).toEqual({
    descriptions: [{ key: 1, name: 'pump.txt' }],
    contents: [[1, content]],
  })
})
