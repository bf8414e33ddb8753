/**
 * Builds a published release from git history into .tools/releases/VERSION, with the release's own lock file and bundler
 * and without the admin UI. `node release-build.ts` builds every listed release.
 */
import { execFile } from 'node:child_process'
import { existsSync, readdirSync, readFileSync } from 'node:fs'
import { mkdir, rename, rm, symlink, writeFile } from 'node:fs/promises'
import { delimiter, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { repoRoot } from '../source-files.ts'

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

const buildsFolder = join(repoRoot, '.tools/releases')
const stampName = '.built-from'
const nodePath = `node_modules/node-linux-${process.arch}/bin/node`
const maxOutputBytes = 64 * 1024 ** 2

/** Returns the cached build, or builds it. Concurrent and interrupted calls are safe: a build appears by one rename. */
export async function buildRelease(release: Release): Promise<BuiltRelease> {
  const root = join(buildsFolder, release.version)
  if (!isBuilt(root, release)) {
    await requireCommit(release)
    await removeAbandonedBuilds()
    const staging = `${root}.building-${process.pid}`
    try {
      await rm(staging, { recursive: true, force: true })
      await buildInto(staging, release)
      if (existsSync(root) && !isBuilt(root, release)) await rm(root, { recursive: true, force: true })
      await rename(staging, root).catch((error) => {
        // Another process finished the same build first.
        if (!isBuilt(root, release)) throw error
      })
    } finally {
      await rm(staging, { recursive: true, force: true })
    }
  }
  return { ...release, root, program: join(root, 'bin/holdfast'), node: join(root, nodePath) }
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

async function removeAbandonedBuilds(): Promise<void> {
  await mkdir(buildsFolder, { recursive: true })
  for (const name of readdirSync(buildsFolder)) {
    const pid = /\.building-(\d+)$/.exec(name)?.[1]
    if (pid !== undefined && !existsSync(`/proc/${pid}`))
      await rm(join(buildsFolder, name), { recursive: true, force: true })
  }
}

async function buildInto(folder: string, { commit }: Release): Promise<void> {
  await mkdir(join(folder, '.tools'), { recursive: true })
  const archive = join(folder, 'sources.tar')
  await run('git', ['archive', '--output', archive, commit], repoRoot)
  // With the commit's own times a later file could look newer than the bundle, and bin/holdfast would run the sources.
  await run('tar', ['--extract', '--touch', '--no-same-owner', '--file', archive], folder)
  await rm(archive)
  const { cleanInstall } = await import(join(repoRoot, 'scripts/lib/clean-install.mjs'))
  await cleanInstall(folder, { env: inheritedEnv(), ui: false })
  const node = join(folder, nodePath)
  const path = [dirname(node), join(folder, 'node_modules/.bin'), process.env.PATH].join(delimiter)
  const database = join(folder, 'packages/db')
  // 0.1.0 bundles generated Prisma clients.
  if (JSON.parse(readFileSync(join(database, 'package.json'), 'utf8')).scripts?.generate !== undefined)
    await run(node, ['scripts/prisma.mjs', 'generate'], database, { PATH: path, CHECKPOINT_DISABLE: '1' })
  await run(node, ['scripts/lib/bundle.mjs', folder], folder, { PATH: path })
  await symlink('../../../etcd', join(folder, '.tools/etcd'))
  await writeFile(join(folder, stampName), commit)
}

/** `npm run` exports its settings, among them the folder of this checkout as the one to install into. */
const inheritedEnv = (): NodeJS.ProcessEnv =>
  Object.fromEntries(
    Object.entries(process.env).filter(([name]) => !/^npm_config_(local_)?prefix$/.test(name)),
  )

async function run(program: string, args: string[], cwd: string, env: NodeJS.ProcessEnv = {}): Promise<void> {
  await promisify(execFile)(program, args, {
    cwd,
    env: { ...inheritedEnv(), ...env },
    maxBuffer: maxOutputBytes,
  })
}

if (import.meta.main) for (const release of releases) await buildRelease(release)
