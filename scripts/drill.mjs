// `npm run test:drill`: installs missing programs, builds the product and runs the alarm drill.
import { installCondaPrograms } from './lib/conda.mjs'
import { installPrograms } from './lib/debian.mjs'
import { pinnedNode, prepare, root, toolEnv } from './lib/prepare.mjs'
import { run, StepError } from './lib/run.mjs'

try {
  await installPrograms(['drill'])
  await prepare({ admin: true, etcd: true })
  await installCondaPrograms(root)
  const drill = ['--import=./scripts/lib/test-environment.ts', 'apps/node/test/drill/run-drill.ts']
  const options = { cwd: root, env: toolEnv(), show: true }
  process.exitCode = (await run(pinnedNode, [...drill, ...process.argv.slice(2)], options)).status
} catch (error) {
  console.error(error instanceof StepError ? `test:drill: ${error.message}` : error)
  process.exitCode = 1
}
