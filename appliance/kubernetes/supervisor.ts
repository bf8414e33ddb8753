/**
 * The parent of the cluster's namespaces. It runs in its own session, so that it can clean up after Ctrl-C or a crash of its starter.
 * It stops the cluster on SIGTERM, or when its standard input ends without the word `keep`.
 */
import { spawn } from 'node:child_process'
import { once } from 'node:events'
import { join } from 'node:path'
import { text } from 'node:stream/consumers'
import { childCgroups, createCgroup } from './cgroups.ts'
import { logFolder, stateFolder } from './layout.ts'
import { removeRemains, writeRecord } from './state.ts'

const namespaces = ['--net', '--mount', '--pid', '--uts', '--ipc', '--cgroup']
/** Moves the shell into the cgroups before `--`, and replaces it with the command after it. */
const joinCgroups = 'while [ "$1" != -- ]; do echo $$ >"$1/cgroup.procs"; shift; done; shift; exec "$@"'

const stopping = new AbortController()
for (const signal of ['SIGTERM', 'SIGINT', 'SIGHUP']) process.on(signal, () => stopping.abort())
void text(process.stdin).then((word) => word === 'keep' || stopping.abort())

try {
  const cgroups = childCgroups(`holdfast-kubernetes-${process.pid}`)
  writeRecord({ supervisorPid: process.pid, cgroups })
  for (const folder of cgroups) createCgroup(folder)
  // Every process, mount, link and firewall rule ends with process 1 of the namespaces, which ends with this process.
  const unshare = ['setpriv', '--pdeathsig=KILL', 'unshare', ...namespaces, '--kill-child', '--mount-proc']
  const command = [...unshare, 'bash', join(import.meta.dirname, 'machine.sh'), logFolder]
  const machine = spawn('sh', ['-ec', joinCgroups, 'sh', ...cgroups, '--', ...command], {
    cwd: stateFolder,
    stdio: ['ignore', 'inherit', 'inherit'],
  })
  stopping.signal.addEventListener('abort', () => machine.kill('SIGKILL'))
  await once(machine, 'exit')
} finally {
  await removeRemains()
  process.stdin.destroy()
}
