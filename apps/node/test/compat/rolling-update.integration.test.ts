/** A cluster of the latest release's real nodes is updated to this version, one node at a time, under writes. */
import { randomBytes } from 'node:crypto'
import { mkdtempDisposableSync, readFileSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import { createImport } from '@holdfast/api/client/create-import'
import { NodeList } from '@holdfast/api/client/node-list'
import { describe, expect, test } from 'vitest'
import { TransferLine } from '../../src/cli/transfer-line.ts'
import { uploadFile } from '../../src/cli/upload-file.ts'
import { version } from '../../src/platform/version.ts'
import { startCluster } from '../cluster-harness.ts'
import { bodiesAt } from '../edge-harness.ts'
import { eventually, ownerName } from '../harness.ts'
import { readNodeViews } from '../node-views.ts'
import { runBy, useRelease } from './built-releases.ts'
import { latestRelease as release } from './release-build.ts'

const messagesPerStep = 10
const pauseMs = 100
const guardMs = 600_000

describe(`from ${release.version}`, () => {
  const built = useRelease(release)

  test('3 nodes are updated one at a time, and no acknowledged write is lost', {
    timeout: guardMs,
  }, async () => {
    await using cluster = await startCluster(3, () => runBy(built()))
    const { first, nodes } = cluster
    const channel = await first.newChannel([])
    const urls = nodes.map(({ url }) => url)
    const client = first.sdk(first.owner, { urls, begin: 'oldest', follow: ({ id }) => id === channel })
    const acknowledged: string[] = []
    const received: string[] = []
    client.on('entry', ({ seq, body }) => void received.push(`${seq} ${body}`))
    let isWriting = true
    const writing = (async () => {
      for (; isWriting; await sleep(pauseMs)) {
        const body = `message ${acknowledged.length + 1}`
        acknowledged.push(`${(await client.send(channel, body)).seq} ${body}`)
      }
    })()
    // If the test fails first, closing the client rejects the send in flight.
    writing.catch(() => {})
    const people: string[] = []

    /** Messages continue, and every node accepts a sign-in and an administrative change. */
    const expectWritable = async (updated: number) => {
      const versions = nodes.map((_, i) => (i < updated ? version : release.version)).toSorted()
      await cluster.whole()
      await cluster.allSay('every node knows the versions of the others', ({ members }) => {
        return String(members.map((member) => member.version).toSorted()) === String(versions)
      })
      const wanted = acknowledged.length + messagesPerStep
      await Promise.race([
        writing,
        eventually('more acknowledgements', async () => acknowledged.length >= wanted),
      ])
      for (const [index, node] of nodes.entries()) {
        const { api } = await node.signIn(ownerName)
        people.push((await api.people.add.mutate({ name: `step-${updated}-node-${index}` })).name)
        // Leader, member and node calls cross the 2 versions in both directions.
        const { id } = await api.cluster.invite.mutate({})
        await api.cluster.revokeInvitation.mutate({ id })
        for (const { node: name, state } of await api.storedFiles.nodes.query()) {
          expect(state).not.toBeNull()
          if (updated === 1) await readNodeViews(api, name)
        }
      }
    }

    const recipient = await first.newPerson()
    const duty = await first.newChannel([recipient])
    /** Both versions must apply these operations alike, or their state chains differ. */
    const useAlarms = async (updated: number) => {
      const [sender, answerer] = [await first.connect(first.owner), await first.connect(recipient)]
      const ack = { withinMs: 3_600_000, from: 'any' }
      const alarmKey = `boiler-${updated}`
      await sender.say(duty, `Unanswered ${updated}`, { ack })
      const { seq, id: shown } = await sender.say(duty, '72 C', { ack, alarmKey })
      await sender.say(duty, '118 C', { ack: { ...ack, from: 'all', rollCall: true }, alarmKey })
      await client.perform({ t: 'edit', channel: duty, seq, body: '73 C' })
      // The text has changed since, so the acknowledgement is rejected.
      answerer.send({ t: 'acknowledge', channel: duty, id: alarmKey, seq, shown })
      await answerer.next('error', ({ id }) => id === alarmKey)
      await sender.say(duty, 'Normal', { alarmKey, allClear: true })
      for (const node of nodes)
        await expect
          .poll(async () =>
            (await cluster.api(node).alarms.list.query()).alarms.map(({ text }) => text).reverse(),
          )
          .toEqual(Array.from({ length: updated + 1 }, (_, n) => `Unanswered ${n}`))
    }

    /** This release's command uploads to nodes of both releases, and an export reaches the member that holds its import. */
    const useUploads = async () => {
      using folder = mkdtempDisposableSync(join(tmpdir(), 'holdfast-upload-'))
      using line = new TransferLine('upload')
      const [path, content] = [join(folder.path, 'upload'), randomBytes(1_200_000)]
      writeFileSync(path, content)
      for (const [index, node] of nodes.entries()) {
        const api = cluster.api(node)
        const access = { urls: new NodeList([node.url]), ca: node.ca, token: cluster.ownerToken }
        const remote = { api, access, at: () => api }
        await uploadFile(remote, { purpose: 'siteUpdates', path, size: content.length, line })
        expect(readFileSync(join(node.dataDir, 'updates/site-upload/upload.raucb')).equals(content)).toBe(
          true,
        )
        const holder = cluster.api(nodes.at(index - 1) ?? node)
        const begun = await createImport(holder, new File([content], 'export.zip', { lastModified: index }))
        await uploadFile(remote, { purpose: 'imports', path, size: content.length, begun, line })
        expect(await holder.imports.status.query({ id: begun.id })).toMatchObject({ state: 'uploaded' })
      }
    }

    await expectWritable(0)
    await useAlarms(0)
    for (const [index, node] of nodes.entries()) {
      node.program = undefined
      await node.restart()
      await expectWritable(index + 1)
      await useAlarms(index + 1)
      if (index === 0) await useUploads()
    }
    isWriting = false
    await writing
    await cluster.settled()

    expect(acknowledged).toEqual(acknowledged.map((_, i) => `${i + 1} message ${i + 1}`))
    await expect.poll(() => received).toEqual(acknowledged)
    for (const node of nodes) {
      const api = cluster.api(node)
      expect(await bodiesAt(node, first.owner, channel)).toEqual(acknowledged)
      expect((await api.people.list.query({ text: 'step-' })).rows.map(({ name }) => name)).toEqual(people)
      expect(await api.audit.verify.mutate()).toMatchObject({ ok: true })
    }
  })
})
