// The root file system: Debian by mmdebstrap, our files over it, one squashfs.
import { cpSync, existsSync, mkdirSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { debianSources, suite } from '../../scripts/lib/debian-apt.mjs'
import { StepError } from '../../scripts/lib/run.mjs'
import { here, listOf, tool } from './lib.mjs'
import { enabledUnits, maskedGenerators, maskedUnits } from './units.mjs'

/**
 * Makes the tree of the root file system.
 * @param {object} options
 * @param {string} options.to folder of the tree, emptied first
 * @param {string} options.product the staged product
 * @param {string} options.keys folder of release-ca.pem and setup-ca.pem
 * @param {string} options.version
 * @param {number} options.date seconds
 */
export async function makeRootfs({ to, product, keys, version, date, work }) {
  rmSync(to, { recursive: true, force: true })
  const sources = join(work, 'sources.list')
  writeFileSync(
    sources,
    debianSources()
      .map((line) => `${line} non-free-firmware\n`)
      .join(''),
  )
  const files = join(work, 'overlay')
  layOverlay({ files, keys, version, date })
  const clean = join(here, 'clean.sh')
  await tool(
    'mmdebstrap',
    [
      '--mode=root',
      '--variant=essential',
      '--skip=check/empty',
      `--include=${listOf('packages.txt').join(',')}`,
      ...listOf('excluded-paths.txt').map((path) => `--dpkgopt=path-exclude=${path}`),
      ...listOf('included-paths.txt').map((path) => `--dpkgopt=path-include=${path}`),
      '--dpkgopt=force-unsafe-io',
      `--essential-hook=mkdir -p "$1/etc/initramfs-tools"; cp -a ${files}/etc/initramfs-tools/. "$1/etc/initramfs-tools/"`,
      `--customize-hook=cp -a --no-preserve=ownership ${files}/. "$1/"`,
      `--customize-hook=cp -a --no-preserve=ownership ${product}/. "$1/"`,
      '--customize-hook=chroot "$1" systemd-sysusers',
      `--customize-hook=chroot "$1" systemctl enable ${enabledUnits.join(' ')} >/dev/null 2>&1`,
      `--customize-hook=chroot "$1" systemctl mask ${maskedUnits.join(' ')} >/dev/null 2>&1`,
      `--customize-hook=cd "$1/etc/systemd" && mkdir system-generators && for each in ${maskedGenerators.join(' ')}; do ln -s /dev/null system-generators/$each; done`,
      `--customize-hook=sh ${clean} "$1"`,
      suite,
      to,
      sources,
    ],
    // The kernel's package would make an initrd, which clean.sh makes of the unpacked modules.
    { env: { SOURCE_DATE_EPOCH: String(date), INITRD: 'No' } },
  )
  for (const name of ['vmlinuz', 'initrd.img'])
    if (!existsSync(join(to, 'boot', name))) throw new StepError(`the image has no boot/${name}`)
}

function layOverlay({ files, keys, version, date }) {
  rmSync(files, { recursive: true, force: true })
  cpSync(join(here, 'overlay'), files, { recursive: true })
  const place = join(files, 'usr/lib/holdfast/keys')
  mkdirSync(place, { recursive: true })
  for (const name of ['release-ca.pem', 'setup-ca.pem']) cpSync(join(keys, name), join(place, name))
  writeFileSync(join(files, 'usr/lib/holdfast/release.json'), releaseJson({ version, date }))
}

/** What a running machine knows of its image. */
export function releaseJson({ version, date }) {
  return `${JSON.stringify({ version, date: new Date(date * 1000).toISOString(), kind: 'appliance' })}\n`
}

/** Kernel and initrd stay uncompressed blocks: GRUB reads them without unpacking. */
const readByGrub = 'uncompressed@pathname(boot/vmlinuz-*)||pathname(boot/initrd.img-*)'

/**
 * LZO is what GRUB reads that unpacks fastest: a start reads 150 MB, which gzip slows down by seconds. `fast` packs in
 * a third of the time, a fifth larger.
 * @param {{ from: string, to: string, date: number, fast?: boolean }} options
 */
export async function makeSquashfs({ from, to, date, fast = false }) {
  rmSync(to, { force: true })
  const args = ['-comp', 'lzo', '-noappend', '-no-progress', '-quiet']
  if (fast) args.push('-Xalgorithm', 'lzo1x_1_15')
  await tool('mksquashfs', [from, to, ...args, '-action', readByGrub], {
    env: { SOURCE_DATE_EPOCH: String(date) },
  })
}
