/** `npm run release:fixture -- VERSION COMMIT`: builds the release, records its missing fixtures and adds it to releases.json. */
import { execFileSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import semver from 'semver'
import { repoRoot } from '../../source-files.ts'
import { archiveOf } from '../fixture.ts'
import { isolated } from '../isolation.ts'
import { buildRelease, releases, releasesFile } from '../release-build.ts'

const git = (...args: string[]) =>
  execFileSync('git', args, { cwd: repoRoot, encoding: 'utf8', stdio: 'pipe' }).trim()

async function addRelease(version?: string, revision?: string): Promise<void> {
  if (version === undefined || revision === undefined || semver.valid(version) !== version)
    throw new Error('usage: npm run release:fixture -- VERSION COMMIT')
  const commit = git('rev-parse', '--verify', `${revision}^{commit}`)
  const { version: actual } = JSON.parse(git('show', `${commit}:package.json`))
  if (actual !== version) throw new Error(`commit ${revision} has version ${actual}, not ${version}`)
  const missing = [
    { archive: archiveOf(version), recorder: 'record-fixture.ts' },
    { archive: archiveOf(`${version}-cluster`), recorder: 'record-cluster.ts' },
  ].filter(({ archive }) => !existsSync(archive))
  if (missing.length === 0) throw new Error(`the fixtures of ${version} exist; delete one to record it again`)

  console.log(`Building ${version}`)
  const { program } = await buildRelease({ version, commit })
  for (const { archive, recorder } of missing) {
    console.log(`Recording ${relative(repoRoot, archive)}`)
    execFileSync(...isolated(join(import.meta.dirname, recorder), version, commit, program), {
      stdio: 'inherit',
    })
  }

  const listed = [...releases.filter((each) => each.version !== version), { version, commit }]
  const lines = listed
    .toSorted((a, b) => semver.compare(a.version, b.version))
    .map((each) => `  { "version": "${each.version}", "commit": "${each.commit}" }`)
  writeFileSync(releasesFile, `[\n${lines.join(',\n')}\n]\n`)
  const files = [...missing.map(({ archive }) => archive), releasesFile]
  console.log(`Commit ${files.map((file) => relative(repoRoot, file)).join(', ')}.`)
}

await addRelease(...process.argv.slice(2)).catch((error: Error) => {
  console.error(`release:fixture: ${error.message}`)
  process.exitCode = 1
})
