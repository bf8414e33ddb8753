/** Preloaded into a release's processes while its fixture is recorded. */
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'

// A node stores the use of sessions every 10 minutes, and a simulated day lasts only seconds.
const flushIntervalMs = 10 * 60_000
const shortenedMs = 200
// It uses a timeout, from which it subtracts the duration of the previous run.
const shorten = (ms = 0) => (ms > flushIntervalMs - 10_000 && ms <= flushIntervalMs ? shortenedMs : ms)
globalThis.setTimeout = new Proxy(setTimeout, {
  apply: (start, _, [work, ms, ...args]) => start(work, shorten(ms), ...args),
})

// A device's platform would otherwise name the kernel of the recording machine.
os.release = () => '6.12.0'
syncBuiltinESMExports()
