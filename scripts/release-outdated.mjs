// `npm run release:outdated`: lists the pinned versions for which a newer one is available.

import { checks } from './lib/outdated/checks.ts'
import { report } from './lib/outdated/report.ts'

const { text, exitCode } = await report(checks)
console.log(text)
process.exitCode = exitCode
