import { expect, test, vi } from 'vitest'
import { TestMachine } from '../../state/machine-fixture.ts'
import { ReadableFiles, type ReadableFilesOptions } from './readable-files.ts'

test('regression: for an empty file the store is not asked, whose failure nobody would wait for', async () => {
  using machine = new TestMachine()
  const ask = vi.fn(async () => null)
  const files = new ReadableFiles({
    core: { db: machine.db },
    store: { ask },
  } as unknown as ReadableFilesOptions)
  expect(await files.readHere('f_1', 0).next()).toMatchObject({ done: true })
  expect(ask).not.toHaveBeenCalled()
})
