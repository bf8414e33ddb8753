// `npm start`: makes the checkout ready (nothing to do the second time) and becomes the node. What follows
// `npm start --` is handed to `holdfast serve`; `--demo` runs `holdfast demo` instead.
import { join } from 'node:path'
import { prepare, root } from './lib/prepare.mjs'
import { StepError } from './lib/run.mjs'
import { startArguments } from './lib/start-arguments.mjs'

const command = join(root, 'bin/holdfast')
const args = startArguments(process.argv.slice(2), { root, variables: process.env })

try {
  await prepare({ background: true })
} catch (error) {
  console.error(error instanceof StepError ? error.message : error)
  process.exit(1)
}
process.execve(command, [command, ...args], process.env)
