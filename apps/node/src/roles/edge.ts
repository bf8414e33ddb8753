import { clientAddresses } from '../cluster/membership/client-addresses.ts'
import { makeAuthority } from '../data/authority.ts'
import type { CoreAddress } from '../data/core-address.ts'
import { keptFor } from '../data/incidents.ts'
import { edgeStanding, gatewayStanding } from '../data/standing.ts'
import { edgeCourier } from '../edge/courier/edge-courier.ts'
import { EdgeLog } from '../edge/edge-log.ts'
import { quotaAlertsJob } from '../edge/link/quota-alerts.ts'
import { accessPart } from '../gateway/access-part.ts'
import { messagesPart } from '../gateway/messages-part.ts'
import { linePart } from '../gateway/node-notices.ts'
import { presencePart } from '../gateway/presence-frames.ts'
import { profilesPart } from '../gateway/profiles-part.ts'
import { CoreRequests } from '../http/proxy/core-requests.ts'
import { ReadyNodes } from '../http/server/ready-nodes.ts'
import { Web } from '../http/web.ts'
import { version } from '../platform/version.ts'
import { DutyService } from '../services/alarms/duty/duty-service.ts'
import { Handovers } from '../services/alarms/duty/notices/handovers.ts'
import { HeartbeatAlarms } from '../services/alarms/heartbeats/heartbeat-alarms.ts'
import { warnOfInputs } from '../services/alarms/intake/input-ports.ts'
import { siteIntake } from '../services/alarms/intake/site-intake.ts'
import { delegatingSpool } from '../services/alarms/intake/spool/delegated-spool.ts'
import { PagerFeed } from '../services/alarms/pagers/feed/pager-feed.ts'
import { pagersPart } from '../services/alarms/pagers/pagers.ts'
import { AlarmReportService } from '../services/alarms/report/alarm-report.ts'
import { EquipmentService } from '../services/alarms/rules/equipment.ts'
import { AlarmQueries } from '../services/alarms/runtime/alarm-queries.ts'
import { alarmRuntimePart } from '../services/alarms/runtime/alarm-runtime-part.ts'
import { AlarmPolicyService } from '../services/alarms/runtime/policy/alarm-policy.ts'
import { SilenceList } from '../services/alarms/runtime/routing/silence-list.ts'
import { TimelineQueries } from '../services/alarms/timeline/timeline-queries.ts'
import { edgeCallsPart } from '../services/cluster/nodes/edge-calls.ts'
import { edgePowerAudit } from '../services/cluster/nodes/power-audit.ts'
import { NodeRestart } from '../services/cluster/nodes/restart.ts'
import { edgeClock } from '../services/cluster/time/edge-clock.ts'
import { devicesPart } from '../services/devices/registry/devices.ts'
import { fileListPart } from '../services/files/site/list-part.ts'
import { SiteFiles } from '../services/files/site/site-files.ts'
import { localPart } from '../services/identity/auth/local-part.ts'
import { edgeSignIns } from '../services/identity/auth/offline/edge-sign-ins.ts'
import { signInPart } from '../services/identity/auth/sign-in-services.ts'
import { peoplePart } from '../services/identity/people/people.ts'
import { LinkQuota } from '../services/messaging/budgets/link-quota.ts'
import { ChannelsService } from '../services/messaging/channels/channels.ts'
import { indexPart } from '../services/messaging/messages/index-part.ts'
import { certificatesPart } from '../services/network/ca/certificates-part.ts'
import { Announced } from '../services/network/discovery/announced.ts'
import { EdgeTrust } from '../services/network/enrolment/edge-trust.ts'
import { siteCertificateParts } from '../services/network/site-certificate/parts.ts'
import { EdgeWays } from '../services/network/topology/edge-ways.ts'
import { Downtime } from '../services/operations/alerts/downtime.ts'
import { edgeAlertsPart } from '../services/operations/alerts/edge-alerts.ts'
import { defineNodeFolders } from '../services/operations/backup/targets/node-folder.ts'
import { edgeMachinePart } from '../services/operations/machine/machine-part.ts'
import { nodeConfigPart } from '../services/operations/node-config/node-config.ts'
import { diagnosticsParts } from '../services/operations/node-logs/node-logs.ts'
import { loadTeller } from '../services/operations/overview/loads.ts'
import { overviewPart } from '../services/operations/overview/overview.ts'
import { nodeNetwork } from '../services/operations/security/node-network.ts'
import { nodeSecurityPart } from '../services/operations/security/node-security.ts'
import { SiteUpdater } from '../services/operations/updates/sites/site-updater.ts'
import { syncCall } from '../services/operations/updates/sites/sync-call.ts'
import { updatePaths } from '../services/operations/updates/update-paths.ts'
import { offlineLeaseMs } from '../state/facility-settings.ts'
import { loadEdgeKey } from '../trust/edge-key.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { Role } from './role.ts'
import { sharedServices } from './shared-services.ts'

