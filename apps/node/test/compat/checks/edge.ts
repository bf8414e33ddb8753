/** Since 0.2.0: the edge node that generate/edge-outage.ts left in an outage, and its courier files. */
import { join } from 'node:path'
import { openDatabase } from '@holdfast/db'
import { expect, onTestFailed } from 'vitest'
import { CutLine } from '../../cut-line.ts'
import { eventually } from '../../harness.ts'
import { FixtureNode, runJson } from '../fixture-node.ts'
import type { OpenedFixture } from '../opened-fixture.ts'
import { checkSiteDelivered, checkSiteInOutage } from './site.ts'

/** The edge node stored the address that its core had during the recording. */
function redirect(edgeDir: string, from: string, to: string): void {
  const db = openDatabase(join(edgeDir, 'node.db'), { role: 'writer' })
  const { changes } = db
    .prepare('UPDATE node_setting SET value = replace(value, @from, @to) WHERE instr(value, @from)')
    .run({ from, to })
  db.close()
  expect(changes).toBeGreaterThan(0)
}

export async function checkEdgeNode(core: OpenedFixture): Promise<void> {
  const { context, fixture } = core
  if (core.manifest.edge === undefined) throw new Error('The fixture has no edge node.')
  const { coreUrl, profile, channel, texts, site } = core.manifest.edge
  await using link = await CutLine.open(() => core.node.port)
  link.cut()
  redirect(fixture.paths.edge, coreUrl, `https://127.0.0.1:${link.port}`)
  await using edge = await FixtureNode.start(context, fixture.paths.edge)
  onTestFailed(() => console.error(`log of the edge node:\n${edge.log}`))
  const importAt = ({ dataDir, port }: FixtureNode, file: string) =>
    runJson(context, 'courier', 'import', file, '--data', dataDir, '--port', String(port))
  const { token } = await core.session(profile)
  const atCore = async () => {
    const page = await core.node.query<{ entries: { body: string }[] }>(token, 'messages.page', { channel })
    return page.entries.map(({ body }) => body)
  }
  const atEdge = async () => {
    edge.adoptProfile(profile)
    const args = ['tail', channel, '--since', '0', '--no-follow', '--profile', profile]
    return runJson<{ seq: number; body: string }>(context, ...args)
  }
  const carried = [...texts.replicated, ...texts.inResponse, ...texts.inRequest]
  const all = [...carried, ...texts.onlyInOutbox]

  if (site) await checkSiteInOutage(core, edge, site)
  expect((await atEdge()).map(({ body }) => body)).toEqual(all)
  expect(await importAt(edge, fixture.paths.courierResponse)).toMatchObject([
    { isHome: false, entries: texts.inResponse.length, refused: 0 },
  ])
  expect(await importAt(core.node, fixture.paths.courierRequest)).toMatchObject([
    { isHome: true, refused: 0 },
  ])
  expect(await atCore()).toEqual(carried)

  link.repair()
  await eventually('the delivery of the outbox', async () => (await atCore()).length >= all.length)
  // It waits for the rest of the outbox through the API, which costs less than repeating the command below.
  if (site) await checkSiteDelivered(core, edge, site)
  const stored = await eventually('replication to the edge node', async () => {
    const entries = await atEdge()
    return entries.every(({ seq }) => seq > 0) && entries
  })
  expect(stored).toMatchObject(all.map((body, index) => ({ seq: index + 1, body })))
  expect(await atCore()).toEqual(all)
}
