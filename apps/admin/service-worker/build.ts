/** Bundles the service worker into a finished export: `node service-worker/build.ts FOLDER`. */
import { join } from 'node:path'
import { build } from 'esbuild'
import { listBuildFiles } from './build-files.ts'

const [folder = 'out'] = process.argv.slice(2)
const files = listBuildFiles(folder, process.env.HOLDFAST_BUILD_ID ?? 'development')

await build({
  entryPoints: [join(import.meta.dirname, 'worker.ts')],
  outfile: join(folder, 'sw.js'),
  bundle: true,
  minify: true,
  target: 'es2022',
  define: { buildFiles: JSON.stringify(files) },
})
