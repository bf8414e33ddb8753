// The raw disk, which starts on BIOS and on UEFI, laid out in a file: no loop device, no mount.
import {
  closeSync,
  mkdtempSync,
  openSync,
  readFileSync,
  readSync,
  rmSync,
  statSync,
  truncateSync,
  writeFileSync,
  writeSync,
} from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { StepError } from '../../scripts/lib/run.mjs'
import { here, tool } from './lib.mjs'

const mib = 1024 * 1024
const sector = 512
export const sizes = { espMib: 256, slotMib: 512, dataMib: 1024 }
const minFat32Mib = 33
const espLabel = 'HFESP'
const modules =
  'part_gpt fat squash4 normal linux loadenv test echo search search_label regexp configfile sleep serial terminal halt reboot minicmd true gzio'.split(
    ' ',
  )
/** The same ids in every image, so that two builds are alike; partitions are found by their names. */
const id = (last) => `686f6c64-6661-4374-8000-00000000000${last}`
const types = {
  bios: '21686148-6449-6E6F-744E-656564454649',
  esp: 'C12A7328-F81F-11D2-BA4B-00A0C93EC93B',
  root: '4F68BCE3-E8CD-4DB1-96E7-FBCAF984B709',
  linux: '0FC63DAF-8483-4772-8E79-3D69D8477DE4',
}

/** Partitions in order; sizes in MB, each from the end of the one before. */
function layout() {
  let at = 1
  return [
    { name: 'bios', type: types.bios, mib: 1 },
    { name: 'esp', type: types.esp, mib: sizes.espMib },
    { name: 'rootA', type: types.root, mib: sizes.slotMib },
    { name: 'rootB', type: types.root, mib: sizes.slotMib },
    { name: 'data', type: types.linux, mib: sizes.dataMib },
  ].map((each, index) => {
    const entry = { ...each, startMib: at, uuid: id(index + 1) }
    at += each.mib
    return entry
  })
}

/** @param {{ rootfs: string, squashfs: string, to: string, date: number }} options */
export async function makeDisk({ rootfs, squashfs, to, date }) {
  const parts = layout()
  const slotBytes = sizes.slotMib * mib
  if (statSync(squashfs).size > slotBytes)
    throw new StepError(`${squashfs} is larger than a slot of ${sizes.slotMib} MB`)
  const work = mkdtempSync(join(tmpdir(), 'holdfast-disk-'))
  try {
    const grubenv = join(work, 'grubenv')
    await tool('grub-editenv', [grubenv, 'create'])
    await tool('grub-editenv', [grubenv, 'set', 'ORDER=A B', 'A_OK=1', 'B_OK=0', 'A_TRY=0', 'B_TRY=0'])
    const files = { ...efiFiles(rootfs), 'grub/grub.cfg': join(here, 'grub.cfg'), 'grub/grubenv': grubenv }
    const esp = await makeEsp({ work, date, label: espLabel, sizeMib: sizes.espMib, files })
    const core = await makeBiosCore({ work, label: espLabel, format: 'i386-pc' })
    const data = await makeData(work, date)
    const end = parts.at(-1)
    rmSync(to, { force: true })
    writeFileSync(to, '')
    truncateSync(to, (end.startMib + end.mib + 1) * mib)
    await partition(to, parts, work)
    const disk = openSync(to, 'r+')
    try {
      const place = (name) => parts.find((part) => part.name === name).startMib * mib
      copySparse(esp, disk, place('esp'))
      copySparse(squashfs, disk, place('rootA'))
      copySparse(data, disk, place('data'))
      writeBiosCore(disk, core, place('bios') / sector)
    } finally {
      closeSync(disk)
    }
  } finally {
    rmSync(work, { recursive: true, force: true })
  }
}

async function partition(to, parts, work) {
  const lines = parts.map(
    (part) =>
      `start=${part.startMib}MiB,size=${part.mib}MiB,type=${part.type},uuid=${part.uuid},name=${part.name}`,
  )
  const script = join(work, 'layout')
  writeFileSync(script, ['label: gpt', `label-id: ${id(0)}`, 'first-lba: 2048', ...lines, ''].join('\n'))
  await tool('sh', ['-c', 'sfdisk -q "$1" < "$2"', 'sh', to, script])
}

