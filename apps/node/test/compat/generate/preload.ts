/** Preloaded into a release's processes while its fixture is recorded. */
import { syncBuiltinESMExports } from 'node:module'
import os from 'node:os'

// A node stores the use of sessions every 10 minutes, and a simulated day lasts only seconds.
const flushIntervalMs = 10 * 60_000
const shortenedMs = 200
const original = globalThis.setInterval
globalThis.setInterval = ((callback: () => void, ms?: number, ...args: []) =>
  original(callback, ms === flushIntervalMs ? shortenedMs : ms, ...args)) as typeof setInterval

// A device's platform would otherwise name the kernel of the recording machine.
os.release = () => '6.12.0'
syncBuiltinESMExports()
