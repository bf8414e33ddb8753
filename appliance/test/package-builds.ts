/** Builds the Debian package and the container image with the commands that a vendor runs. */
import { readdirSync, rmSync } from 'node:fs'
import { join } from 'node:path'
import { must, pinnedNode, repoRoot } from './programs.ts'

/** A hang guard for 1 build on a busy machine. */
export const buildTimeoutMs = 900_000

const suffixes = { deb: '.deb', oci: '.oci.tar' }

async function build(kind: keyof typeof suffixes, out: string): Promise<string> {
  const work = `${out}-work`
  const builder = join(repoRoot, 'scripts/appliance.mjs')
  await must([pinnedNode, builder, kind, '--out', out, '--work', work], { timeoutMs: buildTimeoutMs })
  rmSync(work, { recursive: true })
  return join(out, readdirSync(out).find((name) => name.endsWith(suffixes[kind])) ?? '')
}

/** @returns the path of the package, below `folder` */
export const buildPackage = (folder: string, name = 'package') => build('deb', join(folder, name))

/** @returns the path of the archive, below `folder` */
export const buildContainerImage = (folder: string, name = 'image') => build('oci', join(folder, name))
