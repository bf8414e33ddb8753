// Brings a checkout into the state in which it runs: packages, etcd, the daemon's bundle, admin UI. Each part is made only
// when its sources changed, so that asking again costs milliseconds.
import { spawn } from 'node:child_process'
import { existsSync, readFileSync, rmSync, utimesSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { fileURLToPath } from 'node:url'
import { cleanInstall } from './clean-install.mjs'
import { installEtcd } from './etcd.mjs'
import { fingerprint, Stamp } from './fingerprint.mjs'
import { allFinished, must, StepError, step } from './run.mjs'

const requiredNode = 26
if (Number.parseInt(process.versions.node, 10) < requiredNode) {
  console.error(`Holdfast needs Node.js ${requiredNode} or later, but this is ${process.version}.`)
  process.exit(1)
}

export const root = dirname(dirname(dirname(fileURLToPath(import.meta.url))))
const binFolder = join(root, 'node_modules/.bin')
/**
 * The exact Node.js that ships with the product and runs its tests. A package for this kind of machine brings it.
 */
export const pinnedNode = join(root, `node_modules/node-linux-${process.arch}/bin/node`)

/** The environment for tools of the workspace: the pinned Node first, no reports to their makers. */
export function toolEnv() {
  const env = {
    ...process.env,
    PATH: [dirname(pinnedNode), binFolder, process.env.PATH].join(delimiter),
    NEXT_TELEMETRY_DISABLED: '1',
    CHECKPOINT_DISABLE: '1',
  }
  // Next refuses to build for production when this says otherwise.
  delete env.NODE_ENV
  return env
}

/**
 * Makes whatever is missing or outdated.
 * @param options.admin build the admin UI too
 * @param options.etcd whether there must be an etcd; otherwise a line says what a node cannot do without it
 * @param options.background return when a node can serve, and finish the UI in a process that ends with this one
 * @param options.finish whether to finish the UI with the manual and the Brotli copies, which a node can serve without
 */
export async function prepare({ admin = true, etcd = false, background = false, finish = true } = {}) {
  await allFinished([
    installPackages().then(() => allFinished([bundleDaemon(), admin && exportUi()])),
    installEtcd(root, { required: etcd }),
  ])
  if (admin && finish) await finishUi({ background })
}

export async function installPackages() {
  if (packagesCurrent()) return
  await step('Installing packages (first run only)', () => cleanInstall(root, { env: npmEnv() }))
  if (!existsSync(pinnedNode)) {
    throw new StepError(
      `npm installed no Node binary for ${process.platform}-${process.arch}: Holdfast runs on linux-x64 and linux-arm64`,
    )
  }
}

/**
 * npm writes node_modules/.package-lock.json last: when it names every package of package-lock.json in the same
 * version, the packages are complete, however they were installed.
 */
function packagesCurrent() {
  const wanted = readPackages(join(root, 'package-lock.json'))
  const installed = readPackages(join(root, 'node_modules/.package-lock.json'))
  if (!wanted) throw new StepError(`package-lock.json is missing in ${root}: check the file out again`)
  if (!installed || !existsSync(pinnedNode)) return false
  return Object.entries(wanted).every(([path, entry]) => {
    if (!path.startsWith('node_modules/')) return true
    const there = installed[path]
    // Packages for other kinds of machine are left out by npm.
    if (!there) return entry.optional === true
    return there.version === entry.version && there.integrity === entry.integrity
  })
}

function readPackages(file) {
  try {
    return JSON.parse(readFileSync(file, 'utf8')).packages ?? null
  } catch {
    return null
  }
}

/** npm must not run on the Node that it is about to replace. */
function npmEnv() {
  const path = (process.env.PATH ?? '')
    .split(delimiter)
    .filter((entry) => entry !== binFolder && entry !== dirname(pinnedNode))
  return { ...process.env, PATH: path.join(delimiter) }
}

export const runNode = (...args) =>
  must(pinnedNode, args, { cwd: root, env: toolEnv(), advice: 'fix the error above, then run this again' })

export async function bundleDaemon() {
  await whenChanged({
    name: 'daemon',
    sources: [
      'apps/node/src',
      'apps/node/package.json',
      'packages/api',
      'packages/db',
      'package-lock.json',
      'scripts/lib/bundle.mjs',
      'scripts/lib/bundler',
      'scripts/lib/released-sdks.ts',
      'scripts/lib/result-schemas.mjs',
      'scripts/lib/sdk.mjs',
      'docs/reference/sdk.md',
      'docs/reference/client-protocol.md',
    ],
    results: ['apps/node/dist/bundle/main.mjs', 'apps/node/dist/sdk/index.html'],
    title: 'Bundling the daemon',
    work: () => runNode('scripts/lib/bundle.mjs', root),
  })
}

export async function buildAdmin() {
  await exportUi()
  await finishUi({ background: false })
}

async function exportUi() {
  await whenChanged({
    name: 'admin',
    sources: [
      'apps/admin',
      'packages/api',
      'package-lock.json',
      'tsconfig.base.json',
      'scripts/lib/compress-ui.mjs',
      'scripts/lib/emoji-data.ts',
    ],
    results: ['apps/admin/out/index.html'],
    title: 'Building the admin UI',
    work: (sum) =>
      must('npm', ['run', 'build', '--workspace', '@holdfast/admin'], {
        cwd: root,
        // The same sources make the same files: Next would draw a name for each build.
        env: { ...toolEnv(), HOLDFAST_BUILD_ID: sum.slice(0, 20) },
        advice: 'fix the error above, then run this again',
      }),
  })
}

export const manual = {
  name: 'manual',
  sources: ['apps/admin/manual', 'apps/admin/app/palette.css', 'docs', 'CHANGELOG.md', 'package-lock.json'],
  withDocuments: true,
  results: ['apps/admin/manual/dist/index.html'],
}
/** Exists only in a finished UI. */
export const servedManual = join(root, 'apps/admin/out/manual')

export const isUiFinished = () =>
  existsSync(servedManual) && new Stamp(root, manual.name).matches(fingerprint(root, manual.sources, manual))

async function finishUi({ background }) {
  const stamp = new Stamp(root, manual.name)
  if (isUiFinished()) return
  rmSync(servedManual, { recursive: true, force: true })
  // `npm test` may arrive here while the background process of `npm start` still runs.
  const locked = ['--no-fork', `${stamp.file}.lock`, pinnedNode, 'scripts/lib/finish-ui.ts']
  if (!background)
    return must('flock', locked, {
      cwd: root,
      show: true,
      advice: 'fix the error above, then run this again',
    })
  spawn('setpriv', ['--pdeathsig=TERM', 'nice', '-n', '19', 'flock', ...locked], {
    cwd: root,
    stdio: ['ignore', process.stderr, process.stderr],
  }).on('error', (error) => console.error(`Cannot build the manual (${error.message}): run npm run build.`))
}

export async function whenChanged({ name, sources, withDocuments = false, results, title, work }) {
  const stamp = new Stamp(root, name)
  const lookedAt = new Date()
  const sum = fingerprint(root, sources, { withDocuments })
  if (stamp.matches(sum) && results.every((path) => existsSync(join(root, path)))) {
    // Git gives files that it writes again a new time, and bin/holdfast runs sources that are newer than the bundle.
    for (const path of results) utimesSync(join(root, path), lookedAt, lookedAt)
    return
  }
  stamp.clear()
  await step(title, () => work(sum))
  stamp.write(sum)
}
