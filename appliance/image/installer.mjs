// The installer: a hybrid ISO that boots from a CD or a USB stick, on BIOS and UEFI. It is the appliance's own kernel and
// root file system with another command line, so there is no second system to keep current.
import { copyFileSync, mkdirSync, mkdtempSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { exportThirdParty } from '../lib/stage.mjs'
import { efiFiles, makeBiosCore, makeEsp } from './disk.mjs'
import { checksum, here, tool } from './lib.mjs'

/** installer-grub.cfg, the initramfs and the installer find the medium by this label. */
const label = 'HOLDFAST_INSTALL'
/** An El Torito entry cannot state a size of 32 MB or more. */
const espMib = 10

/** @param {{ raw: string, rootfs: string, squashfs: string, to: string, version: string, date: number }} options */
export async function makeInstaller({ raw, rootfs, squashfs, to, version, date }) {
  const work = mkdtempSync(join(tmpdir(), 'holdfast-installer-'))
  const file = (name) => join(work, 'iso', name)
  const config = join(here, 'installer-grub.cfg')
  try {
    // Started from a CD, the signed GRUB looks for its configuration in the ISO; from a stick, in the ESP.
    for (const folder of ['grub', 'EFI/debian']) {
      mkdirSync(file(folder), { recursive: true })
      copyFileSync(config, file(`${folder}/grub.cfg`))
    }
    const files = { ...efiFiles(rootfs), 'EFI/debian/grub.cfg': config }
    const esp = await makeEsp({ work, date, label: 'HFINSTALL', sizeMib: espMib, files })
    const core = await makeBiosCore({ work, label, format: 'i386-pc-eltorito', extra: ['iso9660'] })
    copyFileSync(core, file('grub/eltorito.img'))
    for (const name of ['vmlinuz', 'initrd.img']) copyFileSync(join(rootfs, 'boot', name), file(name))
    copyFileSync(squashfs, file('root.squashfs'))
    await tool('zstd', ['-q', '-3', '-T2', '--no-progress', raw, '-o', file('disk.raw.zst')])
    writeFileSync(file('disk.raw.size'), `${statSync(raw).size}\n`)
    // Detects a faulty disk; SHA256SUMS authenticates the medium.
    writeFileSync(file('disk.raw.md5'), `${await checksum('md5', raw)}\n`)
    writeFileSync(file('version'), `${version}\n`)
    exportThirdParty(rootfs, file('holdfast'))
    rmSync(to, { force: true })
    const args = [
      ['-as', 'mkisofs', '-quiet', '-r', '-V', label, '--set_all_file_dates', `@${date}`],
      ['--grub2-mbr', '/usr/lib/grub/i386-pc/boot_hybrid.img', '--mbr-force-bootable'],
      ['-partition_offset', '16', '-append_partition', '2', '0xef', esp, '-appended_part_as_gpt'],
      ['-b', 'grub/eltorito.img', '-no-emul-boot', '-boot-load-size', '4'],
      ['-boot-info-table', '--grub2-boot-info'],
      ['-eltorito-alt-boot', '-e', '--interval:appended_partition_2:all::', '-no-emul-boot'],
      ['-o', to, file('')],
    ]
    await tool('xorriso', args.flat(), { env: { SOURCE_DATE_EPOCH: String(date), TZ: 'UTC' } })
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
}
