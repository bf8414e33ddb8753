/** Runs the appliance builders of a published release in a temporary checkout of its commit. */
import { execFileSync } from 'node:child_process'
import { mkdirSync, rmSync, symlinkSync, writeFileSync } from 'node:fs'
import { basename, dirname, join } from 'node:path'
import semver from 'semver'
import type { Release } from '../../apps/node/test/compat/release-build.ts'
import { fetchEtcd, fetchedEtcd } from '../../scripts/lib/etcd.mjs'
import { repoRoot } from './programs.ts'

interface Checkout extends Disposable {
  /** Runs the release's scripts/appliance.mjs, with this checkout's etcd. */
  build(...args: string[]): void
}

/** @param keys the folder of the release keys; without it, the build creates its own */
export async function checkOutRelease(
  { version, commit }: Release,
  cwd: string,
  keys?: string,
): Promise<Checkout> {
  const remove = () => rmSync(cwd, { recursive: true, force: true })
  remove()
  mkdirSync(cwd, { recursive: true })
  const inherited = Object.entries(process.env).filter(
    ([name]) => !/^(npm_config_.*prefix|NODE_ENV)$/.test(name),
  )
  const env = { ...Object.fromEntries(inherited), ...(keys && { HOLDFAST_KEYS: keys }) }
  const run = (program: string, ...args: string[]) =>
    execFileSync(program, args, { cwd, env, stdio: 'inherit' })
  run('git', 'clone', '--quiet', '--no-checkout', repoRoot, '.')
  run('git', 'checkout', '--quiet', commit)
  await shareEtcd(cwd, version)
  return {
    build: (...args) => void run(process.execPath, 'scripts/appliance.mjs', ...args),
    [Symbol.dispose]: remove,
  }
}

async function shareEtcd(checkout: string, version: string): Promise<void> {
  const folder = dirname((fetchedEtcd(repoRoot) ?? (await fetchEtcd(repoRoot))).program)
  mkdirSync(join(checkout, '.tools'))
  symlinkSync(dirname(folder), join(checkout, '.tools/etcd'))
  // Releases up to 0.4.0 download a pinned revision of etcd, which Debian's mirrors drop when they replace it.
  if (semver.gt(version, '0.4.0')) return
  writeFileSync(
    join(checkout, 'scripts/lib/etcd.mjs'),
    `export const version = '${basename(folder)}'\nexport async function installEtcd() {}\n`,
  )
}
