/**
 * Builds a published release from git history into .tools/releases/VERSION, with the release's own lock file and bundler
 * and without the admin UI. `node release-build.ts` builds the latest release.
 */
import { execFile, spawn } from 'node:child_process'
import { once } from 'node:events'
import { existsSync, readFileSync } from 'node:fs'
import { mkdir, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { delimiter, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { repoRoot } from '../source-files.ts'
import { installPackages } from './release-packages.ts'

export interface Release {
  version: string
  /** The full hash. */
  commit: string
}

export interface BuiltRelease extends Release {
  /** The release's checkout, with its packages installed. */
  root: string
  /** Its bin/holdfast. */
  program: string
  /** The Node that it pins. */
  node: string
}

export const releasesFile = join(import.meta.dirname, 'releases.json')
/** Every published release, oldest first. */
export const releases: Release[] = JSON.parse(readFileSync(releasesFile, 'utf8'))
/** The release whose programs must keep working, and the only one that may run beside this version. */
export const latestRelease = releases.at(-1) as Release

const buildsFolder = join(repoRoot, '.tools/releases')
const stampName = '.built-from'
const nodePath = `node_modules/node-linux-${process.arch}/bin/node`
const maxOutputBytes = 64 * 1024 ** 2

/** Returns the cached build, or builds it. A concurrent call waits for that build, and an interrupted one leaves none. */
export async function buildRelease(release: Release): Promise<BuiltRelease> {
  const root = join(buildsFolder, release.version)
  if (!isBuilt(root, release)) {
    await mkdir(buildsFolder, { recursive: true })
    using _lock = await lock(`${root}.lock`)
    if (!isBuilt(root, release)) {
      await requireCommit(release)
      const staging = `${root}.building`
      await rm(staging, { recursive: true, force: true })
      await buildInto(staging, release)
      await rm(root, { recursive: true, force: true })
      await rename(staging, root)
    }
  }
  return { ...release, root, program: join(root, 'bin/holdfast'), node: join(root, nodePath) }
}

/** A child process holds the lock until its input closes, which also happens if this process is killed. */
async function lock(file: string): Promise<Disposable> {
  const holder = spawn('flock', [file, 'sh', '-c', 'echo && cat'], { stdio: ['pipe', 'pipe', 'inherit'] })
  const failed = once(holder, 'exit').then(() => Promise.reject(new Error(`Cannot lock ${file}.`)))
  await Promise.race([once(holder.stdout, 'data'), failed])
  return { [Symbol.dispose]: () => void holder.stdin.end() }
}

function isBuilt(root: string, { commit }: Release): boolean {
  const stamp = join(root, stampName)
  return existsSync(stamp) && readFileSync(stamp, 'utf8') === commit
}

async function requireCommit({ version, commit }: Release): Promise<void> {
  await run('git', ['cat-file', '-e', `${commit}^{commit}`], repoRoot).catch((cause) => {
    throw new Error(
      `Cannot build release ${version}: commit ${commit} is not in this checkout's git history. ` +
        'In a shallow clone, run `git fetch --unshallow`.',
      { cause },
    )
  })
}

async function buildInto(folder: string, { commit }: Release): Promise<void> {
  await mkdir(join(folder, '.tools'), { recursive: true })
  const archive = join(folder, 'sources.tar')
  await run('git', ['archive', '--output', archive, commit], repoRoot)
  // With the commit's own times a later file could look newer than the bundle, and bin/holdfast would run the sources.
  await run('tar', ['--extract', '--touch', '--no-same-owner', '--file', archive], folder)
  await rm(archive)
  await installPackages(folder)
  const node = join(folder, nodePath)
  const path = [dirname(node), join(folder, 'node_modules/.bin'), process.env.PATH].join(delimiter)
  await run(node, ['scripts/lib/bundle.mjs', folder], folder, { PATH: path })
  await symlink('../../../etcd', join(folder, '.tools/etcd'))
  await writeFile(join(folder, stampName), commit)
}

async function run(program: string, args: string[], cwd: string, env: NodeJS.ProcessEnv = {}): Promise<void> {
  await promisify(execFile)(program, args, {
    cwd,
    env: { ...process.env, ...env },
    maxBuffer: maxOutputBytes,
  })
}

if (import.meta.main) await buildRelease(latestRelease)
