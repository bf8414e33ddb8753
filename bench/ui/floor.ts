/** The floor of the chat's start: a bare page, exported by the same Next.js and served by the same node. */
import { execFileSync } from 'node:child_process'
import { cpSync, writeFileSync } from 'node:fs'
import { join } from 'node:path'

const root = join(import.meta.dirname, '../..')
/** Inside the repository, so that the build finds its packages. */
const project = join(root, 'bench/out/ui-floor')

/** Fills `folder` with the built UI and the page `/floor`. */
export function buildUiWithFloor(folder: string): void {
  cpSync(join(import.meta.dirname, 'floor'), project, { recursive: true })
  const config = { output: 'export', typescript: { ignoreBuildErrors: true }, turbopack: { root } }
  writeFileSync(join(project, 'next.config.mjs'), `export default ${JSON.stringify(config)}`)
  const env = { ...process.env, NEXT_TELEMETRY_DISABLED: '1' }
  const run = (script: string, argument: string) =>
    execFileSync(process.execPath, [join(root, script), argument], { cwd: project, env })
  run('node_modules/next/dist/bin/next', 'build')
  run('scripts/lib/compress-ui.mjs', 'out')
  cpSync(join(root, 'apps/admin/out'), folder, { recursive: true })
  cpSync(join(project, 'out'), folder, { recursive: true, force: false })
}
