// `npm run release:replay -- [SCENARIO...]`: records the latest release's results for the replay test.
import { usePinnedNode } from './lib/pinned-node.mjs'

usePinnedNode()
await import('../apps/node/test/compat/replay/record.ts')
