// `npm run test:drill`: installs missing programs, builds the product and runs the alarm drill.
import { installCondaPrograms } from './lib/conda.mjs'
import { installPrograms } from './lib/debian.mjs'
import { prepare, root } from './lib/prepare.mjs'
import { StepError } from './lib/run.mjs'
import { runDrill } from './lib/runners.mjs'

try {
  await installPrograms(['drill'])
  await prepare({ admin: true, etcd: true })
  await installCondaPrograms(root)
  process.exitCode = (await runDrill(process.argv.slice(2))).failed
} catch (error) {
  console.error(error instanceof StepError ? `test:drill: ${error.message}` : error)
  process.exitCode = 1
}
