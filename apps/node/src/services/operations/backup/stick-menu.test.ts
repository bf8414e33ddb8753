/** Restoring on the appliance's screen; the sticks and the node are made up. */
import { unsignedBackupText } from '@holdfast/api/contract/backups'
import { expect, test, vi } from 'vitest'
import { LocalNode, LocalNodeError } from '../../../machine/local-node.ts'
import { appliancePaths } from '../../../machine/paths.ts'
import { MachineSticks } from './machine-sticks.ts'
import { backupMenu } from './stick-menu.ts'

const code = 'ABCD-1234'
const key = `AGE-SECRET-KEY-1${'Q'.repeat(58)}`

/** Chooses the only backup and types the lines. @returns what was asked from then on, and the restores that began */
async function restore(lines: string[], { signed = true } = {}) {
  const backup = { device: '/dev/sdb1', label: '', file: 'a.hfbackup', facility: 'Mill', nodeName: 'mill-1' }
  const sticks = MachineSticks.prototype
  vi.spyOn(sticks, 'code').mockResolvedValue(code)
  vi.spyOn(sticks, 'list').mockResolvedValue([{ ...backup, createdAt: 0, bytes: 1, files: null }])
  vi.spyOn(sticks, 'key').mockResolvedValue(null)
  vi.spyOn(sticks, 'take').mockResolvedValue()
  const begun: unknown[] = []
  vi.spyOn(LocalNode.prototype, 'mutate').mockImplementation(async (procedure, input) => {
    if (procedure === 'restore.look') return { signed }
    if (procedure === 'restore.begin') return void begun.push(input)
    throw new LocalNodeError('already-set-up', 'This node is set up.')
  })
  const answers = ['2', '1', ...lines]
  const asked: string[] = []
  await backupMenu(appliancePaths('/nowhere')).run({
    ask: async (question) => answers[asked.push(question) - 1] ?? '',
    tell: async () => {},
    write: () => {},
  })
  return { asked: asked.slice(2), begun }
}

test('regression: a key may be typed in several lines, and Enter ends one that is too short', async () => {
  const lines = [key.slice(0, 30), `${key.slice(30, 40)} ${key.slice(40, 60)}`, key.slice(60)]
  const { asked, begun } = await restore(lines)
  expect(begun).toMatchObject([{ key: lines.join('\n') }])
  expect(asked).toHaveLength(3)
  expect((await restore(['AGE', ''])).begun).toMatchObject([{ key: 'AGE' }])
  expect(await restore([''])).toMatchObject({ asked: [expect.any(String)], begun: [] })
})

test('a signed backup is restored without a question', async () => {
  const { asked, begun } = await restore([key])
  expect(asked).toHaveLength(1)
  expect(begun).toEqual([{ code, key, allowUnsigned: false }])
})

test('a backup that is not signed is restored only after a warning and the answer yes', async () => {
  for (const answer of ['', 'no', 'y'])
    expect((await restore([key, answer], { signed: false })).begun).toEqual([])
  const { asked, begun } = await restore([key, 'yes'], { signed: false })
  expect(asked.at(-1)).toContain(`This backup is not signed.\n${unsignedBackupText}`)
  expect(begun).toEqual([{ code, key, allowUnsigned: true }])
})
