// `npm run kubernetes`: starts appliance/kubernetes/main.ts on the pinned Node.
import { join } from 'node:path'
import { installPackages, pinnedNode, root } from './lib/prepare.mjs'
import { run } from './lib/run.mjs'

await installPackages()
const args = [join(root, 'appliance/kubernetes/main.ts'), ...process.argv.slice(2)]
process.exitCode = (await run(pinnedNode, args, { show: true })).status
