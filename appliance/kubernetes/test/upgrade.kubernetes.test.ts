import { expect, test } from 'vitest'
import { current, previous } from '../builds.ts'
import { Installation } from './installation.ts'
import { Recipient } from './recipient.ts'
import { isConfirmed, Traffic } from './traffic.ts'
import { until } from './until.ts'

/** The steps without a set-up Secret: set up the first pod through port forwarding, create the cluster there, and add each other pod. */
async function formCluster(installation: Installation): Promise<void> {
  await installation.rolledOut()
  await using _forwarding = await installation.forwardPort('holdfast-0')
  await installation.setUp('holdfast-0')
  const address = `holdfast-0.holdfast-nodes.${installation.namespace}.svc`
  await installation.shell(`holdfast cluster create --address ${address} --password-file password`)
  await until('a writable cluster', () => installation.shell('holdfast cluster status'))
  for (const pod of ['holdfast-1', 'holdfast-2']) await addByHand(installation, pod)
  await installation.rolledOut()
}

async function addByHand(installation: Installation, pod: string): Promise<void> {
  const add =
    `holdfast cluster add ${pod}.holdfast-nodes.${installation.namespace}.svc --node ${pod} ` +
    `--password-file password --setup-code-file - <<<${await installation.setupCode(pod)}`
  // CoreDNS caches the absence of a new pod's name for 30 s.
  await until(`${pod} to be added`, () => installation.shell(add))
}

/** Without a set-up Secret, a pod with a lost volume stays empty until a person adds it. */
async function replaceByHand(installation: Installation, traffic: Traffic): Promise<void> {
  await installation.manual('Replace a node')
  await installation.logged('holdfast-2', 'this node has no join key')
  const { sent, lost } = await traffic.during(async () => {
    const eviction = { apiVersion: 'policy/v1', kind: 'Eviction', metadata: { name: 'holdfast-1' } }
    const path = `/api/v1/namespaces/${installation.namespace}/pods/holdfast-1/eviction`
    await expect(
      installation.shell(`kubectl create --raw ${path} -f - <<<'${JSON.stringify(eviction)}'`),
    ).rejects.toThrow(/disruption budget/)
  })
  expect({ lost, failed: sent.filter((each) => !isConfirmed(each)) }).toEqual({ lost: [], failed: [] })
  await installation.shell('holdfast cluster remove holdfast-2 --yes --password-file password')
  await addByHand(installation, 'holdfast-2')
  await installation.whole(3)
}

async function expectOnline(installation: Installation, version: string): Promise<void> {
  const api = await installation.api()
  const members = async () => (await api.cluster.status.query()).members
  await expect.poll(members).toMatchObject(Array(3).fill({ version, state: 'online' }))
}

test(`an upgrade from the chart of ${previous.version} under load loses no confirmed message or alarm`, async () => {
  const installation = new Installation('upgrade')
  await installation.manual('Install', { build: previous, only: /^ctr / })
  await installation.manual('Set up by hand', { build: previous, only: /^helm install / })
  await formCluster(installation)
  await installation.login()
  await expectOnline(installation, previous.version)
  const traffic = await Traffic.create(installation)
  const recipient = await Recipient.connect(installation, traffic)

  await installation.manual('Install', { only: /^ctr / })
  const { sent, lost, duplicated } = await traffic.during(async () => {
    await installation.manual('Update', { only: /^helm upgrade / })
    await installation.rolledOut()
  })

  expect({ lost, duplicated }).toEqual({ lost: [], duplicated: [] })
  await recipient.expectShown(sent)
  await expectOnline(installation, current.version)
  await installation.whole(3)

  await replaceByHand(installation, traffic)
  await installation.shell(`helm uninstall holdfast -n ${installation.namespace} --wait`)
})
