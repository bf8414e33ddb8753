/** The manual's procedures on an installation with a set-up Secret. */
import { fetchUntrustedCa } from '@holdfast/api/client/node'
import { expect, test } from 'vitest'
import { chartOf, current } from '../builds.ts'
import { Installation, serviceUrl } from './installation.ts'
import { Recipient } from './recipient.ts'
import { isConfirmed, type Sent, Traffic } from './traffic.ts'
import { until } from './until.ts'

const backupClaim = {
  apiVersion: 'v1',
  kind: 'PersistentVolumeClaim',
  metadata: { name: 'backups' },
  spec: { accessModes: ['ReadWriteMany'], resources: { requests: { storage: '1Gi' } } },
}

async function install(installation: Installation, replicas: number): Promise<void> {
  await installation.manual('Install', { only: /^(ctr|holdfast setup-file|kubectl .*create|rm) / })
  await installation.shell(
    `kubectl -n ${installation.namespace} create -f - <<<'${JSON.stringify(backupClaim)}'`,
  )
  const startedAt = performance.now()
  await installation.manual('Install', {
    only: /^helm install /,
    helmInstall: ['--set', `replicas=${replicas}`, '--set', 'backups.existingClaim=backups'],
  })
  // Helm waits for the pods, but not for kube-proxy, which routes to them up to 1 s later.
  await until('a route to the Service', () => fetchUntrustedCa(serviceUrl))
  await installation.manual('Install', { only: /^(kubectl .* exec|holdfast (login|send)) / })
  console.log(
    `From helm install to the first message, replicas=${replicas}: ${Math.round((performance.now() - startedAt) / 1000)} s`,
  )
  // Helm has waited for the cluster, so nothing else does.
  const { members, differing } = JSON.parse(await installation.shell('holdfast cluster status --json'))
  expect(members.map(({ name }) => name).sort()).toEqual(
    [...Array(replicas).keys()].map((n) => `holdfast-${n}`),
  )
  expect(differing).toEqual([])
}

const upgrade = (installation: Installation, values: string) =>
  installation.shell(
    `helm upgrade holdfast ${chartOf(current)} -n ${installation.namespace} --reset-then-reuse-values --set ${values} 2>&1`,
  )

/** Runs a procedure under load. It must lose nothing, and refuse no connection. */
async function underLoad(traffic: Traffic, procedure: () => Promise<unknown>): Promise<Sent[]> {
  const { sent, lost, duplicated, refused } = await traffic.during(procedure)
  expect({ lost, duplicated, refused }).toEqual({ lost: [], duplicated: [], refused: 0 })
  return sent
}

/** Only the first pod returns from a power cut. */
async function surviveAlone(installation: Installation, traffic: Traffic): Promise<Sent[]> {
  await installation.kubectl('scale', 'statefulset/holdfast', '--replicas=1')
  await installation.kubectl('delete', 'pod', '-l', 'app.kubernetes.io/name=holdfast')
  await installation.rolledOut()
  const mail = await until('a confirmed mail', () =>
    traffic.sendOne('mail-alarm').then((each) => isConfirmed(each) && each),
  )
  await installation.kubectl('scale', 'statefulset/holdfast', '--replicas=3')
  await installation.whole(3)
  expect((await traffic.compare([mail])).lost).toEqual([])
  return [mail]
}

async function restore(installation: Installation): Promise<void> {
  await installation.shell('holdfast backup create')
  await installation.manual('Restore a backup', { only: /^(kubectl .* delete|helm upgrade) / })
  await installation.logged('holdfast-0', 'a backup exists')
  const list = await installation.manual('Restore a backup', { only: /backup list/ })
  const values = { BACKUP: /\S+\.hfbackup/.exec(list)?.[0] ?? '' }
  console.log(
    await installation.manual('Restore a backup', { only: /backup restore|rollout status/, values }),
  )
  await installation.manual('Install', { only: /^holdfast login / })
  await installation.whole(3)
}

test('3 pods form a cluster, repair it, scale, and return from a backup', async () => {
  const installation = new Installation('cluster')
  await install(installation, 3)
  await installation.manual('The set-up Secret')
  const traffic = await Traffic.create(installation)
  const recipient = await Recipient.connect(installation, traffic)
  const sent: Sent[] = []

  const pods = await installation.pods()
  await expect(upgrade(installation, 'settings.raftHeartbeatMs=1000')).rejects.toThrow(
    /at least 5 times raftHeartbeatMs/,
  )
  await expect(upgrade(installation, 'backups.existingClaim=bakups')).rejects.toThrow(
    /no PersistentVolumeClaim named bakups/,
  )
  expect(await installation.pods()).toBe(pods)

  for (const procedure of [
    async () => {
      await upgrade(installation, 'settings.maxConnectionsPerAddress=2000')
      await installation.whole(3)
      expect(await installation.pods()).not.toBe(pods)
    },
    async () => {
      const before = await installation.whole(3)
      await installation.manual('Replace a node')
      await installation.logged('holdfast-2', 'the node joins')
      const { members } = await installation.whole(3)
      const added = members.filter(({ nodeId }) => !before.members.some((each) => each.nodeId === nodeId))
      expect(added).toMatchObject([{ name: 'holdfast-2' }])
    },
    async () => {
      const before = await installation.pods()
      await installation.manual('Add nodes')
      await installation.whole(5)
      await installation.manual('Remove nodes')
      await installation.whole(3)
      expect(await installation.pods()).toBe(before)
    },
  ])
    sent.push(...(await underLoad(traffic, procedure)))
  await recipient.expectShown(sent)
  const events = await (await installation.api()).audit.search.query({ action: 'cluster.node-removed' })
  expect(JSON.stringify(events)).toContain('replaced by an empty node at its address')

  sent.push(...(await surviveAlone(installation, traffic)))

  await restore(installation)
  expect(await traffic.compare(sent)).toEqual({ lost: [], duplicated: [] })
  await underLoad(traffic, async () => {})
})

test('5 pods form 1 facility', async () => {
  await install(new Installation('five'), 5)
})

test('1 pod creates the facility, and gateways take over without a refused connection', async () => {
  const installation = new Installation('single')
  await install(installation, 1)
  const code = await installation.manual('Gateways', { only: /^holdfast grant / })
  await installation.shell(`cat > gateway-code <<<${/HFG1-\S+/.exec(code)?.[0]}`)
  const traffic = await Traffic.create(installation)
  await underLoad(traffic, () =>
    installation.manual('Gateways', { except: /^holdfast grant /, values: { FILE: 'gateway-code' } }),
  )
  const selector = await installation.kubectl(
    'get',
    'service',
    'holdfast',
    '--output=jsonpath={.spec.selector}',
  )
  expect(selector).toContain('holdfast-gateway')
})

test('without a Secret, helm waits for empty pods, and a person sets them up', async () => {
  const installation = new Installation('by-hand')
  await installation.manual('Install', { only: /^ctr / })
  expect(await installation.manual('Set up by hand', { except: /port-forward/ })).toMatch(
    /^Certificate: +[\dA-F:]{95}$/m,
  )
  await using _forwarding = await installation.forwardPort('holdfast-0')
  await installation.setUp('holdfast-0')
  await installation.kubectl(
    'wait',
    '--for=condition=Ready=false',
    'pod/holdfast-1',
    'pod/holdfast-2',
    '--timeout=4m',
  )
  await installation.kubectl('wait', '--for=condition=Ready', 'pod/holdfast-0', '--timeout=4m')
})
