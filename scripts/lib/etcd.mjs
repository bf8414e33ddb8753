// etcd 3.5, the Raft engine of a cluster. Debian 12 has only 3.4, so this fetches the package that Debian 13 offers today,
// which apt verifies with Debian's keys, and unpacks the program into .tools/etcd/DEBIAN-VERSION without installing it.
// No version is pinned, because Debian's mirrors drop a package when they replace it.
import { execFileSync, spawnSync } from 'node:child_process'
import {
  chmodSync,
  copyFileSync,
  existsSync,
  mkdirSync,
  readdirSync,
  renameSync,
  rmSync,
  statSync,
  writeFileSync,
} from 'node:fs'
import { dirname, join } from 'node:path'
import { debianSources, withApt } from './debian-apt.mjs'
import { must, StepError, step } from './run.mjs'

export const etcdPackage = 'etcd-server'
/** The oldest accepted patch release of 3.5. */
const minimumPatch = 16
/** A start that could not fetch etcd does not try again at once: a single node works without it. */
const retryAfterMs = 3_600_000
const remedy = `check that apt can reach a Debian mirror, or install etcd 3.5 (3.5.${minimumPatch} or newer) as /usr/bin/etcd`

/**
 * Fetches etcd unless the checkout or the machine has it.
 * @param options.required fail when it cannot be had; otherwise one line says so, and what to do
 * @throws StepError, when it is required
 */
export async function installEtcd(root, { required }) {
  if (fetchedEtcd(root) !== null || systemHasIt()) return
  const failed = join(root, '.tools/etcd/failed')
  try {
    if (!required && triedRecently(failed)) throw new StepError('the last attempt to fetch it failed')
    await fetchEtcd(root)
    rmSync(failed, { force: true })
  } catch (error) {
    if (!(error instanceof StepError)) throw error
    if (required)
      throw new StepError(`${error.message}\nthese tests need etcd: ${remedy}, then run this again`)
    if (!triedRecently(failed)) {
      mkdirSync(dirname(failed), { recursive: true })
      writeFileSync(failed, error.message)
    }
    console.warn(
      `Without etcd this node cannot be part of a cluster: ${remedy}. Until then it runs as a single node.`,
    )
  }
}

/** The path and Debian version of the newest fetched etcd, which is also the one that a node picks; null if there is none. */
export function fetchedEtcd(root) {
  const folder = join(root, '.tools/etcd')
  const [newest = null] = (existsSync(folder) ? readdirSync(folder) : [])
    // A Debian version has a revision, as in 3.5.16-4.
    .filter((version) => isAccepted(version) && version.includes('-'))
    .sort((a, b) => b.localeCompare(a, 'en', { numeric: true }))
    .map((version) => ({ version, program: join(folder, version, 'etcd') }))
    .filter(({ program }) => existsSync(program))
  return newest
}

/**
 * Fetches the newest etcd of `sources`, and returns it as `fetchedEtcd` does.
 * @param sources lines of sources.list
 * @throws StepError
 */
export function fetchEtcd(root, sources = debianSources()) {
  return step('Fetching etcd from Debian 13', () =>
    withApt(sources, async ({ folder, config }) => {
      await must('apt-get', ['-c', config, 'download', '-q', etcdPackage], {
        cwd: folder,
        advice: `${etcdPackage} could not be downloaded`,
      })
      const [file] = readdirSync(folder).filter((name) => name.endsWith('.deb'))
      const version = execFileSync('dpkg-deb', ['-f', file, 'Version'], { cwd: folder }).toString().trim()
      if (!isAccepted(version))
        throw new StepError(
          `Debian offers etcd ${version}, but Holdfast needs 3.5.${minimumPatch} or a later 3.5`,
        )
      await must('dpkg-deb', ['-x', file, 'unpacked'], {
        cwd: folder,
        advice: 'the package cannot be unpacked; check the free disk space',
      })
      const program = join(root, '.tools/etcd', version, 'etcd')
      copyAtomically(join(folder, 'unpacked/usr/bin/etcd'), program)
      return { version, program }
    }),
  )
}

function isAccepted(version) {
  return Number(/^3\.5\.(\d+)/.exec(version)?.[1]) >= minimumPatch
}

function triedRecently(file) {
  return Date.now() - (statSync(file, { throwIfNoEntry: false })?.mtimeMs ?? 0) < retryAfterMs
}

/** Debian 13 and later: the package may be installed already. */
function systemHasIt() {
  const { stdout } = spawnSync('/usr/bin/etcd', ['--version'], { encoding: 'utf8' })
  return isAccepted(/^etcd Version: (.*)$/m.exec(stdout ?? '')?.[1] ?? '')
}

/** Readers see either the old file or the whole new one. */
function copyAtomically(from, to) {
  const next = `${to}.${process.pid}`
  mkdirSync(dirname(to), { recursive: true })
  copyFileSync(from, next)
  chmodSync(next, 0o755)
  renameSync(next, to)
}
