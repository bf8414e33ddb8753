// `npm run release:fixture -- VERSION COMMIT`: lists a release and records its data for the compatibility tests.
import '../apps/node/test/compat/generate/add-release.ts'
import { recordSdk } from './lib/released-sdks.ts'

const [version] = process.argv.slice(2)
if (!process.exitCode) {
  console.log(`Commit ${recordSdk(`${import.meta.dirname}/..`, version)} too.`)
}
