/**
 * Installs the packages of a release's lock file, without those of the admin UI. Most are the same in this checkout, so they are
 * hard links to its files. The others come from npm's cache or registry.
 */
import { execFile } from 'node:child_process'
import { readFileSync, statSync } from 'node:fs'
import { mkdir, symlink } from 'node:fs/promises'
import { dirname, join, relative } from 'node:path'
import { promisify } from 'node:util'
import { repoRoot } from '../source-files.ts'

type Dependencies = Record<string, string>

interface LockEntry {
  name?: string
  version?: string
  integrity?: string
  /** With `link`, the workspace's folder. */
  resolved?: string
  link?: true
  bin?: Record<string, string>
  os?: string | string[]
  cpu?: string | string[]
  dependencies?: Dependencies
  devDependencies?: Dependencies
  optionalDependencies?: Dependencies
  peerDependencies?: Dependencies
}
/** By path, such as `node_modules/a/node_modules/b`. */
type Lock = Record<string, LockEntry>

const run = promisify(execFile)
const readLock = (file: string): Lock => JSON.parse(readFileSync(file, 'utf8')).packages

export async function installPackages(root: string): Promise<void> {
  const lock = readLock(join(root, 'package-lock.json'))
  const installed = readLock(join(repoRoot, 'node_modules/.package-lock.json'))
  const packages = [...neededPackages(lock)].filter(([path]) => path.startsWith('node_modules/'))
  const linked = packages
    .map(([path]) => path)
    .filter((path) => path === topLevel(path) && !lock[path]?.link)
    .filter((path) => contentOf(lock, path) === contentOf(installed, path))
  // Hard links cannot cross file systems.
  const how =
    statSync(root).dev === statSync(join(repoRoot, 'node_modules')).dev ? '--link' : '--reflink=auto'
  if (linked.length > 0) await run('cp', ['--archive', how, '--parents', ...linked, root], { cwd: repoRoot })

  const missing = packages
    .filter(([path, { link }]) => !link && !linked.includes(topLevel(path)))
    .map(([path, entry]) => ({
      name: path.split('node_modules/').at(-1),
      ...entry,
      folder: join(root, path),
    }))
  const cache = (await run('npm', ['config', 'get', 'cache'], { cwd: root })).stdout.trim()
  const { extract } = await import(join(repoRoot, 'scripts/lib/clean-install.mjs'))
  await extract(missing, cache, {
    cwd: root,
    env: process.env,
    advice: 'check that npm can reach its registry',
  })

  const link = async (path: string, target: string) => {
    await mkdir(join(root, dirname(path)), { recursive: true })
    await symlink(relative(dirname(path), target), join(root, path))
  }
  for (const [path, entry] of packages) {
    if (entry.link) await link(path, entry.resolved ?? '')
    else if (path === topLevel(path))
      for (const [command, file] of Object.entries(entry.bin ?? {}))
        if (buildTools.includes(command)) await link(`node_modules/.bin/${command}`, join(path, file))
  }
}

/** The commands that the build of a release starts. */
const buildTools = ['tsc', 'prisma']

/** The packages that the root and the server's workspaces depend on, on this platform. */
function neededPackages(lock: Lock): Map<string, LockEntry> {
  const needed = new Map<string, LockEntry>()
  const allows = (values: string | string[] | undefined, value: string) =>
    [values ?? value].flat().includes(value)
  const visit = (path: string) => {
    const entry = lock[path]
    if (entry === undefined || needed.has(path) || path.endsWith('-musl')) return
    if (!allows(entry.os, process.platform) || !allows(entry.cpu, process.arch)) return
    needed.set(path, entry)
    const { dependencies, devDependencies, optionalDependencies, peerDependencies } = entry
    const names = { ...dependencies, ...devDependencies, ...optionalDependencies, ...peerDependencies }
    for (const name of Object.keys(names)) visit(resolve(lock, path, name))
  }
  for (const workspace of ['', 'apps/node', 'packages/api', 'packages/db']) visit(workspace)
  return needed
}

/** The path at which Node finds a dependency of the package at `from`. */
function resolve(lock: Lock, from: string, name: string): string {
  const path = join(from, 'node_modules', name)
  return path in lock || from === '.' ? path : resolve(lock, dirname(from), name)
}

const topLevel = (path: string): string => path.split('/node_modules/')[0] ?? path

/** The hashes of a top-level package and of the packages in its folder. */
const contentOf = (lock: Lock, top: string): string =>
  Object.entries(lock)
    .filter(([path]) => topLevel(path) === top)
    .map(([path, { integrity }]) => `${path} ${integrity}`)
    .toSorted()
    .join()
