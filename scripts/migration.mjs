// `npm run migration -- [cluster|node|outbox NAME]`: writes the row types and the missing migration.
import { usePinnedNode } from './lib/pinned-node.mjs'

usePinnedNode()
process.argv.splice(2, 0, 'migration')
await import('../packages/db/scripts/prisma.mjs')
