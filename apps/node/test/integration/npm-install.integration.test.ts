/**
 * `npm install --global` from a git URL and from a tarball, with the machine's own Node and npm. Each install builds the
 * product from a snapshot of the working tree, so the checkout's build is not touched. Needs root and npm's registry.
 */
import { execFile } from 'node:child_process'
import {
  chmodSync,
  chownSync,
  cpSync,
  existsSync,
  mkdirSync,
  mkdtempSync,
  readdirSync,
  readlinkSync,
  realpathSync,
  rmSync,
  writeFileSync,
} from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { promisify } from 'node:util'
import { afterAll, beforeAll, expect, test } from 'vitest'
import { version } from '../../src/platform/version.ts'
import { Daemon, holdfast, pinnedNode } from '../node-process.ts'
import { repoRoot } from '../source-files.ts'

/** Hang guard for one install, which downloads the packages and builds the UI while other tests run. */
const installGuardMs = 1_800_000
const nobodyId = 65_534
const tarball = `holdfast-${version}.tgz`

/** On disk: a build and npm's cache together could fill the tests' temporary folder in memory. */
let work: string
const inWork = (...path: string[]) => join(work, ...path)

/** Runs a program as from a user's shell, without the checkout's Node, tools and npm settings. */
async function shell(cwd: string, ...words: string[]): Promise<string> {
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(npm_(?!config_.*(registry|proxy))|NODE_(ENV|COMPILE_CACHE)$|GIT_|VITEST)/.test(name),
  )
  const path = (process.env.PATH ?? '').split(delimiter).filter((entry) => !entry.includes('/node_modules/'))
  const env = {
    ...Object.fromEntries(inherited),
    PATH: path.join(delimiter),
    TMPDIR: inWork('tmp'),
    npm_config_cache: inWork('cache'),
  }
  // timeout(1) ends the whole process group, including the nested npm and the build.
  const guarded = ['--kill-after=30', String(installGuardMs / 1000), ...words]
  return (await promisify(execFile)('timeout', guarded, { cwd, env, maxBuffer: 2 ** 24 })).stdout
}

const install = (prefix: string, ...source: string[]) =>
  shell(work, 'npm', 'install', '--global', '--prefix', inWork(prefix), ...source)

/** Commits the working tree's content, including uncommitted changes, to a new repository. */
async function snapshot(to: string): Promise<void> {
  const listed = await shell(repoRoot, 'git', 'ls-files', '-z', '--cached', '--others', '--exclude-standard')
  for (const file of listed.split('\0'))
    if (file !== '' && existsSync(join(repoRoot, file))) cpSync(join(repoRoot, file), join(to, file))
  const git = ['git', '-c', 'user.name=Test', '-c', 'user.email=test@example.invalid']
  await shell(to, ...git, 'init')
  await shell(to, ...git, 'add', '--all')
  await shell(to, ...git, 'commit', '--quiet', '--no-gpg-sign', '--no-verify', '--message', 'Snapshot')
}

async function pack(): Promise<{ integrity: string }> {
  const [{ integrity }] = JSON.parse(await shell(inWork('repository'), 'npm', 'pack', '--json'))
  return { integrity }
}

let packed: Record<'fresh' | 'afterBuild', { integrity: string }>

beforeAll(async () => {
  work = realpathSync(mkdtempSync('/var/tmp/holdfast-install-'))
  chmodSync(work, 0o755)
  mkdirSync(inWork('tmp'))
  await snapshot(inWork('repository'))
  await install('git', `git+file://${inWork('repository')}`)

  const fresh = await pack()
  const buildResults = [
    'apps/node/dist/bundle/main.mjs',
    'apps/admin/out/index.html',
    'apps/admin/.next/BUILD_ID',
    'apps/admin/next-env.d.ts',
    'apps/admin/node_modules/nested/index.js',
    '.tools/etcd/failed',
    '.holdfast/node.db',
  ]
  for (const file of buildResults.map((path) => inWork('repository', path))) {
    mkdirSync(dirname(file), { recursive: true })
    writeFileSync(file, 'outdated')
  }
  packed = { fresh, afterBuild: await pack() }
  await install('tarball', inWork('repository', tarball))
  await install('unbuilt', '--ignore-scripts', inWork('repository', tarball))

  for (const folder of ['repository', 'cache']) rmSync(inWork(folder), { recursive: true })
}, 2.5 * installGuardMs)

