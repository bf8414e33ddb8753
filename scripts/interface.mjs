// `npm run interface`: records additions to the public interface; see docs/reference/compatibility.md.
import { usePinnedNode } from './lib/pinned-node.mjs'

usePinnedNode()
await import('../apps/node/test/public-interface/record.ts')
