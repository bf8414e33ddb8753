// `npm run docs`: writes the pages and tables of docs/reference that are made from code, and the UI's message catalogue.
import { spawnSync } from 'node:child_process'
import { join } from 'node:path'
import { root } from './lib/prepare.mjs'

for (const maker of [
  'apps/node/src/cli/reference-doc.ts',
  'apps/node/src/config/settings-doc.ts',
  'apps/node/src/services/messaging/budgets/budgets-doc.ts',
  'apps/node/src/services/network/topology/ports-doc.ts',
  'packages/api/src/client/protocol-doc.ts',
  'apps/node/src/services/messaging/budgets/limits-doc.ts',
  'apps/node/src/platform/alerts-doc.ts',
  'apps/admin/locales/catalogue.ts',
]) {
  const { status } = spawnSync(process.execPath, [join(root, maker)], { stdio: 'inherit' })
  if (status !== 0) process.exit(status ?? 1)
}
