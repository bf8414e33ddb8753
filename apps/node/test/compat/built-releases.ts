/** The real programs of earlier releases, for test files. */
import { beforeAll } from 'vitest'
import type { NodeOptions } from '../harness.ts'
import { type BuiltRelease, buildRelease, type Release, releases } from './release-build.ts'

/** A hang guard for one uncached build, which downloads its packages. */
const buildGuardMs = 30 * 60_000

export function releaseOf(version: string): Release {
  const release = releases.find((each) => each.version === version)
  if (release === undefined) throw new Error(`releases.json has no release ${version}.`)
  return release
}

/** Builds the release before the tests of the current file or suite, outside their timeouts. */
export function useRelease(release: Release): () => BuiltRelease {
  let built: BuiltRelease
  beforeAll(async () => {
    built = await buildRelease(release)
  }, buildGuardMs)
  return () => built
}

/** Options for a node that the release sets up and runs. */
export const runBy = ({ program }: BuiltRelease) =>
  ({ program: [program], setUpProgram: [program] }) satisfies NodeOptions
