import { expect, test } from 'vitest'
import { current, previous } from '../builds.ts'
import { Installation } from './installation.ts'
import { Recipient } from './recipient.ts'
import { Traffic } from './traffic.ts'
import { until } from './until.ts'

/** The steps of 0.4.0: set up the first pod through port forwarding, create the cluster there, and add each other pod. */
async function formCluster(installation: Installation): Promise<void> {
  await installation.rolledOut()
  await using _forwarding = await installation.forwardPort('holdfast-0')
  await installation.setUp('holdfast-0')
  await installation.shell('holdfast cluster create --password-file password')
  await until('a writable cluster', () => installation.shell('holdfast cluster status'))
  for (const pod of ['holdfast-1', 'holdfast-2'])
    await installation.shell(
      `holdfast cluster add ${pod}.holdfast-nodes.${installation.namespace}.svc --node ${pod} ` +
        `--password-file password --setup-code-file - <<<${await installation.setupCode(pod)}`,
    )
  await installation.rolledOut()
}

async function expectOnline(installation: Installation, version: string): Promise<void> {
  const api = await installation.api()
  const members = async () => (await api.cluster.status.query()).members
  await expect.poll(members).toMatchObject(Array(3).fill({ version, state: 'online' }))
}

test(`an upgrade from the chart of ${previous.version} under load loses no confirmed message or alarm`, async () => {
  const installation = new Installation('upgrade')
  await installation.manual('Install', { build: previous, only: /^(ctr|helm install) / })
  await formCluster(installation)
  await installation.login()
  await expectOnline(installation, previous.version)
  const traffic = await Traffic.create(installation)
  const recipient = await Recipient.connect(installation, traffic)

  await installation.manual('Install', { only: /^ctr / })
  // The pods of 0.4.0 have no preStop hook, so refused connections are only reported.
  const { sent, lost, duplicated } = await traffic.during(async () => {
    await installation.manual('Update', { only: /^helm upgrade / })
    await installation.rolledOut()
  })

  expect({ lost, duplicated }).toEqual({ lost: [], duplicated: [] })
  await recipient.expectShown(sent)
  await expectOnline(installation, current.version)
  await installation.shell(`helm uninstall holdfast -n ${installation.namespace} --wait`)
})
