// `npm run appliance:image [-- --out DIR] [--version V] [--formats raw,qcow2,ova,vhdx,iso,usb] [--fast]`
// Clean checkout to signed images. The same commit, tools and mirror give the same bytes.
import { copyFileSync, mkdirSync, rmSync, statSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { parseArgs } from 'node:util'
import { installPrograms } from '../../scripts/lib/debian.mjs'
import { prepare, root } from '../../scripts/lib/prepare.mjs'
import { StepError, seconds, step } from '../../scripts/lib/run.mjs'
import { etcdProgram } from '../lib/etcd.mjs'
import { exportThirdParty, stage, stageThirdParty } from '../lib/stage.mjs'
import { makeDisk } from './disk.mjs'
import { makeOva, makeQcow2, makeVhdx } from './formats.mjs'
import { makeInstaller } from './installer.mjs'
import { releaseKeys, signFile } from './keys.mjs'
import { productVersion, sha256, sourceDate } from './lib.mjs'
import { makeRootfs, makeSquashfs } from './rootfs.mjs'

const allFormats = ['raw', 'qcow2', 'ova', 'vhdx', 'iso', 'usb']
/** A slot has 512 MB; what is larger than this takes too long to carry and to write. */
const maxSquashfsBytes = 320 * 1000 * 1000

/**
 * @param options.fast for a machine of a test: the same files, packed with less care
 * @returns names and sizes of what was made, in `out`
 */
async function buildImage({ out, work, version = productVersion(), formats = allFormats, fast = false }) {
  if (process.getuid?.() !== 0)
    throw new StepError('build the image as root, because its files belong to several users')
  await prepare({ etcd: true })
  await installPrograms(['image'])
  const date = sourceDate()
  const keys = await releaseKeys()
  mkdirSync(out, { recursive: true })
  mkdirSync(work, { recursive: true })
  const path = (suffix) => join(out, `holdfast-${version}${suffix}`)
  const product = join(work, 'product')
  const rootfs = join(work, 'rootfs')
  const squashfs = path('.squashfs')
  const etcd = await etcdProgram()
  await step('Staging the product', () => stage({ to: product, epochSeconds: date, etcd }))
  await step('Installing Debian into the root file system', () =>
    makeRootfs({ to: rootfs, product, keys, version, date, work }),
  )
  await step('Writing the licence notices and the SBOM', () =>
    stageThirdParty({
      tree: rootfs,
      system: rootfs,
      name: 'Holdfast appliance',
      version,
      epochSeconds: date,
      etcd,
    }),
  )
  await step('Compressing the root file system', () =>
    makeSquashfs({ from: rootfs, to: squashfs, date, fast }),
  )
  const { size } = statSync(squashfs)
  if (size > maxSquashfsBytes && !fast)
    throw new StepError(`the root file system has ${size} bytes compressed, over ${maxSquashfsBytes}`)
  const raw = path('.raw')
  await step('Laying out the disk', () => makeDisk({ rootfs, squashfs, to: raw, date }))
  const made = [squashfs, ...exportThirdParty(rootfs, path('')), raw]
  if (formats.includes('qcow2')) {
    await step('Writing qcow2', () => makeQcow2(raw, path('.qcow2')))
    made.push(path('.qcow2'))
  }
  if (formats.includes('ova')) {
    await step('Writing OVA', () => makeOva({ raw, to: path('.ova'), version, date }))
    made.push(path('.ova'))
  }
  if (formats.includes('vhdx')) {
    await step('Writing VHDX', () => makeVhdx(raw, path('.vhdx')))
    made.push(path('.vhdx'))
  }
  // The ISO also boots from a stick, so both formats have the same bytes.
  const [installer, ...copies] = Object.entries({ iso: '.iso', usb: '-installer.img' })
    .filter(([format]) => formats.includes(format))
    .map(([, suffix]) => path(suffix))
  if (installer) {
    await step('Writing the installer', () =>
      makeInstaller({ raw, rootfs, squashfs, to: installer, version, date }),
    )
    for (const copy of copies) copyFileSync(installer, copy)
    made.push(installer, ...copies)
  }
  // The disk has 2 GB to read, and nobody carries one that was made fast.
  const carried = made.filter((file) => !fast || file !== raw)
  await step('Writing and signing checksums', () => sums(out, carried, { keys, version }))
  return made.map((file) => ({ file, bytes: statSync(file).size }))
}

/** The next build overwrites SHA256SUMS; the copy with the version in its name stays with that version's files. */
async function sums(out, files, { keys, version }) {
  const lines = []
  for (const file of files) lines.push(`${await sha256(file)}  ${file.slice(out.length + 1)}\n`)
  for (const name of ['SHA256SUMS', `holdfast-${version}.SHA256SUMS`]) {
    writeFileSync(join(out, name), lines.join(''))
    await signFile(keys, join(out, name))
  }
}

export async function main(args) {
  const { values } = parseArgs({
    args,
    options: {
      out: { type: 'string', default: join(root, '.appliance/out') },
      work: { type: 'string', default: join(root, '.appliance/work') },
      version: { type: 'string' },
      formats: { type: 'string', default: allFormats.join(',') },
      fast: { type: 'boolean', default: false },
      clean: { type: 'boolean', default: false },
    },
  })
  const formats = values.formats.split(',')
  const unknown = formats.filter((each) => !allFormats.includes(each))
  if (unknown.length > 0)
    throw new StepError(`${unknown.join(', ')} is not a format: choose from ${allFormats.join(', ')}`)
  const startedAt = performance.now()
  const made = await buildImage({
    out: values.out,
    work: values.work,
    formats,
    fast: values.fast,
    ...(values.version ? { version: values.version } : {}),
  })
  if (values.clean) rmSync(values.work, { recursive: true, force: true })
  for (const { file, bytes } of made) console.log(`${(bytes / 1e6).toFixed(1).padStart(8)} MB  ${file}`)
  console.log('docs/operating/install.md describes each file.')
  console.log(`Built in ${seconds(performance.now() - startedAt)}`)
}
