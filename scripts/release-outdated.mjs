// `npm run release:outdated`: lists the pinned versions for which a newer one is available.
import { usePinnedNode } from './lib/pinned-node.mjs'

usePinnedNode()
const { checks } = await import('./lib/outdated/checks.ts')
const { report } = await import('./lib/outdated/report.ts')
const { text, exitCode } = await report(checks)
console.log(text)
process.exitCode = exitCode
