/** Starts and stops the test cluster, and runs commands in it. */
import { spawn } from 'node:child_process'
import { mkdirSync, openSync, readFileSync, rmSync } from 'node:fs'
import { delimiter, dirname, join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { fetchedEtcd } from '../../scripts/lib/etcd.mjs'
import { pinnedNode, root, toolEnv } from '../../scripts/lib/prepare.mjs'
import { run, StepError } from '../../scripts/lib/run.mjs'
import { missingControllers } from './cgroups.ts'
import { logFolder, stateFolder } from './layout.ts'
import {
  firstProcess,
  isReady,
  isSupervisor,
  pollMs,
  removeRemains,
  runningSupervisor,
  supervisorFile,
} from './state.ts'

export function checkMachine(): void {
  if (process.getuid?.() !== 0)
    throw new StepError('The Kubernetes tests create namespaces, mounts and cgroups: run them as root.')
  const missing = missingControllers()
  if (missing.length > 0)
    throw new StepError(
      `The Kubernetes tests need cgroup v1, and this machine lacks the v1 controllers ${missing.join(', ')}. ` +
        'Use a machine or VM that was booted with systemd.unified_cgroup_hierarchy=0.',
    )
  if (/^\/(run|var\/(lib|log))\//.test(root))
    throw new StepError('The test cluster replaces /run, /var/lib and /var/log: move the checkout elsewhere.')
}

/** Without the user's proxies, profiles and Kubernetes configuration. */
function clusterEnv(): NodeJS.ProcessEnv {
  const env = toolEnv()
  const etcd = fetchedEtcd(root)
  const folders = [join(root, '.tools/kubernetes/bin'), join(root, 'bin'), etcd && dirname(etcd.program)]
  const isPersonal = (name: string) => /_proxy$|^(XDG|HELM|HOLDFAST|KUBE|CONTAINERD|ETCD)/i.test(name)
  return {
    ...Object.fromEntries(Object.entries(env).filter(([name]) => !isPersonal(name))),
    PATH: [...folders, env.PATH, '/usr/sbin', '/sbin'].filter(Boolean).join(delimiter),
    HOME: join(stateFolder, 'home'),
    KUBECONFIG: join(stateFolder, 'kubeconfig'),
  }
}

/** @param keep whether the cluster outlives this process once it is ready */
export async function startCluster({ keep }: { keep: boolean }): Promise<void> {
  if (runningSupervisor() !== undefined)
    throw new StepError('This checkout already runs a cluster. Stop it with: npm run kubernetes -- down')
  await removeRemains()
  rmSync(logFolder, { recursive: true, force: true })
  for (const folder of [join(logFolder, 'pods'), join(stateFolder, 'home')])
    mkdirSync(folder, { recursive: true })
  const logFile = join(logFolder, 'machine.log')
  const log = openSync(logFile, 'a')
  const supervisor = spawn(pinnedNode, [supervisorFile], {
    env: clusterEnv(),
    detached: true,
    stdio: ['pipe', log, log],
  })
  // machine.sh has a timeout for each of its steps.
  while (!isReady()) {
    if (supervisor.exitCode !== null || supervisor.signalCode !== null)
      throw new StepError(`${readFileSync(logFile, 'utf8')}\nKubernetes did not start. See ${logFolder}.`)
    await sleep(pollMs)
  }
  if (!keep) return
  supervisor.stdin?.end('keep')
  supervisor.unref()
}

/** Also removes the remains of a cluster whose supervisor was killed. */
export async function stopCluster(): Promise<void> {
  const pid = runningSupervisor()
  if (pid !== undefined) process.kill(pid, 'SIGTERM')
  while (isSupervisor(pid)) await sleep(pollMs)
  await removeRemains()
}

/**
 * @param place `lan` reaches only the API server and the load balancer addresses; `machine` is the Kubernetes node
 * @returns the command's exit status
 */
export async function runInCluster(place: 'lan' | 'machine', command: string[]): Promise<number> {
  const supervisor = runningSupervisor()
  const pid = supervisor !== undefined && isReady() ? firstProcess(supervisor) : undefined
  if (pid === undefined)
    throw new StepError('This checkout runs no cluster. Start one with: npm run kubernetes -- up')
  const enter = [`--target=${pid}`, '--net', '--mount', '--pid', '--uts', '--ipc', `--wdns=${process.cwd()}`]
  const lan = place === 'lan' ? ['nsenter', '--net=/run/netns/lan'] : []
  const { status } = await run('nsenter', [...enter, ...lan, ...command], { env: clusterEnv(), show: true })
  if (firstProcess(supervisor as number) !== pid) console.error(`The cluster has stopped. See ${logFolder}.`)
  return status
}
