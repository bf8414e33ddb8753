/** What every machine gets alike must hold nothing that is one machine's, or the builder's, alone. */
import { existsSync, mkdirSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { open } from 'node:fs/promises'
import { join } from 'node:path'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { built, testFolder } from './built.ts'
import { must } from './programs.ts'
import { findSecrets } from './secrets.ts'
import { expectThirdParty } from './third-party.ts'

/** In front of the first slot lies the boot loader, unpacked. */
const loaderBytes = 50 * 1024 * 1024

let folder: string
let tree: string

beforeAll(async () => {
  folder = testFolder('secrets')
  tree = join(folder, 'tree')
  await must(['unsquashfs', '-quiet', '-no-progress', '-no-xattrs', '-dest', tree, built('.squashfs')])
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

test('the system holds no key, password, token or path of the builder', () => {
  expect(readdirSync(join(tree, 'usr/lib/holdfast')).length).toBeGreaterThan(3)
  expect(findSecrets(tree)).toEqual([])
})

test('the system has licence notices and an SBOM, and lists the sources of its GPL programs', () => {
  const { notices } = expectThirdParty(tree, built('.squashfs').replace(/\.squashfs$/, ''))
  for (const source of ['linux', 'grub2', 'busybox', 'samba'])
    expect(notices).toMatch(new RegExp(`^${source} \\d\\S+ https:`, 'm'))
})

test('the initramfs has the driver of the OVA’s disk controller', () => {
  expect(readFileSync(join(tree, 'usr/lib/holdfast/boot-modules'), 'utf8')).toMatch(/^mptspi$/m)
})

test('the boot loader in front of it holds none either', async () => {
  const loader = join(folder, 'loader')
  mkdirSync(loader)
  await using disk = await open(built('.raw'), 'r')
  const { buffer } = await disk.read(Buffer.alloc(loaderBytes), 0, loaderBytes, 0)
  expect(buffer.includes('grub')).toBe(true)
  writeFileSync(join(loader, 'image'), buffer)
  expect(findSecrets(loader)).toEqual([])
})

test('nothing that must differ from machine to machine is in it, and nobody has a password', () => {
  const machineId = join(tree, 'etc/machine-id')
  if (existsSync(machineId)) expect(readFileSync(machineId, 'utf8')).toMatch(/^(uninitialized\n)?$/)
  for (const path of [
    'var/lib/systemd/random-seed',
    'var/lib/dbus/machine-id',
    'etc/ssh/ssh_host_ed25519_key',
  ])
    expect(existsSync(join(tree, path)), path).toBe(false)
  const entries = readFileSync(join(tree, 'etc/shadow'), 'utf8').trim().split('\n')
  expect(entries.filter((line) => !/^[^:]+:[!*]/.test(line))).toEqual([])
})
