/** Bundles the service worker and the timer worker into a finished export: `node service-worker/build.ts FOLDER`. */
import { join } from 'node:path'
import { build } from 'esbuild'
import { listBuildFiles } from './build-files.ts'

const [folder = 'out'] = process.argv.slice(2)
const options = { bundle: true, minify: true, target: 'es2022' }

// First, so that it is among the cached files.
await build({
  ...options,
  entryPoints: [join(import.meta.dirname, 'timer-worker.ts')],
  outfile: join(folder, 'timer-worker.js'),
})

const files = listBuildFiles(folder, process.env.HOLDFAST_BUILD_ID ?? 'development')

await build({
  entryPoints: [join(import.meta.dirname, 'worker.ts')],
  outfile: join(folder, 'sw.js'),
  ...options,
  define: { buildFiles: JSON.stringify(files) },
})
