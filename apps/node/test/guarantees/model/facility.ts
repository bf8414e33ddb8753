/** A core node and an edge node with all their parts, in this process and on the test clock. */
import { mkdtempSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { type Api, createApi } from '@holdfast/api/client/api'
import { decodeEdgeCode, encodeEdgeCode } from '../../../src/cluster/join/join-code.ts'
import { configSchema } from '../../../src/config/config.ts'
import { coreAddress } from '../../../src/data/core-address.ts'
import { openDataFolder } from '../../../src/data/data-folder.ts'
import { type Host, makeHost } from '../../../src/data/host.ts'
import { writersInThisThread } from '../../../src/log/writer-fixture.ts'
import { systemClock } from '../../../src/platform/clock.ts'
import { createLogger } from '../../../src/platform/logger.ts'
import { edge } from '../../../src/roles/edge.ts'
import { initNode } from '../../../src/roles/init-node.ts'
import { single } from '../../../src/roles/single.ts'
import { joinEdge } from '../../../src/services/network/enrolment/join-edge.ts'
import { CutLine } from '../../cut-line.ts'
import { freePorts } from '../../free-ports.ts'
import { type HttpsCaller, httpsCaller } from '../../https-caller.ts'
import { keepQuiet } from '../../node-process.ts'
import type { SimulatedTime } from './simulated-time.ts'

export const password = 'correct-horse-battery'
export const ownerName = 'olga'
const facility = 'Testbed'
const address = '127.0.0.1'

export interface ModelNode {
  /** As in the ledger. */
  place: string | undefined
  port: number
  ca: string
  http: HttpsCaller
  api(token?: string): Api
  host: Host
  /** 0: the port is closed. */
  inputPorts: Record<'syslogPort' | 'snmpPort' | 'smtpPort' | 'mqttPort', number>
}

export async function signIn(node: ModelNode, name: string) {
  const { token = '', person } = await node.api().auth.login.mutate({ name, password })
  return { name, id: person.id, token, node, api: node.api(token) }
}
export type Account = Awaited<ReturnType<typeof signIn>>

async function initCore(dataDir: string): Promise<void> {
  using _ = writersInThisThread()
  await initNode({ dataDir, facility, nodeName: 'node1', admin: ownerName, adminPassword: password })
}

export async function startFacility(
  time: SimulatedTime,
  cleanup: AsyncDisposableStack,
  { hasInputs = false } = {},
) {
  const root = mkdtempSync(join(tmpdir(), 'holdfast-model-'))
  cleanup.defer(() => rmSync(root, { recursive: true, force: true }))

  async function serve(dataDir: string, place?: string): Promise<ModelNode> {
    keepQuiet(dataDir)
    const folder = await openDataFolder({
      dataDir,
      facility,
      nodeName: null,
      publicNames: [],
      clock: systemClock,
    })
    const host = makeHost(folder, createLogger({ level: 'error' }))
    const [syslogPort = 0, snmpPort = 0, smtpPort = 0, mqttPort = 0] = hasInputs ? await freePorts(4) : []
    const inputPorts = { syslogPort, snmpPort, smtpPort, mqttPort }
    const config = configSchema.parse({ dataDir, host: address, port: 0, ...inputPorts })
    const options = { host, config, listeningSockets: [], restart: () => {} }
    const coreNode = coreAddress(host.values)
    const node = coreNode === null ? single(options) : await edge(options, coreNode)
    cleanup.defer(() => time.run(node.role.stop()))
    await (coreNode === null ? node.role.start() : time.run(node.role.start()))
    const port = node.port()
    const http: HttpsCaller = httpsCaller({
      port: () => port,
      ca: () => ca,
      localAddress: address,
      retriesIdleClose: true,
    })
    cleanup.defer(() => http.close())
    const { body: ca } = await time.run(http.call('/ca.pem', { trustNobody: true }))
    const api = (token?: string) =>
      createApi({
        urls: [`https://${address}:${port}`],
        fetch: http.fetch,
        prove: async () => ({ kind: 'password', password }),
        ...(token !== undefined && { token }),
      })
    return { place, port, ca, http, api, host, inputPorts }
  }

  const [coreDir, siteDir] = [join(root, 'core'), join(root, 'site')]
  await initCore(coreDir)
  const core = await serve(coreDir)
  const owner = await time.run(signIn(core, ownerName))
  const link = cleanup.use(await CutLine.open(() => core.port))
  const { code } = await time.run(
    owner.api.edges.invite.mutate({ name: 'pier', channels: null, groups: null }),
  )
  const viaLink = encodeEdgeCode({ ...decodeEdgeCode(code), members: [{ address, httpsPort: link.port }] })
  await joinEdge({ dataDir: siteDir, code: viaLink, nodeName: 'pier' })
  return { core, site: await serve(siteDir, 'pier'), link, owner }
}
