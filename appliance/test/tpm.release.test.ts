/** One machine with a TPM, from enrolment to factory reset. Each test starts from the previous one's state. */
import { spawnSync } from 'node:child_process'
import { rmSync } from 'node:fs'
import { join } from 'node:path'
import { afterAll, expect, test } from 'vitest'
import { built, testFolder } from './built.ts'
import { type CommandLine, readConsole, setUpWithMessage, untilReady } from './node-over-https.ts'
import { updateStick } from './update-stick.ts'
import { releases } from './versions.ts'
import { overlayOf, Vm } from './vm.ts'

const bootSeconds = 1800
const text = 'the code of the gate is 4711'
const prompt = /Disk recovery key \(48 digits.*: /
const wrongKey = /not this disk's recovery key.*: /s
const folder = testFolder('tpm')
let vm: Vm
let client: CommandLine
let key: string

afterAll(() => vm?.[Symbol.asyncDispose]())

async function expectMessage(): Promise<void> {
  await untilReady(vm, bootSeconds)
  expect(await client.run('tail', 'traffic', '--since', '0', '--no-follow')).toContain(text)
}

async function expectKeyUse(place: string): Promise<void> {
  const events = () => client.run('audit', 'search', '--action', 'settings.disk-key-used', '--json')
  await expect.poll(events, { timeout: bootSeconds * 1000, interval: 10_000 }).toContain(place)
  expect(await client.run('alerts', '--json')).toContain(`disk-key-used:${place}`)
}

async function expectUnattendedUnlock(): Promise<void> {
  expect((await vm.says(/the TPM (unlocked|did not unlock) the disk/i, bootSeconds))[1]).toBe('unlocked')
}

test('power cuts during enrolment leave an encrypted disk without readable text', async () => {
  const disk = overlayOf(built('.raw'), join(folder, 'disk.qcow2'), 6)
  vm = await Vm.start({ name: 'tpm', folder, disk, tpm: 'first', sticks: [] })
  for (const step of ['enrolling the TPM', 'encrypting the disk']) {
    await vm.says(step, bootSeconds)
    await vm.powerOn()
  }
  await vm.says('the disk is now encrypted; the TPM unlocks it', bootSeconds)
  client = await setUpWithMessage(vm, folder, text)
  expect(JSON.parse(await client.run('status', '--json')).diskTotalBytes).toBeGreaterThan(4e9)
  expect(await client.security()).toMatchObject({ encryption: 'tpm', diskKey: 'unsaved' })
  key = JSON.parse(await client.runWithPassword('security', 'disk-keys', '--mark-saved', '--json'))[0]
    .recoveryKey
  expect(key).toMatch(/^(\d{6}-){7}\d{6}$/)
  expect(await client.security()).toMatchObject({ diskKey: 'saved' })
  expect(vm.serial).not.toContain(key)
  expect(spawnSync('grep', ['-qaF', '-e', text, '-e', key, '-e', 'Port of Kaldvik', disk]).status).toBe(1)
})

test('the console asks for the key before logs, recovery and restore', async () => {
  for (const [menu, choice] of ['32', '34', '52', '53']) {
    await vm.answer(menu, /Enter: back: /)
    await vm.answer(choice, prompt)
    await vm.answer('', /Type a number/)
  }
  await vm.answer('3', /Enter: back: /)
  await vm.answer('3', prompt)
  await vm.answer('1'.repeat(48), wrongKey)
  await vm.answer(key.replaceAll('-', ' '), /Type OWNER/)
  await vm.answer('OWNER', /login name/)
  await vm.answer('', /Recovery code for ingrid/)
  expect(vm.serial).not.toContain(key.replaceAll('-', ' '))
  await expectKeyUse('console')
})

test('it starts unattended through a rollback and an update', async () => {
  await vm.plugIn('bad', updateStick(folder, releases.next, '--unconfirmed'))
  await vm.says(/UPDATE-TRIAL/, bootSeconds)
  await vm.unplug('bad')
  await vm.says(/UPDATE-ROLLED-BACK/, bootSeconds)
  await vm.plugIn('good', updateStick(folder, releases.next))
  await vm.says(/UPDATE-CONFIRMED/, bootSeconds)
  await expectMessage()
})

test('repeated power cuts and other firmware do not lock the TPM', async () => {
  // swtpm locks after 3 failures.
  for (const firmware of ['bios', 'bios', 'bios', 'uefi', 'secure-boot'] as const) {
    await vm.powerOn({ firmware })
    await expectUnattendedUnlock()
  }
})

test('without a TPM, the recovery key unlocks the disk from a USB keyboard', async () => {
  await vm.powerOn({ firmware: 'bios', tpm: undefined, extra: ['-device', 'usb-kbd', '-device', 'VGA'] })
  await vm.says(prompt, bootSeconds)
  await vm.answer('123', /you typed 3\./)
  await vm.typeDigits(key.replaceAll('-', ''))
  await vm.says('the next boot needs the recovery key again', bootSeconds)
})

test('another TPM needs the recovery key once', async () => {
  await vm.powerOn({ tpm: 'second', extra: [] })
  await vm.says(prompt, bootSeconds)
  await vm.answer('1'.repeat(48), wrongKey)
  await vm.answer(key, "this machine's TPM unlocks it from now on")
  await expectMessage()
  expect(vm.serial).not.toContain(key)
  await expectKeyUse('boot')
  await vm.powerOn()
  await expectUnattendedUnlock()
})

test('a factory reset replaces the keys', async () => {
  await vm.says(/Type a number/, bootSeconds)
  await vm.answer('4', /Type ERASE/)
  await vm.answer('ERASE', 'the disk is now encrypted; the TPM unlocks it')
  await readConsole(vm, bootSeconds)
  await vm.powerOn({ tpm: 'first' })
  await vm.says(prompt, bootSeconds)
  expect((await vm.answer(key, /not this disk's|is unlocked/))[0]).toBe("not this disk's")
  await vm.powerCut()
  rmSync(folder, { recursive: true, force: true })
})
