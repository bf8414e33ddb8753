/** The set-up `failover`, as a child of run-drill.ts in an empty network namespace. Its argument is `DrillOptions`. */
import { drill } from './drill.ts'
import { launchBrowser } from './screen.ts'

// Exit handlers end the child processes and remove the lab.
for (const signal of ['SIGINT', 'SIGTERM']) process.once(signal, () => process.exit(1))

const browser = await launchBrowser()
const result = await drill('failover', browser, JSON.parse(process.argv[2] ?? ''))
await browser.close()
process.send?.(result, undefined, {}, () => process.exit(0))
