/** Backups go to sticks and come back, with real files; a stick is a small volume, and only lsblk's answer is made up. */

import { execFileSync } from 'node:child_process'
import { randomBytes } from 'node:crypto'
import {
  appendFileSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { inEnglish, type NodeText, type TextValue } from '@holdfast/api/contract/node-text'
import { afterAll, beforeAll, beforeEach, expect, test } from 'vitest'
import { Volume } from '../../../../test/volume.ts'
import { type AppliancePaths, appliancePaths } from '../../../machine/paths.ts'
import { requestStick, stickAnswer } from '../../../machine/stick-request.ts'
import type { RunTool } from '../../../machine/tools.ts'
import { createLogger } from '../../../platform/logger.ts'
import { TestFacility } from './backup-fixture.ts'
import { listBackups } from './backup-folder.ts'
import { laterFirst } from './format.ts'
import { MachineSticks } from './machine-sticks.ts'
import { readHead } from './read-backup.ts'
import { StickCopies } from './stick-copies.ts'

let facility: TestFacility
let home: string
let paths: AppliancePaths
let stick: Volume
let label: string
const sent: { code: string; size: number; received: number }[] = []

/** Mounts the volume in the place of the device. */
const run: RunTool = async (program, args) => {
  if (program === 'lsblk') {
    const usb = { path: '/dev/sdb', tran: 'usb', children: [{ path: '/dev/sdb1', label, fstype: 'exfat' }] }
    const disk = { path: '/dev/sda', tran: 'sata', children: [{ path: '/dev/sda1', label, fstype: 'ext4' }] }
    return JSON.stringify({ blockdevices: label === '' ? [disk] : [disk, usb] })
  }
  if (program === 'mount') {
    expect(args.at(-2)).toBe('/dev/sdb1')
    execFileSync('mount', ['--bind', stick.path, String(args.at(-1))])
  } else execFileSync(program, [...args])
  return ''
}
const sticks = () =>
  new MachineSticks({
    paths,
    run,
    node: {
      uploadBackup: async (code, size, parts) => {
        let received = 0
        for await (const part of parts) received += part.length
        sent.push({ code, size, received })
      },
    },
  })
const onStick = () => readdirSync(stick.path).filter((name) => name.endsWith('.hfbackup'))

beforeAll(async () => {
  facility = await TestFacility.make()
  home = mkdtempSync(join(tmpdir(), 'holdfast-sticks-'))
  paths = appliancePaths(home)
  mkdirSync(paths.node, { recursive: true })
  mkdirSync(join(home, 'proc'), { recursive: true })
  writeFileSync(paths.commandLine, 'rauc.slot=A')
  symlinkSync(facility.backups, join(paths.node, 'backups'))
})
afterAll(async () => {
  rmSync(home, { recursive: true, force: true })
  await facility?.[Symbol.asyncDispose]()
})
beforeEach(() => {
  label = 'HF-BACKUP'
  stick = new Volume(join(home, 'stick'), 32)
  return () => stick[Symbol.dispose]()
})

test('the newest backup is on the stick, older ones make room, and what goes wrong is an alert', async () => {
  const alerts: string[] = []
  const copies: string[] = []
  const watch = new StickCopies({
    paths,
    isOn: () => true,
    alerts: {
      raise: (_level: string, _code: string, message: NodeText) => void alerts.push(inEnglish(message)),
      clear: () => void alerts.splice(0),
    } as never,
    logger: createLogger({ level: 'silent' }),
    copied: ({ file }) => void copies.push(file),
  })
  const made: string[] = []
  for (let day = 1; day <= 4; day += 1) {
    facility.grow(1_000_000 + day)
    const { file, bytes } = await facility.create({ createdAt: Date.UTC(2026, 2, day) })
    made.push(file)
    // Three of them fit, and what the stick needs for itself.
    if (day === 1) stick.fill(Math.ceil(bytes * 3.3) + 4 * 1024 ** 2)
    await watch.ask(file)
    await sticks().serve()
    watch.look()
    expect(onStick()).toContain(made.at(-1))
  }
  expect([alerts, copies]).toEqual([[], made])
  // The newest before stayed until the last one was there.
  expect(onStick().length).toBeGreaterThanOrEqual(2)
  expect(onStick()).not.toContain(made[0])

  stick.fill(1024 ** 2)
  await facility.create({ createdAt: Date.UTC(2026, 2, 5) })
  await sticks().serve()
  watch.look()
  expect(alerts).toEqual([expect.stringContaining('The USB stick is full')])
  expect(onStick()).toContain(made.at(-1))
  label = ''
  await sticks().serve()
  watch.look()
  expect(alerts.at(-1)).toContain('No USB stick labelled HF-BACKUP was found')
})

test('files of messages go with the backup, and stay behind when the stick has no room for them', async () => {
  const alerts: string[] = []
  const watch = new StickCopies({
    paths,
    isOn: () => true,
    alerts: {
      raise: (...[, , text]: TextValue[]) => void alerts.push(inEnglish(text ?? '')),
      clear: () => {},
    } as never,
    logger: createLogger({ level: 'silent' }),
    copied: () => {},
  })
  await facility.addFile(randomBytes(5_000_000))
  const { file, bytes, files } = await facility.create({ createdAt: Date.UTC(2026, 2, 20) })
  const onTheStick = async () => {
    await sticks().serve()
    watch.look()
    return (await listBackups(stick.path)).files[0]
  }
  expect(await onTheStick()).toMatchObject({ file, files })
  expect(alerts).toEqual([])
  rmSync(join(stick.path, file))
  stick.fill(bytes + 6 * 1024 ** 2)
  expect(await onTheStick()).toMatchObject({ file, files: null, problem: null })
  expect(alerts).toEqual([expect.stringMatching(/without attached files: The USB stick is full/)])
  facility.forgetFiles()
})

test('regression: a backup from a clock that was ahead does not keep later ones off the stick', async () => {
  const ahead = await facility.create({ createdAt: Date.UTC(2036, 2, 1) })
  const { file } = await facility.create({ createdAt: Date.UTC(2026, 2, 21) })
  await requestStick(paths, { do: 'copy', id: 'one', file })
  await sticks().serve()
  expect(onStick()).toEqual([file])
  // Nobody asks when the stick is plugged in: the place in the log decides.
  const { about } = await readHead(join(facility.backups, ahead.file))
  expect(laterFirst({ ...about, index: about.index + 1, createdAt: 0 }, about)).toBeLessThan(0)
  rmSync(join(facility.backups, ahead.file))
})

test('a new node gets a backup from a stick, and its key', async () => {
  facility.grow(2_000_000)
  const { file, bytes } = await facility.create({ createdAt: Date.UTC(2026, 3, 1) })
  execFileSync('cp', [join(facility.backups, file), stick.path])
  writeFileSync(join(stick.path, 'recovery.key'), `# Mill\n${facility.key.secret.replace(/.{20}/g, '$& ')}\n`)
  await requestStick(paths, { do: 'list', id: 'one' })
  await sticks().serve()
  const found = { device: '/dev/sdb1', label, file, facility: 'Mill', nodeName: 'mill-1', bytes }
  expect(stickAnswer(paths, 'list')).toMatchObject({ id: 'one', backups: [found] })
  expect(await sticks().key()).toBe(facility.key.secret)

  const take = async (id: string, name = file) => {
    await requestStick(paths, { do: 'take', id, device: '/dev/sdb1', file: name })
    await sticks().serve()
    return stickAnswer(paths, 'take')
  }
  expect(await take('early')).toMatchObject({
    id: 'early',
    problem: expect.stringContaining('is already set up'),
  })
  appendFileSync(join(paths.node, 'setup-code'), 'ABCD-1234\n')
  expect(await take('outside', '../../etc/passwd')).toMatchObject({ problem: expect.any(String) })
  expect(sent).toEqual([])
  expect(await take('now')).toEqual({ id: 'now', problem: null })
  expect(sent[0]).toMatchObject({ code: 'ABCD-1234', size: bytes, received: bytes })
})
