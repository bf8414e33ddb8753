/** `npm run release:fixture -- VERSION COMMIT`: builds the release, records its fixture and adds it to releases.json. */
import { execFileSync } from 'node:child_process'
import { existsSync, writeFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import semver from 'semver'
import { repoRoot } from '../../source-files.ts'
import { archiveOf } from '../fixture.ts'
import { buildRelease, releases, releasesFile } from '../release-build.ts'

const isolation = [
  // Certificates and the audit log record the host name and the addresses.
  'hostname fixture',
  'ip link set lo up',
  // A node that restarts within the same boot trusts the uptime more than the clock. Here each start is a new boot.
  'mount --bind /proc/sys/kernel/random/uuid /proc/sys/kernel/random/boot_id',
  'exec "$@"',
]
const isolated = ['--map-root-user', '--net', '--uts', '--mount', 'sh', '-c', isolation.join(' && '), 'sh']

const git = (...args: string[]) =>
  execFileSync('git', args, { cwd: repoRoot, encoding: 'utf8', stdio: 'pipe' }).trim()

async function addRelease(version?: string, revision?: string): Promise<void> {
  if (version === undefined || revision === undefined || semver.valid(version) !== version)
    throw new Error('usage: npm run release:fixture -- VERSION COMMIT')
  const commit = git('rev-parse', '--verify', `${revision}^{commit}`)
  const { version: actual } = JSON.parse(git('show', `${commit}:package.json`))
  if (actual !== version) throw new Error(`commit ${revision} has version ${actual}, not ${version}`)
  const archive = relative(repoRoot, archiveOf(version))
  if (existsSync(archiveOf(version))) throw new Error(`${archive} exists; delete it to record it again`)

  console.log(`Building ${version}`)
  const { program } = await buildRelease({ version, commit })
  console.log(`Recording ${archive}`)
  const recorder = [process.execPath, join(import.meta.dirname, 'record-fixture.ts')]
  execFileSync('unshare', [...isolated, ...recorder, version, commit, program], { stdio: 'inherit' })

  const listed = [...releases.filter((each) => each.version !== version), { version, commit }]
  const lines = listed
    .toSorted((a, b) => semver.compare(a.version, b.version))
    .map((each) => `  { "version": "${each.version}", "commit": "${each.commit}" }`)
  writeFileSync(releasesFile, `[\n${lines.join(',\n')}\n]\n`)
  console.log(`Commit ${archive} and ${relative(repoRoot, releasesFile)}.`)
}

await addRelease(...process.argv.slice(2)).catch((error: Error) => {
  console.error(`release:fixture: ${error.message}`)
  process.exitCode = 1
})
