// Produces the same node_modules as `npm ci`, without its 2 main costs. Runs without packages.
// 1. The lock file names no registry, so npm would download every package's version list to find its tarball. npm therefore
//    runs in a staging folder, on a copy of the lock file with the tarball URLs of the configured registry.
// 2. npm extracts files slowly. The copy replaces the largest packages with a placeholder; meanwhile `npm cache add` downloads
//    them, and tar extracts them after a check against the lock file's hash.
// 3. The finished folder is renamed into place.
// After any failure, such as a registry with other URLs, plain `npm ci` runs instead.
import { execFileSync } from 'node:child_process'
import { createHash } from 'node:crypto'
import {
  cpSync,
  createReadStream,
  existsSync,
  mkdirSync,
  readdirSync,
  readFileSync,
  renameSync,
  rmSync,
  symlinkSync,
  writeFileSync,
} from 'node:fs'
import { basename, join } from 'node:path'
import { allFinished, must } from './run.mjs'

/** Together, these hold 3 quarters of the files. */
const largePackages = [
  ...['tokens', 'icons', 'core', 'table', 'styles'].map((name) => `@patternfly/react-${name}`),
  'next',
  `node-linux-${process.arch}`,
  `@biomejs/cli-linux-${process.arch}`,
  'kubernetes-models',
]
/** Build and test tools are needed whatever NODE_ENV says. --ignore-scripts repeats .npmrc, which npm leaves out of a tarball. */
const ciFlags = ['--include=dev', '--include=optional', '--ignore-scripts', '--no-audit', '--no-fund']
const advice = 'check that npm can reach its registry (npm ping), then run this again'

/**
 * @param {string} root the folder of package-lock.json
 * @param {{ env: NodeJS.ProcessEnv }} options
 */
export async function cleanInstall(root, { env }) {
  const ci = ['ci', ...ciFlags]
  const staging = join(root, '.tools/install')
  try {
    rmSync(staging, { recursive: true, force: true })
    await installStaged({ root, staging, env, ci, large: largePackages })
    if (existsSync(join(root, 'node_modules')))
      renameSync(join(root, 'node_modules'), join(staging, 'previous'))
    renameSync(join(staging, 'node_modules'), join(root, 'node_modules'))
  } catch (error) {
    if (error.interrupted) throw error
    console.warn(
      `The fast installation failed (${/npm (?:error|ERR!) (.*)/.exec(error.message)?.[1] ?? error.message.trim()}). Running npm ci instead.`,
    )
    await must('npm', ci, { cwd: root, env, advice })
  } finally {
    rmSync(staging, { recursive: true, force: true })
  }
}

async function installStaged({ root, staging, env, ci, large }) {
  const lock = readJson(join(root, 'package-lock.json'))
  const paths = Object.keys(lock.packages)
  if (paths.some((path) => path.indexOf('node_modules/') > 0))
    throw new Error('a workspace has its own node_modules')
  const settings = JSON.parse(execFileSync('npm', ['config', 'list', '--json'], { cwd: root, env }))
  const extracted = large
    .map((name) => ({ ...lock.packages[`node_modules/${name}`], name, folder: join(staging, 'large', name) }))
    .filter(({ integrity }) => integrity?.startsWith('sha512-'))

  const manifests = paths
    .filter((path) => !path.startsWith('node_modules/'))
    .map((path) => join(path, 'package.json'))
  for (const file of [...manifests, '.npmrc'])
    if (existsSync(join(root, file))) cpSync(join(root, file), join(staging, file))
  execFileSync('tar', ['-czf', 'placeholder.tgz', './package.json'], { cwd: staging })
  const packages = withTarballUrls(lock.packages, settings)
  for (const { name } of extracted)
    Object.assign(packages[`node_modules/${name}`], {
      resolved: 'file:placeholder.tgz',
      integrity: undefined,
    })
  writeFileSync(join(staging, 'package-lock.json'), JSON.stringify({ ...lock, packages }))

  await allFinished([
    must('npm', [...ci, '--prefer-offline'], { cwd: staging, env, advice }),
    extract(extracted, settings.cache, { cwd: root, env, advice }),
  ])

  const modules = join(staging, 'node_modules')
  for (const { name, folder, bin = {} } of extracted) {
    // Entry by entry, because npm may have installed nested packages there.
    for (const entry of readdirSync(folder)) renameSync(join(folder, entry), join(modules, name, entry))
    for (const [command, file] of Object.entries(bin))
      symlinkSync(join('..', name, file), join(modules, '.bin', command))
  }
  // npm trusts its record of the installed packages only if no package is newer.
  const record = readJson(join(modules, '.package-lock.json'))
  for (const path of Object.keys(record.packages)) record.packages[path] = lock.packages[path]
  writeFileSync(join(modules, '.package-lock.json'), JSON.stringify(record))
}

/** Copies a lock file's `packages`, adding the conventional tarball URL to each package from a registry. */
export function withTarballUrls(packages, settings) {
  const copy = structuredClone(packages)
  for (const [path, entry] of Object.entries(copy)) {
    if (!entry.integrity) continue
    const name = entry.name ?? path.split('node_modules/').at(-1)
    const registry = settings[`${name.split('/')[0]}:registry`] ?? settings.registry
    entry.resolved ??= `${registry.replace(/\/$/, '')}/${name}/-/${basename(name)}-${entry.version}.tgz`
  }
  return copy
}

/** Extracts each package from npm's content-addressed cache into its `folder`. */
export async function extract(packages, cache, options) {
  const tarballOf = (integrity) => {
    const hex = Buffer.from(integrity.slice('sha512-'.length), 'base64').toString('hex')
    return join(cache, '_cacache/content-v2/sha512', hex.slice(0, 2), hex.slice(2, 4), hex.slice(4))
  }
  const missing = packages.filter(({ integrity }) => !existsSync(tarballOf(integrity)))
  if (missing.length > 0)
    await must('npm', ['cache', 'add', ...missing.map(({ name, version }) => `${name}@${version}`)], options)
  for (const { name, integrity, folder } of packages) {
    const hash = createHash('sha512')
    for await (const chunk of createReadStream(tarballOf(integrity), { highWaterMark: 2 ** 20 }))
      hash.update(chunk)
    if (`sha512-${hash.digest('base64')}` !== integrity)
      throw new Error(`${name} does not match its hash in the lock file`)
    mkdirSync(folder, { recursive: true })
    const flags = ['--strip-components=1', '--touch', '--no-same-owner', '--no-same-permissions']
    await must('tar', ['-xzf', tarballOf(integrity), '-C', folder, ...flags], {
      advice: 'check the free disk space',
    })
  }
}

const readJson = (file) => JSON.parse(readFileSync(file, 'utf8'))
