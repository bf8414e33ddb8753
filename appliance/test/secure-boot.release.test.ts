/** The installer's ISO and the boot chain, under firmware with Microsoft's keys. */
import { execFileSync } from 'node:child_process'
import { readFileSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { expect, test } from 'vitest'
import { built, root, testFolder } from './built.ts'
import { setUpWithMessage, untilReady } from './node-over-https.ts'
import { overlayOf, Vm } from './vm.ts'

const bootSeconds = 900
const guard = { timeout: bootSeconds * 1000, interval: 1000 }
const firmware = 'secure-boot'

function emptyDisk(file: string, size = '4G'): string {
  execFileSync('qemu-img', ['create', '-q', '-f', 'raw', file, size])
  return file
}

test('the ISO installs and repairs an encrypted appliance, whose guest agent runs no commands', async () => {
  const folder = testFolder('iso')
  {
    const disk = emptyDisk(join(folder, 'disk.raw'))
    const cdrom = built('.iso')
    await using vm = await Vm.start({ name: 'iso', folder, disk, firmware, tpm: 'own', cdrom })
    await vm.says(/\[1\] vda\s+4\.0 GB.*press Enter: /s, bootSeconds)
    await vm.answer('1', /Type vda to overwrite it/)
    expect((await vm.answer('vda', /INSTALL(ED|-FAILED).*\r/))[1]).toBe('ED')
    await vm.eject()
    await vm.answer('', /the disk is now encrypted; the TPM unlocks it/)
    const client = await setUpWithMessage(vm, folder, 'before the repair')
    expect(await client.security()).toMatchObject({
      secureBoot: 'on',
      encryption: 'tpm',
      bootLoader: 'current',
    })

    expect(JSON.stringify(await vm.agent('guest-network-get-interfaces'))).toContain('"10.0.2.15"')
    for (const command of ['guest-exec', 'guest-file-open'])
      expect((await vm.agent(command, { path: '/usr/bin/true' })).error.desc).toContain('disabled')
    await vm.agent('guest-shutdown')
    await expect.poll(() => vm.running, guard).toBe(false)
    expect(vm.serial).toContain('reboot: Power down')

    execFileSync('mdel', ['-i', `${disk}@@2M`, '::EFI/BOOT/BOOTX64.EFI'])
    await vm.powerOn()
    await vm.says(/Type its number, then press Enter: /, bootSeconds)
    await vm.answer('1', /Type repair.*overwrite it: /s)
    await vm.answer('repair', /REPAIRED/)
    await vm.powerOn({ cdrom: undefined })
    await untilReady(vm, bootSeconds)
    expect(await client.run('tail', 'traffic', '--since', '0', '--no-follow')).toContain('before the repair')
  }
  rmSync(folder, { recursive: true, force: true })
})

test('a changed kernel is refused', async () => {
  const folder = testFolder('kernel')
  {
    // The slot stores the kernel uncompressed, and starts at 258 MB.
    const piece = readFileSync(join(root, '.appliance/work/rootfs/boot/vmlinuz')).subarray(4e6, 4e6 + 64)
    const offset = readFileSync(built('.squashfs')).indexOf(piece)
    expect(offset).toBeGreaterThan(0)
    const disk = overlayOf(built('.vhdx'), join(folder, 'disk.qcow2'), 32)
    execFileSync('qemu-io', ['-c', `write ${258 * 1024 ** 2 + offset} 8`, disk])
    await using vm = await Vm.start({ name: 'kernel', folder, disk, firmware })
    await vm.says(/bad shim[a-z ]* signature/, bootSeconds)
    await vm.says(/Slot A cannot be started/, bootSeconds)
  }
  rmSync(folder, { recursive: true, force: true })
})

test.each([
  ['a CD on BIOS', () => ({ cdrom: built('.iso') })],
  ['a stick with Secure Boot', () => ({ firmware, sticks: [`${built('.iso')},readonly=on`] })],
])('from %s, the installer refuses disks that it could not boot from', async (_name, medium) => {
  const folder = testFolder('refused')
  {
    const drive = (id: string) => [
      '-drive',
      `if=none,id=${id},format=raw,file=${emptyDisk(join(folder, id))}`,
    ]
    const devices = [
      'virtio-blk-pci,drive=large,logical_block_size=4096,physical_block_size=4096',
      'am53c974,id=old',
      'scsi-hd,bus=old.0,drive=scsi',
      'nvme,drive=nvme,serial=N1',
    ]
    const extra = [
      ...['large', 'scsi', 'nvme'].flatMap(drive),
      ...devices.flatMap((each) => ['-device', each]),
    ]
    const disk = emptyDisk(join(folder, 'small'), '1G')
    await using vm = await Vm.start({ name: 'refused', folder, disk, extra, ...medium() })
    let [list] = await vm.says(/installer\r.*Enter.*: /s, bootSeconds)
    // The old controller scans its bus slowly.
    while (!list.includes('HARDDISK')) [list] = await vm.answer('', /installer\r.*Enter.*: /s)
    expect(list.match(/\[\d\] \w+/g)).toEqual(['[1] nvme0n1'])
    expect(list.match(/(?<=Not usable: ).*(?=\.)/g)?.sort()).toEqual([
      'Holdfast cannot boot from its controller (am53c974)',
      'it has 4096-byte logical sectors, and Holdfast needs 512',
      'it is too small',
    ])
  }
  rmSync(folder, { recursive: true, force: true })
})
