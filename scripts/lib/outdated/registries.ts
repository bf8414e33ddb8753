/** Asks npm, apt and micromamba for versions, at the registries that this machine configures. Every failure rejects. */
import { execFile } from 'node:child_process'
import { mkdtemp, rm } from 'node:fs/promises'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { debianMirrors, debianSource, debianSources, withApt } from '../debian-apt.mjs'
import { root } from '../prepare.mjs'

const timeoutMs = 300_000
const maxOutputBytes = 64 * 1024 ** 2

/** Returns a program's standard output. `exitCodes` are those that mean success. */
function output(program: string, args: string[], exitCodes: unknown[] = [0]): Promise<string> {
  return new Promise((resolve, reject) => {
    const options = { cwd: root, timeout: timeoutMs, maxBuffer: maxOutputBytes }
    execFile(program, args, options, (error, stdout) => {
      if (error === null || exitCodes.includes(error.code)) resolve(stdout)
      else reject(error.code === 'ENOENT' ? new Error(`${program} is not installed`) : error)
    })
  })
}

/** npm answers from its cache when the registry is unreachable, so each call gets an empty one. */
async function npm(...args: string[]): Promise<unknown> {
  const cache = await mkdtemp(join(tmpdir(), 'holdfast-npm-'))
  try {
    // Exit code 1 is either a list of outdated packages or an error, and the output tells which.
    const text = await output('npm', [...args, '--json', '--fetch-retries=0', '--cache', cache], [0, 1])
    const answer = JSON.parse(text || 'null')
    if (answer === null || answer.error?.summary !== undefined)
      throw new Error(`npm ${args.join(' ')} failed: ${answer?.error.summary ?? 'it printed no result'}`)
    return answer
  } finally {
    await rm(cache, { recursive: true, force: true })
  }
}

/** The published versions that match a range or a tag. */
export async function npmVersions(name: string, range: string): Promise<string[]> {
  return [await npm('view', `${name}@${range}`, 'version')].flat() as string[]
}

export interface NpmDependency {
  name: string
  /** The version in package.json. */
  wanted: string
  latest: string
  /** The section of package.json, such as `devDependencies`. */
  type: string
}

/** The direct dependencies of all workspaces that differ from their latest version, once for each workspace. */
export async function npmOutdated(): Promise<NpmDependency[]> {
  type Entry = Omit<NpmDependency, 'name'>
  // `npm outdated` skips packages that the registry answers with 404, so a wrong registry would look current.
  await npmVersions('typescript', 'latest')
  const answer = await npm('outdated', '--long', '--workspaces', '--include-workspace-root')
  return Object.entries(answer as Record<string, Entry | Entry[]>).flatMap(([name, entries]) =>
    [entries].flat().map((entry) => ({ ...entry, name })),
  )
}

export async function condaVersions(name: string): Promise<string[]> {
  const args = ['search', '--json', '--repodata-ttl', '0', '--override-channels', '-c', 'conda-forge', name]
  const found: { version: string }[] = JSON.parse(await output('micromamba', args)).result?.pkgs ?? []
  if (found.length === 0) throw new Error(`conda-forge lists no version of ${name}`)
  return found.map(({ version }) => version)
}

/** The versions that Debian 13 offers, in the order of `names`. */
export async function debianVersions(names: string[]): Promise<string[]> {
  return withApt(debianSources(), async ({ config }) => {
    const versions: string[] = []
    for (const name of names) {
      const record = await output('apt-cache', ['-c', config, 'show', '--no-all-versions', name])
      const version = /^Version: (.+)$/m.exec(record)?.[1]
      if (version === undefined) throw new Error(`Debian lists no version of ${name}`)
      versions.push(version)
    }
    return versions
  })
}

/** The code name of Debian's stable release. */
export async function debianStable(): Promise<string> {
  // Only the release file matters, and this component has the smallest package list.
  const source = debianSource(debianMirrors().main, 'stable', 'non-free-firmware')
  return withApt([source], async ({ config }) => {
    const names = await output('apt-get', ['-c', config, 'indextargets', '--format', '$(CODENAME)'])
    return names.split('\n')[0] as string
  })
}
