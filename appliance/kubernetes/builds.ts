/** The container images and charts under test: those of the working tree, and those of the release that it upgrades. */
import { execFileSync } from 'node:child_process'
import { existsSync, readFileSync, renameSync } from 'node:fs'
import { join } from 'node:path'
import { latestRelease } from '../../apps/node/test/compat/release-build.ts'
import { pinnedNode, repoRoot } from '../test/programs.ts'
import { checkOutRelease } from '../test/release-checkout.ts'

export interface Build {
  version: string
  /** Contains the image and the chart under the names that the manual uses. */
  folder: string
  /** Absent for the working tree. */
  commit?: string
}

export const architecture = process.arch === 'x64' ? 'amd64' : process.arch

export const current: Build = {
  version: JSON.parse(readFileSync(join(repoRoot, 'package.json'), 'utf8')).version,
  folder: join(repoRoot, '.appliance/out'),
}

export const previous: Build = {
  ...latestRelease,
  folder: join(repoRoot, '.tools/release-images', latestRelease.version),
}

export const imageOf = ({ folder, version }: Build): string =>
  join(folder, `holdfast_${version}_${architecture}.oci.tar`)
export const chartOf = ({ folder, version }: Build): string => join(folder, `holdfast-chart-${version}.tgz`)

/** With HOLDFAST_IMAGE=keep, an existing image is reused and only the chart is packed again. */
export function buildCurrent(): void {
  const isKept = process.env.HOLDFAST_IMAGE === 'keep' && existsSync(imageOf(current))
  for (const kind of isKept ? ['chart'] : ['oci', 'chart'])
    execFileSync(pinnedNode, ['scripts/appliance.mjs', kind], { cwd: repoRoot, stdio: 'inherit' })
}

/** Builds the release once. An interrupted build leaves no result. */
export async function buildPrevious(): Promise<void> {
  if (existsSync(previous.folder)) return
  const source = `${previous.folder}.source`
  using checkout = await checkOutRelease(latestRelease, source)
  checkout.build('oci')
  checkout.build('chart')
  renameSync(join(source, '.appliance/out'), previous.folder)
}
