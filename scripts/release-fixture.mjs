// `npm run release:fixture -- VERSION COMMIT`: lists a release and records its data for the compatibility tests.
import { usePinnedNode } from './lib/pinned-node.mjs'

usePinnedNode()
await import('../apps/node/test/compat/generate/add-release.ts')

const [version] = process.argv.slice(2)
if (!process.exitCode) {
  const { recordSdk } = await import('./lib/released-sdks.ts')
  console.log(`Commit ${recordSdk(`${import.meta.dirname}/..`, version)} too.`)
}
