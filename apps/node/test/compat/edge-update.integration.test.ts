/** The latest release's real core and edge node are updated to this version one at a time, each during an outage. */

import { join } from 'node:path'
import { describe, expect, test } from 'vitest'
import { version } from '../../src/platform/version.ts'
import { bodiesAt, courierWith, startEdge } from '../edge-harness.ts'
import { eventually, ownerName, startNode } from '../harness.ts'
import { nextId } from '../raw-client.ts'
import { tempFolder } from '../terminal.ts'
import { runBy, useRelease } from './built-releases.ts'
import { latestRelease as release } from './release-build.ts'

const guardMs = 600_000

describe(`from ${release.version}`, () => {
  const built = useRelease(release)

  test.each([
    ['core', 'edge'],
    ['edge', 'core'],
  ] as const)(
    'first the %s node and then the %s node: every message arrives once on both',
    { timeout: guardMs },
    async (...order) => {
      await using core = await startNode(runBy(built()))
      const [{ name }, atCore] = [await core.newPerson({ name: 'anna' }), core.owner]
      const { id: channel } = await atCore.api.channels.create.mutate({
        name: 'pier',
        kind: 'group',
        members: [name],
      })
      await atCore.api.groups.create.mutate({ name: 'crew', members: [name] })
      await using site = await startEdge(core, runBy(built()))
      const nodes = { core, edge: site.node }
      const atEdge = await site.node.signIn(name)
      const expected: string[] = []
      const expectNext = (body: string) => expected.push(`${expected.length + 1} ${body}`)
      const sendAtCore = async (body: string) => {
        await (await core.connect(atCore)).say(channel, body)
        expectNext(body)
      }
      /** An edge node answers `pending` during an outage, and also when the core is slow. */
      const sendAtEdge = async (body: string) => {
        const client = await site.node.connect(atEdge)
        const id = nextId()
        client.send({ t: 'send', channel, id, body, format: 'markdown' })
        await eventually('the edge node stores the message', async () =>
          [...client.all('pending'), ...client.all('ack')].some((frame) => frame.id === id),
        )
        expectNext(body)
      }
      const expectReplicated = async () => {
        const client = await site.node.connect(atEdge)
        await eventually(
          'replication',
          async () => (await client.history(channel)).entries.length >= expected.length,
        )
        expect(await bodiesAt(site.node, atEdge, channel)).toEqual(expected)
        expect(await bodiesAt(core, atCore, channel)).toEqual(expected)
      }
      const exchangeMessages = async (when: string) => {
        await sendAtCore(`@crew core, ${when}`)
        await sendAtEdge(`edge, ${when}`)
        await expectReplicated()
      }
      const exchangeByCourier = async () => {
        const courier = courierWith(join(tempFolder(), 'pier'))
        site.line.cut()
        await sendAtCore('core, by courier')
        await sendAtEdge('edge, by courier')
        await courier('export', site.node)
        await courier('import', core)
        await courier('import', site.node)
        await expectReplicated()
        site.line.repair()
        await exchangeMessages('after the courier')
      }

      const edited = await core.newChannel([atEdge])
      const queueEdit = async (seq: number, body: string) => {
        const client = await site.node.connect(atEdge)
        const id = nextId()
        client.send({ t: 'edit', channel: edited, id, seq, body })
        await client.next('pending', (frame) => frame.id === id)
      }
      for (const body of ['uncontested', 'contested']) await (await core.connect(atEdge)).say(edited, body)

      await exchangeMessages('before the updates')
      for (const updated of order) {
        site.line.cut()
        await sendAtCore(`core, outage before the ${updated} update`)
        await sendAtEdge(`edge, outage before the ${updated} update`)
        await queueEdit(1, `queued before the ${updated} update`)
        await queueEdit(2, 'stale')
        await (await core.connect(atEdge)).edit(edited, 2, 'newer')
        nodes[updated].program = undefined
        await nodes[updated].restart()
        await sendAtEdge(`edge, outage after the ${updated} update`)
        site.line.repair()
        await expectReplicated()
        await exchangeMessages(`after the ${updated} update`)
        await expect
          .poll(() => bodiesAt(core, atCore, edited))
          .toEqual([`1 queued before the ${updated} update`, '2 newer'])
        // The edge node forwards sign-ins and API calls to the core.
        const { api } = await eventually('a sign-in', () => site.node.signIn(ownerName).catch(() => null))
        expect(await api.audit.verify.mutate()).toMatchObject({ ok: true })
        if (updated === order[0]) await exchangeByCourier()
      }
      await expect.poll(() => atCore.api.edges.list.query()).toMatchObject([{ version }])
    },
  )
})