afterAll(() => rmSync(work, { recursive: true, force: true }))

test('the tarball is the same with and without an earlier build', () => {
  expect(packed.afterBuild).toEqual(packed.fresh)
})

test('an install removes its build folder', () => {
  expect(readdirSync(inWork('tmp')).filter((name) => name.startsWith('holdfast-'))).toEqual([])
})

test('after --ignore-scripts the command fails and names the script that finishes the install', async () => {
  const { code, stderr } = await holdfast(['--version'], { program: [inWork('unbuilt/bin/holdfast')] })
  const script = inWork('unbuilt/lib/node_modules/holdfast/scripts/install.mjs')
  expect(code).toBe(1)
  expect(stderr).toContain(`node '${script}'`)
  expect(existsSync(script)).toBe(true)
})

test.each(['git', 'tarball'])(
  'the %s install serves an unprivileged user without a network',
  async (prefix) => {
    const home = inWork(`home-${prefix}`)
    mkdirSync(home)
    chownSync(home, nobodyId, nobodyId)
    const passwordFile = join(home, 'password')
    writeFileSync(passwordFile, 'correct-horse-battery', { mode: 0o644 })
    const program = [
      ...['setpriv', `--reuid=${nobodyId}`, `--regid=${nobodyId}`, '--clear-groups', '--pdeathsig=KILL'],
      ...['env', '--ignore-environment', `--chdir=${home}`, `HOME=${home}`, 'PATH=/usr/bin:/bin'],
      inWork(prefix, 'bin/holdfast'),
    ]
    const loopbackOnly = ['unshare', '--net', 'sh', '-c', 'ip link set lo up && exec "$@"', 'sh']
    let within = loopbackOnly
    const run = async (...args: string[]) => {
      const { code, stdout, stderr } = await holdfast(args, { program, within })
      expect(code, stderr).toBe(0)
      return stdout
    }

    expect(await run('--version')).toContain(version)
    const names = ['--facility', 'Kaldvik', '--node', 'tower-1', '--admin', 'ingrid']
    await run('init', '--data', 'data', ...names, '--admin-password-file', passwordFile)

    const daemon = new Daemon('data', ['--port', '7443'], { program, within })
    try {
      await daemon.started()
      within = ['nsenter', `--net=/proc/${daemon.pid}/ns/net`]
      const node = readlinkSync(`/proc/${daemon.pid}/exe`)
      expect(node).toContain(inWork(prefix))
      expect(await shell(work, node, '--version')).toBe(await shell(work, pinnedNode, '--version'))

      const url = 'https://localhost:7443'
      const curl = [...within, 'curl', '--silent', '--show-error', '--fail', '--insecure', '--noproxy', '*']
      const get = (...paths: string[]) =>
        shell(work, ...curl, '--fail-early', ...paths.map((path) => url + path))
      for (const page of ['/', '/login']) {
        const assets = new Set((await get(page)).match(/\/_next\/static\/[^"\\]+\.(js|css)/g))
        expect([...assets].join(' ')).toMatch(/\.js\b.*\.css\b|\.css\b.*\.js\b/)
        await get(...assets)
      }
      expect(await get('/sdk/')).toContain(`holdfast-client-${version}.js`)
      await get(`/sdk/holdfast-client-${version}.js`, `/sdk/holdfast-client-${version}.tgz`)
      await get('/sdk/holdfast-client.js', '/sdk/holdfast-client-0.2.0.js', '/sdk/holdfast-client-0.2.0.tgz')

      const fingerprint = /CA fingerprint\s+(\S+)/.exec(daemon.log)?.[1] ?? ''
      const who = ['--url', url, '--user', 'ingrid', '--password-file', passwordFile]
      await run('login', ...who, '--fingerprint', fingerprint)
      await run('channel', 'create', 'traffic', '--kind', 'group')
      expect(await run('send', 'traffic', 'Aurelia Star abeam')).toBe('1\n')

      await run('cluster', 'create', '--address', '127.0.0.1', '--password-file', passwordFile)
      expect(await run('send', 'traffic', 'Stored through etcd')).toBe('2\n')
      expect(JSON.parse(await run('cluster', 'status', '--json'))).toMatchObject({ mode: 'cluster' })
    } finally {
      await daemon.end('SIGTERM')
    }
  },
)
