/** Members with real backups, folders and state. Their calls are function calls through the calls' schemas. */
import { randomBytes } from 'node:crypto'
import { cpSync, readdirSync, readFileSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, onTestFinished, test } from 'vitest'
import { NodeCalls } from '../../../data/calls/node-calls.ts'
import { proveBackup } from '../../../roles/restore/prove.ts'
import type { Directory, NodeRecord } from '../../../state/directory.ts'
import { TestMachine } from '../../../state/machine-fixture.ts'
import { filesFolder } from './backup-files.ts'
import { TestFacility } from './backup-fixture.ts'
import { BackupInventory } from './inventory.ts'
import { MemberCopies } from './member-copies.ts'

let facility: TestFacility
let [linked, lacking] = ['', '']
let folders = 0

beforeAll(async () => {
  facility = await TestFacility.make()
  linked = await facility.addFile(randomBytes(5000))
  lacking = await facility.addFile(randomBytes(300_000))
})
afterAll(() => facility[Symbol.asyncDispose]())

function cluster() {
  const machine = new TestMachine().setUp()
  onTestFinished(() => machine[Symbol.dispose]())
  machine.control('backup.configure', { version: 0, change: { recipient: facility.key.recipient, keep: 2 } })
  const nodes = new Map<string, NodeRecord>()
  const directory = {
    nodes,
    edges: new Map(),
    settings: machine.machine.directory.settings,
  } as unknown as Directory
  const reachable = new Map<string, NodeCalls>()
  let day = 0
  const member = (nodeId: string, folder = facility.folder(`backups-${++folders}`)) => {
    nodes.set(nodeId, { id: nodeId, name: nodeId } as NodeRecord)
    const identity = { nodeId, nodeName: nodeId, facility: 'Mill' }
    const nodeCalls = new NodeCalls({ folder: { identity } as never, directory })
    nodeCalls.use(async (node, name, input) => {
      const other = reachable.get(node.id)
      if (other === undefined) throw new Error('unreachable')
      return JSON.parse(JSON.stringify(await other.answer(name, input)))
    })
    reachable.set(nodeId, nodeCalls)
    const store = facility.folder(`store-${++folders}`)
    cpSync(join(facility.dataDir, 'files', linked), join(store, linked))
    const kept = new Map<string, unknown>()
    const shared = { folder, nodeId, directory, nodeCalls }
    const inventory = new BackupInventory({ ...shared, db: machine.db, onChange: () => {} })
    const copies = new MemberCopies({
      ...shared,
      filesFolder: store,
      inventory,
      values: {
        read: (key) => ({ value: kept.get(key), writtenAt: 0 }),
        note: (key, value) => void kept.set(key, value),
      },
      isInUse: () => false,
    })
    return {
      folder,
      store,
      inventory,
      files: async () => (await inventory.list()).files.map(({ file }) => file),
      async sync() {
        await inventory.refresh()
        await copies.fetchMissing(new AbortController().signal)
      },
      async backUp(id = nodeId, createdAt = Date.UTC(2026, 2, ++day)) {
        const about = { facility: 'Mill', node: { id, name: 'mill-1' }, version: '0.0.1', createdAt }
        return (await facility.create({ folder, about: { ...about, recipient: facility.key.recipient } }))
          .file
      },
    }
  }
  const lose = (id: string) => [nodes, reachable].map((each) => each.delete(id))
  return { machine, member, lose, founder: [...machine.machine.directory.nodes.keys()][0] ?? '' }
}

test('a copy outlives its creator with all attached files, and is pruned with the next leader’s backups', async () => {
  const site = cluster()
  const [a, b, c] = [site.member(site.founder), site.member('b'), site.member('c')]
  const first = await a.backUp()
  await b.sync()
  expect(b.inventory.memberCopy()?.nodes).toEqual([site.founder, 'b'].toSorted())
  const attached = (id: string) => statSync(join(b.folder, filesFolder(first), id))
  expect([attached(linked).ino, attached(lacking).nlink]).toEqual([statSync(join(b.store, linked)).ino, 1])

  await a.backUp()
  await c.inventory.refresh()
  site.lose(site.founder)
  await c.sync()
  // Regression: the newest backup, which only the removed member had, was still reported.
  expect(c.inventory.last().map(({ file }) => file)).toEqual([first])
  const workFolder = facility.folder('work')
  const restored = await proveBackup({ file: join(b.folder, first), key: facility.key, workFolder })
  expect(restored.files).toMatchObject({ count: 2, missing: 0 })

  const later = [await c.backUp(), await c.backUp()]
  await b.sync()
  expect(await b.files()).toEqual(later.toReversed())
  expect(readdirSync(b.folder)).toHaveLength(4)
})

test('a damaged backup is not copied and does not hold up the others, and a deleted copy stays deleted', async () => {
  const site = cluster()
  const [a, b] = [site.member('a'), site.member('b')]
  const [sound, damaged] = [await a.backUp(), await a.backUp()]
  const path = join(a.folder, damaged)
  writeFileSync(path, readFileSync(path).fill(0, 2000, 2016))
  await expect(b.sync()).rejects.toThrow(`${damaged} arrived damaged`)
  expect(readdirSync(b.folder).toSorted()).toEqual([filesFolder(sound), sound])
  for (const each of [path, join(b.folder, sound)]) rmSync(each)
  await b.sync()
  expect(await b.files()).toEqual([])
})

test('the last backup is one that exists, and that no test has found damaged', async () => {
  const site = cluster()
  const a = site.member('a')
  const [first, second] = [await a.backUp(), await a.backUp()]
  const [{ sha256 = '' } = {}] = await a.inventory.scan()
  const last = () => a.inventory.last().map(({ file }) => file)
  const fail = (fault: 'files-missing' | 'damaged') =>
    site.machine.control('backup.testFailed', { file: second, sha256, index: 0, fault, lostFiles: 0 })
  fail('files-missing')
  expect(last()).toEqual([second])
  fail('damaged')
  expect(last()).toEqual([first])
  rmSync(join(a.folder, first))
  await a.sync()
  expect(last()).toEqual([])
})

test('facilities with equal names share a folder without overwriting or listing each other’s backups', async () => {
  const site = cluster()
  const a = site.member('a')
  const b = site.member('b', a.folder)
  const at = Date.UTC(2026, 2, 1)
  const [own, foreign] = await Promise.all([a.backUp('a', at), a.backUp('another facility’s node', at)])
  await b.sync()
  expect(
    readdirSync(a.folder)
      .filter((name) => name.endsWith('.hfbackup'))
      .toSorted(),
  ).toEqual([own, foreign].toSorted())
  expect(own).not.toBe(foreign)
  expect([await a.files(), await b.files()]).toEqual([[own], [own]])
  expect(a.inventory.last()).toMatchObject([{ file: own }])
})
