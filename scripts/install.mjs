// The postinstall script: builds the product when npm installs Holdfast from a git URL or a tarball. It does nothing
// in a checkout. It and its imports are JavaScript, because Node does not strip types below node_modules.
//
// The package holds sources only: ignore-scripts in .npmrc also disables prepack and prepare, so `npm pack` cannot build.
// Three things in package.json serve this script:
// - "main" names package-lock.json, because npm packs the main file always and a lock file otherwise never.
// - "files" lists the inputs of the build.
// - The root has no dependencies except devDependencies: npm would unpack them into a folder that its nested install of
//   a git URL replaces at the same time (lib/git-install.mjs).
import { cpSync, mkdtempSync, renameSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { basename, dirname, join } from 'node:path'
import { removeLinkToClone } from './lib/git-install.mjs'
import { root } from './lib/prepare.mjs'
import { run, StepError } from './lib/run.mjs'

/**
 * Settings that the calling npm exports and that would redirect or break the build's own `npm ci`. Registry, proxy and
 * cache settings are kept.
 */
const outerSetting =
  /^npm_config_(global|location|(global_|local_)?prefix|force|omit|install_(links|strategy)|bin_links|package_lock|workspaces?|(strict_)?allow_scripts)$/i

try {
  if (basename(dirname(root)) === 'node_modules') await install()
  else removeLinkToClone(root, process.env)
} catch (error) {
  console.error(error instanceof StepError ? error.message : error)
  process.exit(1)
}

/** Builds in a temporary copy, because Node does not strip types below node_modules, and the build imports TypeScript. */
async function install() {
  const dist = join(root, 'dist')
  const staged = join(root, 'dist-next')
  const copy = mkdtempSync(join(tmpdir(), 'holdfast-build-'))
  // Ctrl-C also reaches the build and ends it; this process stays to remove the copy.
  process.on('SIGINT', () => {})
  try {
    const skipped = [dist, staged, join(root, 'node_modules')]
    cpSync(root, copy, { recursive: true, filter: (path) => !skipped.includes(path) })
    const { status } = await run(process.execPath, ['scripts/lib/build-installation.mjs', staged], {
      cwd: copy,
      env: Object.fromEntries(Object.entries(process.env).filter(([name]) => !outerSetting.test(name))),
      show: true,
    })
    if (status !== 0) {
      throw new StepError(
        `Holdfast could not be built. The build needs npm's registry and 2 GB of free space in ${tmpdir()} (set TMPDIR to use another folder).`,
      )
    }
    // The command takes dist for a complete installation, so it appears by a rename.
    rmSync(dist, { recursive: true, force: true })
    renameSync(staged, dist)
    console.log('Holdfast is installed.')
  } finally {
    for (const folder of [copy, staged]) rmSync(folder, { recursive: true, force: true })
  }
}
