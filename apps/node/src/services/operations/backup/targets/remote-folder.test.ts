import { expect, test } from 'vitest'
import { copyBackup, type RemoteFolder } from './remote-folder.ts'

const named = (day: string) => `facility-node1-${day}T023000Z.hfbackup`
const file = named('20260110')

/** Copies `file` to a folder that has the `present` files, and returns the files that remain. */
async function copy(present: string[], earlier: string[]): Promise<string[]> {
  const files = new Set(present)
  const folder: RemoteFolder = {
    list: async (prefix) =>
      [...files].filter((name) => name.startsWith(prefix)).map((name) => ({ name, bytes: 1 })),
    write: async (name) => void files.add(name),
    rename: async (from, to) => void files.add(to).delete(from),
    remove: async (name) => void files.delete(name),
    [Symbol.dispose]() {},
  }
  await copyBackup(folder, { file, parts: [Buffer.alloc(1)], keep: 2, history: [file, ...earlier] })
  return [...files]
}

test('pruning spares files that another node wrote with the same name prefix', async () => {
  const foreign = [named('20260101'), named('20260102'), `${named('20260103')}.part`]
  const [failed, newer, older] = [named('20260109'), named('20260108'), named('20260107')]
  const left = await copy([...foreign, older, newer, `${failed}.part`], [failed, newer, older])
  expect(left).toEqual([...foreign, newer, file])
})

test('a copy that a wrong clock dated ahead is pruned in its turn', async () => {
  const [recent, ahead] = [named('20260109'), named('20990101')]
  expect(await copy([ahead, recent], [recent, ahead])).toEqual([recent, file])
})
