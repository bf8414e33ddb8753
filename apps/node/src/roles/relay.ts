import { RelayCalls } from '../data/calls/relay-calls.ts'
import { Parts } from '../data/part.ts'
import { RelayLink } from '../edge/link/relay-link.ts'
import { refusalAlert } from '../http/limits/refusal-alert.ts'
import { PassThrough } from '../http/proxy/pass-through.ts'
import { ReadyNodes } from '../http/server/ready-nodes.ts'
import { JobRunner } from '../platform/jobs/job-runner.ts'
import { version } from '../platform/version.ts'
import { warnOfInputs } from '../services/alarms/intake/input-ports.ts'
import { edgeCallsPart } from '../services/cluster/nodes/edge-calls.ts'
import { type RelayAddress, RelayCore } from '../services/network/enrolment/relay-core.ts'
import { EdgeWays } from '../services/network/topology/edge-ways.ts'
import { shareRelayAlerts } from '../services/operations/alerts/node-alerts.ts'
import { handleRelayMachine } from '../services/operations/machine/machine-part.ts'
import { relayNetwork } from '../services/operations/security/node-network.ts'
import { nodeSecurityPart } from '../services/operations/security/node-security.ts'
import { SiteUpdater } from '../services/operations/updates/sites/site-updater.ts'
import { syncCall } from '../services/operations/updates/sites/sync-call.ts'
import { updatePaths } from '../services/operations/updates/update-paths.ts'
import { fingerprint } from '../trust/certificates.ts'
import { loadEdgeKey, loadProver } from '../trust/edge-key.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'

/** Forwards connections to the core, for clients that cannot reach it. It has no replica. */
export async function relay(
  { host, config, listeningSockets }: NodeRoleOptions,
  place: RelayAddress,
): Promise<NodeRole> {
  const { folder, logger, clock } = host
  const { edgeId } = place
  warnOfInputs(config, logger, 'relay')
  const remoteCore = new RelayCore(host, place)
  const { urls, authorities, members } = remoteCore
  const line = new RelayLink({
    clock,
    logger,
    version,
    versionGuard: host.versionGuard,
    urls,
    authorities,
    edgeId,
    key: await loadEdgeKey(folder.path),
    onNodes: (told) => {
      remoteCore.heard(told)
      ways.membersChanged()
    },
  })
  const ready = new ReadyNodes({
    // The one that the line leads to has just proved to be there.
    urls: () => [...new Set([...(line.state.isLive ? [line.state.url] : []), ...urls()])],
    authorities,
    onAbandoned: (url) => pass.abandon(url),
  })
  const pass: PassThrough = new PassThrough({
    config,
    listeningSockets,
    onConnectionLimit: refusalAlert({ clock, logger, incidents: null }),
    nodes: ready,
    prove: loadProver(folder.path),
  })
  const ways = new EdgeWays({ line, clock, authorities, kind: 'relay', edgeId, members })
  const updater = new SiteUpdater({
    paths: updatePaths(folder),
    openStream: (about) => line.stream(about),
    isOpen: () => true,
  })
  const nodeCalls = new RelayCalls()
  nodeCalls.handle(syncCall, ({ order }) => updater.sync(order))
  shareRelayAlerts(nodeCalls, host.alerts)
  handleRelayMachine(nodeCalls, host.machineClock)
  const security = nodeSecurityPart({ ...host, nodeCalls }, () => relayNetwork(pass, urls()))
  const calls = edgeCallsPart({ nodeCalls, logger }, line)
  const parts = new Parts(new JobRunner(host))
  parts.use([remoteCore, updater, security, calls, line, ways, ready, pass])
  return {
    role: {
      core: { folder },
      parts,
      start: () => parts.start([host.values.job, host.incidents.job]),
      stop: async () => {
        await parts.stop()
        folder.close()
      },
    },
    port: () => pass.port,
    managedPort: () => pass.managedPort,
    setupCode: async () => null,
    caFingerprint: fingerprint(authorities()).colons,
  }
}
