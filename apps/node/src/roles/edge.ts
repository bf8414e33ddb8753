import { clientAddresses } from '../cluster/membership/client-addresses.ts'
import { makeAuthority } from '../data/authority.ts'
import type { HomePlace } from '../data/home-place.ts'
import { edgeStanding, gatewayStanding } from '../data/standing.ts'
import { edgeCourier } from '../edge/courier/edge-courier.ts'
import { EdgeLog } from '../edge/edge-log.ts'
import { accessPart } from '../gateway/access-part.ts'
import { alarmRuntimePart } from '../gateway/alarm-runtime-part.ts'
import { messagesPart } from '../gateway/messages-part.ts'
import { linePart } from '../gateway/node-notices.ts'
import { presencePart } from '../gateway/presence-frames.ts'
import { profilesPart } from '../gateway/profiles-part.ts'
import { CoreRequests } from '../http/proxy/core-requests.ts'
import { Web } from '../http/web.ts'
import { version } from '../platform/version.ts'
import { AlarmQueries } from '../services/alarms/alarm-queries.ts'
import { AlarmPolicyService } from '../services/alarms/policy/alarm-policy.ts'
import { shareAlerts } from '../services/alerts/node-alerts.ts'
import { localPart } from '../services/auth/local-part.ts'
import { edgeSignIns } from '../services/auth/offline/edge-sign-ins.ts'
import { signInPart } from '../services/auth/sign-in-services.ts'
import { defineNodeFolders } from '../services/backup/targets/node-folder.ts'
import { LinkQuota } from '../services/budgets/link-quota.ts'
import { certificatesPart } from '../services/ca/certificates-part.ts'
import { ChannelsService } from '../services/channels/channels.ts'
import { devicesPart } from '../services/devices/devices.ts'
import { Announced } from '../services/discovery/announced.ts'
import { EdgeTrust } from '../services/enrolment/edge-trust.ts'
import { fileListPart } from '../services/files/site/list-part.ts'
import { SiteFiles } from '../services/files/site/site-files.ts'
import { warnOfInputs } from '../services/intake/input-ports.ts'
import { siteIntake } from '../services/intake/site-intake.ts'
import { edgeMachinePart } from '../services/machine/machine-part.ts'
import { indexPart } from '../services/messages/index-part.ts'
import { nodeConfigPart } from '../services/node-config/node-config.ts'
import { diagnosticsParts } from '../services/node-logs/node-logs.ts'
import { edgeCallsPart } from '../services/nodes/edge-calls.ts'
import { NodeRestart } from '../services/nodes/restart.ts'
import { loadTeller } from '../services/overview/loads.ts'
import { overviewPart } from '../services/overview/overview.ts'
import { PagerFeed } from '../services/pagers/feed/pager-feed.ts'
import { pagersPart } from '../services/pagers/pagers.ts'
import { peoplePart } from '../services/people/people.ts'
import { edgeClock } from '../services/time/edge-clock.ts'
import { EdgeWays } from '../services/topology/edge-ways.ts'
import { offlineLeaseMs } from '../state/facility-settings.ts'
import { loadEdgeKey } from '../trust/edge-key.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { Role } from './role.ts'
import { sharedServices } from './shared-services.ts'

/** A node that follows the facility's others without a vote, for a site or network of its own. */
export async function edge(
  { host, config, flags, listeningSockets, ...service }: NodeRoleOptions,
  home: HomePlace,
): Promise<NodeRole> {
  const { folder, logger, clock } = host
  const { edgeId } = home
  /** It keeps nothing: clients come in at several of them, and each may go at any moment. */
  const isGateway = config.gatewayCodeFile !== null
  const authorities = (): string => trust.authorities()
  const idOf = (personNo: number): string => core.directory.peopleByNo.get(personNo)?.id ?? ''
  const log: EdgeLog = new EdgeLog({
    clock,
    logger,
    version,
    authorities,
    edgeId,
    key: await loadEdgeKey(folder.path),
    databaseFile: folder.clusterFile,
    outboxFile: folder.outboxFile,
    keepsEntries: !isGateway,
    leaseMs: () => (isGateway ? 0 : offlineLeaseMs(core.directory)),
    quota: {
      refusal: (personNo) => quota.refusal(idOf(personNo)),
      charge: (personNo, bytes) => quota.charge(idOf(personNo), bytes),
    },
    admitLookup: (remote) => quota.admitLookup(remote),
    onFailure: host.batchFailed,
    urls: () => [...new Set([...clientAddresses(core.directory).map(({ url }) => url), ...home.urls])],
    attachments: () => site?.queue ?? null,
    onLine: () => {
      site?.linkChanged()
      line.changed()
    },
  })
  const core = makeAuthority(host, log)
  const standing = isGateway ? gatewayStanding(log, clock) : edgeStanding(log)
  const shared = sharedServices(core, { config, flags, standing, httpsPort: () => web.port })
  const { parts, gateway } = shared
  const quota: LinkQuota = new LinkQuota({
    budgets: shared.budgets,
    countsAddresses: config.maxConnectionsPerAddress > 0,
    capBytes: () => log.textCapBytes,
  })
  const trust = new EdgeTrust(core, log, home)
  shared.nodeCalls.identifyAsEdge(edgeId)
  shareAlerts(shared)
  const site: SiteFiles | null = isGateway ? null : new SiteFiles(shared, log)
  const line = linePart(shared)
  const requests = new CoreRequests({
    connect: (about, meter) => log.stream(about, meter),
    quota,
    isOpen: () => log.state.isLive,
    whenSilent: (onSilence) => log.whenSilent(onSilence),
    onSignIn: isGateway ? null : edgeSignIns(core, log, shared.nodeCalls),
  })
  const alarms = isGateway ? null : siteIntake(shared)
  if (isGateway) warnOfInputs(config, logger, 'gateway')
  const routes = { ...alarms?.routes, ...(site && { site, files: site }) }
  const pagerFeed = new PagerFeed(shared)
  const web: Web = new Web(shared, { pagerFeed, listeningSockets, home: requests, ...routes })
  defineNodeFolders(shared)
  const members = () => [...core.directory.nodes.values()]
  const nodeConfig = nodeConfigPart(shared, alarms?.intake ?? null)
  const list = [
    edgeClock(host),
    edgeMachinePart(shared),
    indexPart(core),
    core.disk,
    presencePart(shared),
    profilesPart(shared),
    shared.marks,
    new NodeRestart(shared, service),
    accessPart(shared),
    localPart(core, edgeCourier({ dataDir: folder.path, edgeId, log })),
    signInPart(shared),
    peoplePart(shared),
    new ChannelsService(shared),
    new AlarmPolicyService(shared),
    messagesPart(shared, null),
    new AlarmQueries(shared),
    alarmRuntimePart(shared),
    pagerFeed,
    ...(alarms?.parts ?? []),
    fileListPart(core),
    site !== null && site,
    nodeConfig,
    devicesPart(shared),
    pagersPart(shared),
    overviewPart(shared),
    ...diagnosticsParts({ ...shared, nodeConfig }),
    web,
    gateway,
    certificatesPart(shared, trust),
    new Announced(shared),
    new EdgeWays({ clock, authorities, kind: 'edge', edgeId, line: log, members }),
    line,
    edgeCallsPart(shared, log),
    shared.trial,
    // Home counts the messages itself.
    isGateway && loadTeller(log.peers, () => ({ ...gateway.status(), messages: 0 })),
  ]
  parts.use(list, config.services)
  return {
    role: new Role(core, parts),
    port: shared.httpsPort,
    managedPort: () => web.managedPort,
    setupCode: async () => null,
  }
}
