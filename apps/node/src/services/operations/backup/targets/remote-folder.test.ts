import { inEnglish } from '@holdfast/api/contract/node-text'
import { expect, test } from 'vitest'
import { copyBackup, PermissionError, type RemoteFolder, targetLimits, testFolder } from './remote-folder.ts'

const named = (day: string) => `facility-node1-${day}T023000Z.hfbackup`
const file = named('20260110')

/** Copies `file` to a folder that has the `present` files, and returns the files that remain. */
async function copy(present: string[], earlier: string[], faults: Partial<RemoteFolder> = {}) {
  const files = new Set(present)
  const folder: RemoteFolder = {
    list: async (prefix) =>
      [...files].filter((name) => name.startsWith(prefix)).map((name) => ({ name, bytes: 1 })),
    write: async (name) => void files.add(name),
    matches: async () => true,
    rename: async (from, to) => void files.add(to).delete(from),
    remove: async (name) => void files.delete(name),
    [Symbol.dispose]() {},
    ...faults,
  }
  const request = { file, parts: [Buffer.alloc(1)], keep: 2, history: [file, ...earlier] }
  const problems = await copyBackup(folder, request).then(
    (texts) => texts.map(inEnglish),
    (error: Error) => [`Failed: ${error.message}`],
  )
  return { left: [...files], problems }
}

const earlier = ['20260109', '20260108', '20260107'].map(named)

test('files that cannot be deleted do not stop the copy', async () => {
  const remove = () => Promise.reject(new PermissionError('Denied.'))
  const { left, problems } = await copy([...earlier, `${earlier[0]}.part`], earlier, { remove })
  expect(left).toContain(file)
  expect(problems).toEqual([expect.stringMatching(/^3 old copies could not be deleted.*Denied/)])
})

test('a corrupted copy is deleted, and displaces no good one', async () => {
  const kept = earlier.slice(0, 2)
  expect(await copy([...kept, file], kept, { matches: async () => false })).toEqual({
    left: kept,
    problems: [expect.stringMatching(/^Failed: .* read back differs/)],
  })
})

test('a write-only folder keeps the copy, with a warning', async () => {
  const matches = () => Promise.reject(new PermissionError('Denied.'))
  expect(await copy([], [], { matches })).toEqual({
    left: [file],
    problems: [expect.stringMatching(/^The copy was checked only by size/)],
  })
})

test('the test of a folder that forbids reading and deleting passes, with a warning for each', async () => {
  const denied = () => Promise.reject(new PermissionError('Denied.'))
  const list = async (name: string) => [{ name, bytes: targetLimits.testBytes }]
  const folder = { list, write: async () => {}, rename: async () => {}, matches: denied, remove: denied }
  expect((await testFolder({ ...folder, [Symbol.dispose]() {} })).map(inEnglish)).toEqual([
    expect.stringContaining('checked only by size'),
    expect.stringContaining('could not be deleted'),
  ])
})

test('pruning spares files that another node wrote with the same name prefix', async () => {
  const foreign = [named('20260101'), named('20260102'), `${named('20260103')}.part`]
  const [failed, newer, older] = [named('20260109'), named('20260108'), named('20260107')]
  const { left } = await copy([...foreign, older, newer, `${failed}.part`], [failed, newer, older])
  expect(left).toEqual([...foreign, newer, file])
})

test('a copy that a wrong clock dated ahead is pruned in its turn', async () => {
  const [recent, ahead] = [named('20260109'), named('20990101')]
  expect((await copy([ahead, recent], [recent, ahead])).left).toEqual([recent, file])
})
