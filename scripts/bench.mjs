// `npm run bench -- SUITE [options]`: runs bench/SUITE.ts.
import { readdirSync } from 'node:fs'
import { join } from 'node:path'
import { pathToFileURL } from 'node:url'
import { root } from './lib/prepare.mjs'

const [suite, ...options] = process.argv.slice(2)
const suites = readdirSync(join(root, 'bench'))
  .filter((name) => name.endsWith('.ts'))
  .map((name) => name.slice(0, -'.ts'.length))
  .sort()
if (!suite || !suites.includes(suite)) {
  console.error(`usage: npm run bench -- SUITE [options]; suites: ${suites.join(', ')}`)
  process.exit(2)
}

const script = join(root, 'bench', `${suite}.ts`)
process.argv = [process.argv[0], script, ...options]
process.chdir(root)
try {
  await import(pathToFileURL(script).href)
} catch (error) {
  // A BenchError explains itself in one line; anything else is a defect of the bench and shows its stack.
  console.error(error?.name === 'BenchError' ? `bench: ${error.message}` : error)
  process.exit(1)
}