/** Debian's signed shim and GRUB, from the root file system. @returns the source of each path in the ESP */
export function efiFiles(rootfs) {
  const paths = ['BOOT/BOOTX64.EFI', 'BOOT/grubx64.efi', 'BOOT/mmx64.efi', 'debian/grub.cfg']
  return Object.fromEntries(paths.map((path) => [`EFI/${path}`, join(rootfs, 'usr/lib/holdfast/efi', path)]))
}

/** GRUB for BIOS, which reads `/grub/grub.cfg` from the file system with this label. */
export async function makeBiosCore({ work, label, format, extra = [] }) {
  const [early, core] = [join(work, 'early.cfg'), join(work, 'core.img')]
  writeFileSync(early, `search.fs_label ${label} root\nset prefix=($root)/grub\n`)
  const options = ['-O', format, '-p', '/grub', '-c', early, '-o', core]
  await tool('grub-mkimage', [...options, ...modules, 'biosdisk', ...extra])
  return core
}

/** @param {Record<string, string>} options.files the source of each path */
export async function makeEsp({ work, date, label, sizeMib, files }) {
  const esp = join(work, 'esp')
  writeFileSync(esp, '')
  truncateSync(esp, sizeMib * mib)
  const env = { SOURCE_DATE_EPOCH: String(date), TZ: 'UTC' }
  const type = sizeMib >= minFat32Mib ? ['-F', '32'] : []
  await tool('mkfs.vfat', ['--invariant', ...type, '-i', '484f4c44', '-n', label, esp], { env })
  await tool('mmd', ['-i', esp, '::EFI', '::EFI/BOOT', '::EFI/debian', '::grub'], { env })
  for (const [path, source] of Object.entries(files))
    await tool('mcopy', ['-i', esp, source, `::${path}`], { env })
  return esp
}

async function makeData(work, date) {
  const data = join(work, 'data')
  writeFileSync(data, '')
  truncateSync(data, sizes.dataMib * mib)
  const seed = `hash_seed=${id(9)},root_owner=0:0`
  await tool('mke2fs', ['-q', '-t', 'ext4', '-L', 'data', '-m', '1', '-U', id(8), '-E', seed, data], {
    env: { E2FSPROGS_FAKE_TIME: String(date) },
  })
  return data
}

/** Copies what is not zero, so that the file stays sparse. */
function copySparse(from, disk, at) {
  const source = openSync(from, 'r')
  const buffer = Buffer.alloc(mib)
  const zero = Buffer.alloc(mib)
  try {
    for (let offset = 0; ;) {
      const length = readSync(source, buffer, 0, mib, offset)
      if (length === 0) return
      const piece = buffer.subarray(0, length)
      if (!piece.equals(zero.subarray(0, length))) writeSync(disk, piece, 0, length, at + offset)
      offset += length
    }
  } finally {
    closeSync(source)
  }
}

/**
 * What grub-bios-setup would patch, done on the file: the first sector of the core in the boot sector, and the block
 * list at the end of the core's own first sector (GRUB manual, "Images"; boot/i386/pc/diskboot.S).
 */
function writeBiosCore(disk, coreFile, firstSector) {
  const raw = readFileSync(coreFile)
  const core = Buffer.alloc(Math.ceil(raw.length / sector) * sector)
  raw.copy(core)
  if (core.length > mib) throw new StepError('the BIOS core of GRUB is larger than its partition')
  core.writeBigUInt64LE(BigInt(firstSector + 1), 0x1f4)
  core.writeUInt16LE(core.length / sector - 1, 0x1fc)
  core.writeUInt16LE(0x820, 0x1fe)
  const boot = Buffer.from(readFileSync('/usr/lib/grub/i386-pc/boot.img'))
  boot.writeBigUInt64LE(BigInt(firstSector), 0x5c)
  boot[0x66] = 0x90
  boot[0x67] = 0x90
  writeSync(disk, boot, 0, 440, 0)
  writeSync(disk, core, 0, core.length, firstSector * sector)
}
