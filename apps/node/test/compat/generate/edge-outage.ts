/** Leaves an edge node in an outage, with a non-empty outbox and a courier file for each direction. */
import { decodeEdgeCode, encodeEdgeCode } from '../../../src/cluster/join/join-code.ts'
import { CutLine } from '../../cut-line.ts'
import type { EdgeManifest } from '../fixture.ts'
import { FixtureNode, runJson } from '../fixture-node.ts'
import { ports, type Recording } from './recording.ts'
import { SiteOperations } from './site-operations.ts'

const texts = {
  replicated: ['Sent while the link was up'],
  inResponse: ['Carried to the core by courier'],
  inRequest: ['Waiting on the stick', 'Ждёт на флешке'],
  onlyInOutbox: ['Only in the outbox', '送信待ち'],
}

export async function recordEdgeOutage(recording: Recording): Promise<EdgeManifest> {
  const { context, paths, core } = recording
  const [profile, channel] = ['ben', 'pier']
  await recording.mutate('channels.create', { name: channel, kind: 'group', members: [profile] })
  await using link = await CutLine.open(() => core.port)
  const { code } = await recording.mutate<{ code: string }>('edges.invite', { name: 'pier' })
  const viaLink = { ...decodeEdgeCode(code), members: [{ address: '127.0.0.1', httpsPort: link.port }] }
  await runJson(context, 'edge', 'join', encodeEdgeCode(viaLink), '--data', paths.edge, '--node', 'pier')
  await using edge = await FixtureNode.start(context, paths.edge, ports.edge)
  await recording.login(profile, { node: edge, device: false })
  const send = async (bodies: string[]) => {
    for (const body of bodies) await recording.run(profile, 'send', channel, body)
  }
  const courier = (verb: string, file: string, { dataDir, port }: FixtureNode) =>
    runJson(context, 'courier', verb, file, '--data', dataDir, '--port', String(port))

  const operations = new SiteOperations(recording, edge)
  await operations.prepare()
  await operations.leaveUndelivered(link)
  await send(texts.replicated)
  link.cut()
  await send(texts.inResponse)
  await courier('export', paths.courierResponse, edge)
  await courier('import', paths.courierResponse, core)
  await send(texts.inRequest)
  await operations.queueForCourier()
  await courier('export', paths.courierRequest, edge)
  await send(texts.onlyInOutbox)
  const site = await operations.queueRemainder()
  await edge.stop()
  return { coreUrl: `https://127.0.0.1:${link.port}`, profile, channel, texts, site }
}
