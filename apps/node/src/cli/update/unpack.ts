/** Takes parts out of a bundle, for machines that cannot replace what runs: containers, registries, other people's tools. */
import { mkdirSync, renameSync, statSync } from 'node:fs'
import { join, resolve } from 'node:path'
import { Command } from 'commander'
import { readEnvironment } from '../../config/env.ts'
import type { Bundle, BundleContents } from '../../machine/bundle/bundle.ts'
import { UsageError } from '../errors.ts'
import { note, print, printJson } from '../output.ts'
import { unpackRefusal, writeRefusal } from './refusals.ts'

const kinds = ['oci', 'chart', 'deb', 'image', 'signatures', 'sbom', 'notes'] as const
type Kind = (typeof kinds)[number]
const engines = ['podman', 'docker'] as const
type Engine = (typeof engines)[number]
/** Loading on a slow disk. */
const loadTimeoutMs = 10 * 60_000
const others = 0o644

interface Flags {
  to: string
  kind: string[]
  load?: string
  releaseRoot?: string
  json?: boolean
}

interface Unpacked {
  kind: Kind
  file: string
  sha256: string
}

export function unpackCommand(): Command {
  return new Command('unpack')
    .description('verify a bundle and unpack parts of it, such as the container image')
    .argument('<bundle>', 'update bundle file')
    .requiredOption('--to <folder>', 'destination folder')
    .option(
      '--kind <kinds...>',
      `parts to unpack (put this option after the bundle file): ${kinds.join(', ')}`,
      ['oci'],
    )
    .option('--load <engine>', `load the container image into ${engines.join(' or ')}`)
    .option('--release-root <file>', 'vendor certificate, if this installation does not include one')
    .option('--json', 'print JSON, one value per line')
    .action(unpack)
}

async function unpack(file: string, flags: Flags): Promise<void> {
  const wanted = chosen(flags.kind, kinds, '--kind')
  const [engine] = flags.load === undefined ? [] : chosen([flags.load], engines, '--load')
  if (engine !== undefined && !wanted.includes('oci'))
    throw new UsageError('--load loads the container image: add oci to --kind, or omit --load.')
  const { appliancePaths } = await import('../../machine/paths.ts')
  const { readBundle } = await import('../../machine/bundle/bundle.ts')
  const paths = appliancePaths()
  const { noteRefusal, refuseStep } = await import('../../machine/update/container.ts')
  let unpacked: Unpacked[]
  let bundle: Bundle
  try {
    bundle = await readBundle(resolve(file), flags.releaseRoot ?? paths.releaseRoot)
    refuseStep(bundle, paths)
    unpacked = await takeOut(bundle, wanted, resolve(flags.to))
  } catch (error) {
    await noteRefusal(paths, readEnvironment().holdfast.HOLDFAST_DATA, error)
    throw unpackRefusal(error, flags.releaseRoot)
  }
  for (const each of unpacked) flags.json ? printJson(each) : print(`${each.sha256}  ${each.file}`)
  const image = unpacked.find(({ kind }) => kind === 'oci')
  if (image === undefined) return
  if (engine !== undefined) {
    const { runTool } = await import('../../machine/tools.ts')
    // The container engine finds the user's storage, or its service, through their environment variables.
    const env = readEnvironment().inherited
    note((await runTool(engine, ['load', '--input', image.file], { timeoutMs: loadTimeoutMs, env })).trim())
  }
  const chart = unpacked.find(({ kind }) => kind === 'chart')?.file ?? null
  const steps = { version: bundle.version, image: image.file, chart, loaded: engine ?? null }
  if (!flags.json) for (const line of nextSteps(steps)) print(line)
}

function chosen<T extends string>(given: readonly string[], known: readonly T[], flag: string): T[] {
  return given.map((name) => {
    const found = known.find((each) => each === name)
    if (found === undefined)
      throw new UsageError(`${flag} ${name} is not valid. Choose from ${known.join(', ')}.`)
    return found
  })
}

async function takeOut(bundle: Bundle, wanted: readonly Kind[], folder: string): Promise<Unpacked[]> {
  const { extractArtefact } = await import('../../machine/bundle/bundle.ts')
  const { BundleError } = await import('../../machine/bundle/bundle-errors.ts')
  const { freeBytesAt } = await import('../../machine/update/preflight.ts')
  const { debianArchitecture } = await import('../../machine/release.ts')
  const fits = ({ arch }: BundleContents['artefacts'][number]) => arch === null || arch === debianArchitecture
  const artefacts = wanted.flatMap((kind) => {
    const found = bundle.contents.artefacts.filter((each) => each.kind === kind && fits(each))
    if (found.length === 0)
      throw new BundleError(
        'wrong-machine',
        `The bundle contains no ${kind} for this machine (${debianArchitecture}).`,
      )
    return found
  })
  makeFolder(folder)
  const needed = artefacts.reduce((sum, { bytes }) => sum + bytes, 0)
  if (freeBytesAt(folder) < needed)
    throw new BundleError(
      'preflight',
      `${folder} does not have ${needed} bytes free. Specify another folder.`,
    )
  const unpacked: Unpacked[] = []
  for (const artefact of artefacts) {
    const to = join(folder, artefact.name)
    try {
      await extractArtefact(bundle, artefact, `${to}.half`, others)
      renameSync(`${to}.half`, to)
    } catch (error) {
      throw writeRefusal(error, to)
    }
    unpacked.push({ kind: artefact.kind, file: to, sha256: artefact.sha256 })
  }
  return unpacked
}

/** Not the folders around it: Node's recursive mkdir never ends where the kernel takes none, such as in /proc. */
function makeFolder(folder: string): void {
  try {
    if (statSync(folder, { throwIfNoEntry: false })?.isDirectory()) return
    mkdirSync(folder)
  } catch (error) {
    throw writeRefusal(error, folder)
  }
}

/** A container cannot replace itself: its operator does. @param steps.chart the Helm chart, if it was asked for */
function nextSteps(steps: {
  version: string
  image: string
  chart: string | null
  loaded: Engine | null
}): string[] {
  const { version, image, chart, loaded } = steps
  if (chart !== null)
    return [
      '',
      'Create a backup, and check that every pod is ready and holdfast cluster status shows all voters. Then:',
      `  load ${image} on every machine, or push it to the site's registry`,
      `  helm upgrade holdfast ${chart} -n holdfast --reset-then-reuse-values`,
    ]
  return [
    '',
    "A container cannot update itself. Create a backup, then run this on the container's host:",
    ...(loaded === null
      ? [`  docker load -i ${image}        # or podman load -i, or push it to the site's registry`]
      : []),
    `  HOLDFAST_VERSION=${version}     # replace this line in the .env file next to the Compose file`,
    '  docker compose up -d       # in a cluster, one node at a time, each once holdfast cluster status shows all voters',
    '  docker compose exec holdfast holdfast health',
    'The previous image is kept. If the node is unhealthy and no client has written yet, restore the previous .env line and start',
    'that version. If it reports that the database is newer, restore the backup.',
  ]
}
