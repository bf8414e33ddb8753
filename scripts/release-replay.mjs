// `npm run release:replay -- [VERSION...] [SCENARIO...]`: records the results of releases for the replay test.
import { usePinnedNode } from './lib/pinned-node.mjs'

usePinnedNode()
await import('../apps/node/test/compat/replay/record.ts')
