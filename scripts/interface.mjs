// `npm run interface`: records the public interface of the latest release; see apps/node/test/public-interface/README.md.
import { usePinnedNode } from './lib/pinned-node.mjs'

usePinnedNode()
await import('../apps/node/test/public-interface/record.ts')