/** A node that follows the facility's others without a vote, for a site or network of its own. */
export async function edge(
  { host, config, flags, listeningSockets, ...service }: NodeRoleOptions,
  remoteAddress: CoreAddress,
): Promise<NodeRole> {
  const { folder, logger, clock } = host
  const { edgeId } = remoteAddress
  /** It keeps nothing: clients come in at several of them, and each may go at any moment. */
  const isGateway = config.gatewayCodeFile !== null
  const authorities = (): string => trust.authorities()
  const idOf = (personNo: number): string => core.directory.peopleByNo.get(personNo)?.id ?? ''
  const urls = (): string[] => [
    ...new Set([...clientAddresses(core.directory).map(({ url }) => url), ...remoteAddress.urls]),
  ]
  const log: EdgeLog = new EdgeLog({
    clock,
    logger,
    version,
    versionGuard: host.versionGuard,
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
    onUndone: (message) =>
      core.incidents.report({ level: 'alert', code: 'core-changes-lost', message, keepMs: keptFor.week }),
    urls,
    attachments: () => site?.queue ?? null,
    onLine: () => {
      site?.linkChanged()
      line.changed()
    },
  })
  const core = makeAuthority(host, log)
  // Only a gateway polls the core nodes: an edge node's link may be slow or metered.
  const coreNodes: ReadyNodes = new ReadyNodes({
    urls,
    authorities,
    onAbandoned: (url) => {
      if (url === log.state.url) log.failOver(coreNodes.orderFor(edgeId)[0] ?? url)
    },
    onChecked: () => line.coreChecked(),
  })
  const standing = isGateway
    ? gatewayStanding(log, clock, () => coreNodes.readOnlyReason(log.state.url))
    : edgeStanding(log)
  const shared = sharedServices(core, { config, flags, standing, edgeId, httpsPort: () => web.port })
  const { parts, gateway } = shared
  const quota: LinkQuota = new LinkQuota({
    budgets: shared.budgets,
    countsAddresses: config.maxConnectionsPerAddress > 0,
    capBytes: () => log.textCapBytes,
  })
  const trust = new EdgeTrust(core, log, remoteAddress)
  shared.nodeCalls.identifyAsEdge(edgeId)
  const site: SiteFiles | null = isGateway ? null : new SiteFiles(shared, log)
  const line = linePart({ ...shared, onRemoved: () => web.drain() })
  const requests = new CoreRequests({
    connect: (about, meter) => log.stream(about, meter),
    quota,
    isOpen: () => log.state.isLive,
    whenSilent: (onSilence) => log.whenSilent(onSilence),
    onSignIn: isGateway ? null : edgeSignIns(core, log, shared.nodeCalls),
  })
  const alarms = site && siteIntake({ ...shared, uploads: site.uploads })
  const faults = alarms?.intake.faults ?? null
  const heartbeatAlarms = faults !== null && new HeartbeatAlarms({ ...shared, faults })
  if (isGateway) warnOfInputs(config, logger, 'gateway')
  const routes = {
    ...alarms?.routes,
    ...(heartbeatAlarms && { heartbeatAlarms }),
    ...(site && { site, files: site }),
  }
  const pagerFeed = new PagerFeed(shared, { log, quota })
  const web: Web = new Web(shared, { pagerFeed, listeningSockets, remoteCore: requests, ...routes })
  defineNodeFolders(shared)
  const members = () => [...core.directory.nodes.values()]
  const nodeConfig = nodeConfigPart({ ...shared, restart: service.restart }, alarms?.intake ?? null)
  const updater = new SiteUpdater({
    clock,
    paths: updatePaths(folder),
    openStream: (about) => log.stream(about),
    isOpen: () => shared.trial.closed === null,
  })
  shared.nodeCalls.handle(syncCall, ({ order }) => updater.sync(order))
  const list = [
    edgeClock(host),
    edgeMachinePart(shared),
    indexPart(core),
    core.disk,
    presencePart(shared),
    profilesPart(shared),
    shared.liveQueries,
    shared.receipts,
    new NodeRestart({ ...shared, powerAudit: edgePowerAudit(core) }, service),
    nodeSecurityPart(shared, () => nodeNetwork(shared, urls())),
    accessPart(shared),
    localPart(core, edgeCourier({ dataDir: folder.path, edgeId, log })),
    signInPart(shared),
    peoplePart(shared),
    new ChannelsService(shared),
    new AlarmPolicyService(shared),
    messagesPart(shared, null, alarms?.intake.clients ?? delegatingSpool(shared)),
    new AlarmReportService(shared),
    new AlarmQueries(shared),
    new DutyService(shared),
    !isGateway && new Handovers(shared),
    new SilenceList(shared),
    new TimelineQueries(shared),
    shared.timelineWriter,
    alarmRuntimePart(shared),
    shared.heartbeats,
    shared.unstored,
    pagerFeed,
    ...(alarms?.parts ?? []),
    alarms !== null && new EquipmentService(shared, alarms.intake),
    heartbeatAlarms,
    fileListPart(core),
    site !== null && site,
    nodeConfig,
    devicesPart(shared),
    pagersPart(shared),
    overviewPart(shared),
    ...diagnosticsParts({ ...shared, nodeConfig }),
    ...siteCertificateParts(shared, 'edge'),
    web,
    gateway,
    certificatesPart(shared, trust),
    new Announced(shared),
    new EdgeWays({ clock, authorities, kind: 'edge', edgeId, line: log, members }),
    line,
    isGateway && coreNodes,
    !isGateway && new Downtime(shared),
    edgeAlertsPart({ ...shared, faults }, log),
    { name: 'link-quotas', jobs: [quotaAlertsJob(shared, () => [{ site: null, usage: log.usage }])] },
    updater,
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
