/** `npm run kubernetes`, and the runner of `npm run test:kubernetes`. */
import { installKubernetes } from '../../scripts/lib/conda.mjs'
import { installPrograms } from '../../scripts/lib/debian.mjs'
import { fetchEtcd, fetchedEtcd } from '../../scripts/lib/etcd.mjs'
import { root } from '../../scripts/lib/prepare.mjs'
import { StepError, step } from '../../scripts/lib/run.mjs'
import { buildCurrent, buildPrevious } from './builds.ts'
import { checkMachine, runInCluster, startCluster, stopCluster } from './cluster.ts'

const help = `npm run kubernetes -- build            builds the images and charts of this version and of the latest release
npm run kubernetes -- up               starts a cluster, which runs until \`down\`
npm run kubernetes -- run COMMAND…     runs a command as a client on the cluster's LAN
npm run kubernetes -- machine COMMAND… runs a command on the Kubernetes node
npm run kubernetes -- down             stops the cluster and deletes its data
npm run kubernetes -- once COMMAND…    does build, up, run and down`

async function build(): Promise<void> {
  buildCurrent()
  await buildPrevious()
}

async function start(keep: boolean): Promise<void> {
  await installPrograms(['kubelet'])
  await installKubernetes(root)
  if (!fetchedEtcd(root)) await fetchEtcd(root)
  await step('Starting Kubernetes', () => startCluster({ keep }))
}

const stop = () => step('Stopping Kubernetes', stopCluster)

async function main([action, ...command]: string[]): Promise<void> {
  const actions = command.length === 0 ? ['build', 'up', 'down'] : ['run', 'machine', 'once']
  if (!actions.includes(action ?? '')) throw new StepError(help)
  if (action === 'build') return build()
  checkMachine()
  if (action === 'up') return start(true)
  if (action === 'down') return stop()
  if (action !== 'once') {
    process.exitCode = await runInCluster(action === 'run' ? 'lan' : 'machine', command)
    return
  }
  await build()
  await start(false)
  process.exitCode = await runInCluster('lan', command).finally(stop)
}

try {
  await main(process.argv.slice(2))
} catch (error) {
  console.error(error instanceof StepError ? error.message : error)
  process.exit(1)
}
