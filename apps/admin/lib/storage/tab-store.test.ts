import { afterAll, beforeEach, expect, test, vi } from 'vitest'

const keys = new Map<string, unknown>()
// Test files share their modules.
vi.resetModules()
vi.doMock('./databases.ts', () => ({
  transact: async (_name: string, _mode: string, use: (rows: object) => unknown) =>
    use({
      get: (id: string) => keys.get(id),
      add: (value: unknown, id: string) => {
        if (keys.has(id)) throw new DOMException('The key exists.', 'ConstraintError')
        keys.set(id, value)
      },
    }),
}))
const { tabItems } = await import('./items.ts')
const { closeTabStore, openTabStore } = await import('./tab-store.ts')
afterAll(() => {
  vi.doUnmock('./databases.ts')
  vi.resetModules()
})

let items: Record<string, string>
beforeEach(() => {
  closeTabStore()
  keys.clear()
  items = Object.create({
    getItem: (key: string) => items[key] ?? null,
    setItem: (key: string, value: string) => Object.assign(items, { [key]: value }),
    removeItem: (key: string) => delete items[key],
  })
  vi.stubGlobal('sessionStorage', items)
  return () => void vi.unstubAllGlobals()
})

const saved = () => expect.poll(() => Object.keys(items)).toEqual(['holdfast-tab-store'])

function reload(person: string) {
  closeTabStore()
  return openTabStore(person)
}

test('the latest value survives a reload, for its user and while its key exists', async () => {
  const draft = 'Bed 4: 5 mg ✓ '.repeat(2000)
  const store = await openTabStore('ana')
  store.write('draft', 'Bed')
  store.write('draft', draft)
  await saved()
  expect(atob(items['holdfast-tab-store'] ?? '')).not.toContain('Bed 4')
  expect((await reload('ana')).read('draft')).toBe(draft)
  expect((await reload('ben')).read('draft')).toBeNull()
  keys.clear()
  expect((await reload('ana')).read('draft')).toBeNull()
})

test('after a sign-out nothing is written again, not even by a connection that ends', async () => {
  const closed = await openTabStore('ana')
  closed.write('draft', 'Before')
  closeTabStore()
  closed.write('draft', 'After')
  const next = await openTabStore('ana')
  next.write('other', 'Next sign-in')
  await saved()
  const reloaded = await reload('ana')
  expect([reloaded.read('draft'), reloaded.read('other')]).toEqual([null, 'Next sign-in'])
})

test('a store whose key cannot be read for now is not overwritten', async () => {
  ;(await openTabStore('ana')).write('unsent', 'Pump 3 is down.')
  await saved()
  vi.spyOn(keys, 'get').mockImplementationOnce(() => {
    throw new Error('locked')
  })
  const locked = await reload('ana')
  const encrypt = vi.spyOn(crypto.subtle, 'encrypt')
  locked.write('unsent', '')
  await new Promise((resolve) => setImmediate(resolve))
  expect(encrypt).not.toHaveBeenCalled()
  expect((await reload('ana')).read('unsent')).toBe('Pump 3 is down.')
})

test('a wipe removes every item that is not listed as kept', () => {
  Object.assign(items, { 'holdfast-theme': 'dark', 'holdfast-new-feature': 'text', other: 'text' })
  tabItems.wipe()
  expect(Object.keys(items)).toEqual(['holdfast-theme'])
})
