/**
 * Node.js needs libatomic, which a minimal Debian lacks. The package must install and update without a mirror, so it contains the
 * library instead of depending on it.
 */
import { execFileSync } from 'node:child_process'
import { cpSync, existsSync, globSync, mkdirSync, renameSync, rmSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'
import { debianSources, withApt } from '../../scripts/lib/debian-apt.mjs'
import { root } from '../../scripts/lib/prepare.mjs'

const library = 'libatomic.so.1'
/** The second package has the copyright file of the first. */
const packages = ['libatomic1', 'gcc-14-base']

/**
 * Copies the library beside the Node.js of a staged tree. The search path is relative, because an update runs from a copy of that folder.
 * @returns a root file system in which only the library's package is installed, for the licence notices and the SBOM
 */
export async function stageLibatomic(tree: string): Promise<string> {
  const system = join(root, '.tools/libatomic')
  if (!existsSync(system)) await download(system)
  const [source = library] = globSync(join(system, 'usr/lib/*', library))
  const node = join(tree, 'usr/lib/holdfast/node')
  cpSync(source, join(node, 'lib', library), { dereference: true })
  execFileSync('patchelf', ['--set-rpath', '$ORIGIN/../lib', join(node, 'bin/node')])
  return system
}

function download(system: string): Promise<void> {
  return withApt(debianSources(), async ({ folder, config }) => {
    const run = (program: string, ...args: string[]): string =>
      execFileSync(program, args, { cwd: folder, encoding: 'utf8', stdio: 'pipe' })
    const archiveOf = (name: string): string => globSync(`${name}_*.deb`, { cwd: folder })[0] ?? name
    run('apt-get', '-c', config, 'download', '-q', ...packages)
    const partial = `${system}.${process.pid}`
    mkdirSync(join(partial, 'var/lib/dpkg'), { recursive: true })
    for (const name of packages) run('dpkg-deb', '--extract', archiveOf(name), partial)
    const control = run('dpkg-deb', '--field', archiveOf('libatomic1'))
    writeFileSync(join(partial, 'var/lib/dpkg/status'), `${control}Status: install ok installed\n`)
    // Two builds may run at once.
    if (existsSync(system)) rmSync(partial, { recursive: true })
    else renameSync(partial, system)
  })
}
