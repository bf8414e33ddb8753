/** The firmware is a model of efibootmgr 18. appliance/test/previous-release.release.test.ts uses the real one. */
import { mkdirSync, mkdtempSync, readdirSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { dirname, join } from 'node:path'
import { expect, onTestFinished, test } from 'vitest'
import { appliancePaths } from '../paths.ts'
import { BootLoader } from './boot-loader.ts'
import { bootLoaderState } from './boot-status.ts'

function machine(secureBoot: string) {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-loader-'))
  onTestFinished(() => rmSync(root, { recursive: true }))
  const paths = appliancePaths(root)
  const write = (file: string, text: string) => {
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, text)
  }
  for (const name of ['BOOT/BOOTX64.EFI', 'BOOT/grubx64.efi', 'BOOT/mmx64.efi', 'debian/grub.cfg'])
    write(join(paths.product, 'efi', name), 'new')
  const file = join(paths.esp, 'EFI/BOOT/BOOTX64.EFI')
  write(file, 'old')
  write(paths.bootStatus, JSON.stringify({ encryption: 'none', hasTpm: false, secureBoot }))
  const installed = () => readFileSync(file, 'utf8')
  const firmware = { current: '0001', hasTrial: false, changes: [] as string[] }
  const loader = new BootLoader(paths, async (program, args) => {
    if (program !== 'efibootmgr') return '/dev/vda\n'
    if (args[0] === '--create-only') firmware.hasTrial = true
    else if (args.length > 0) firmware.changes.push(`${args.join(' ')} (${installed()})`)
    const trial = firmware.hasTrial ? 'Boot000A* holdfast-trial\tHD(2)\n' : ''
    return `BootCurrent: ${firmware.current}\nBootOrder: 0001,2001\nBoot0001* Holdfast\tHD(2)\n${trial}`
  })
  return { paths, loader, firmware, installed }
}

test('the default loader is replaced only after the new one booted, and while that one is first', async () => {
  const { paths, loader, firmware } = machine('off')
  await expect(loader.update()).rejects.toThrow('health check')
  expect(await loader.settle()).toBe('outdated')
  await loader.update()
  expect(bootLoaderState(paths)).toBe('pending')
  firmware.current = '000A'
  expect(await loader.settle()).toBe('current')
  expect(firmware.changes).toEqual([
    '--bootnext 000A (old)',
    '--bootorder 000A,0001 (old)',
    '--delete-bootnum --bootnum 000A (new)',
  ])
  expect(readdirSync(join(paths.esp, 'EFI'))).toEqual(['BOOT', 'debian'])
})

test('a loader that did not boot is discarded', async () => {
  const { loader, installed } = machine('on')
  await loader.settle()
  await loader.update()
  expect(await loader.settle()).toBe('failed')
  expect(installed()).toBe('old')
  expect(await loader.settle()).toBe('outdated')
})

test('on BIOS, the unused UEFI loader is replaced at once', async () => {
  const { paths, loader, firmware, installed } = machine('bios')
  await loader.settle()
  await loader.update()
  expect([bootLoaderState(paths), installed(), firmware.changes]).toEqual(['current', 'new', []])
})
