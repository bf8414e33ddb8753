// `npm run migration -- [cluster|node|outbox NAME]`: writes the row types and the missing migration.

process.argv.splice(2, 0, 'migration')
await import('../packages/db/scripts/prisma.mjs')
