/** What every test process finds in its environment. The configurations of the runners import it first. */
import { readFileSync, statfsSync } from 'node:fs'
import { join } from 'node:path'

const memory = '/dev/shm'
/** Ten times what the nodes that run at once need; the memory of a container is often 64 MB. */
const enoughBytes = 2 * 1024 ** 3

/** Whether temporary folders may lie in memory, programs of tests among them. */
function hasMemoryFolder(): boolean {
  try {
    const { bavail, bsize } = statfsSync(memory)
    const mount = readFileSync('/proc/self/mounts', 'utf8')
      .split('\n')
      .find((line) => line.split(' ')[1] === memory)
    return mount !== undefined && !/\bnoexec\b/.test(mount) && bavail * bsize >= enoughBytes
  } catch {
    return false
  }
}

// Databases and logs flush all the time, and no test outlives a power cut. Virtual machines, which do, have large disks.
if (process.env.TMPDIR === undefined && hasMemoryFolder()) process.env.TMPDIR = memory
// Each thread that runs sources would strip them of their types again. The command of the daemon takes the same folder.
process.env.NODE_COMPILE_CACHE ??= join(import.meta.dirname, '../../node_modules/.cache/holdfast/compile')
// Debian keeps daemons such as dnsmasq outside the PATH of users who are not root.
process.env.PATH += ':/usr/sbin:/sbin'
