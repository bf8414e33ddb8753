import { loadBalancerOf, reachedAt } from '../cluster/membership/client-addresses.ts'
import type { Config, ConfigInput } from '../config/config.ts'
import { readEnvironment } from '../config/env.ts'
import { SettingsFile } from '../config/settings-file.ts'
import type { Authority } from '../data/authority.ts'
import { Parts } from '../data/part.ts'
import type { Standing } from '../data/standing.ts'
import { AlarmFrames } from '../gateway/alarm-frames.ts'
import { ConnectionRings } from '../gateway/connection-rings.ts'
import { gatewayPart } from '../gateway/gateway-part.ts'
import { LiveQueries } from '../gateway/live/live-queries.ts'
import { sendUnstoredFrames } from '../gateway/unstored-frames.ts'
import { builtUi } from '../http/built-ui.ts'
import { appliancePaths } from '../machine/paths.ts'
import { readRelease } from '../machine/release.ts'
import { JobRunner } from '../platform/jobs/job-runner.ts'
import { TimeSlices } from '../platform/time-slices.ts'
import { version } from '../platform/version.ts'
import { Roster } from '../services/alarms/duty/roster.ts'
import { Heartbeats } from '../services/alarms/heartbeats/heartbeats.ts'
import { PagerRegistry } from '../services/alarms/pagers/pager-registry.ts'
import { AlarmAges } from '../services/alarms/runtime/alarm-ages.ts'
import { AlarmBoard } from '../services/alarms/runtime/alarm-board.ts'
import { AlarmRinger } from '../services/alarms/runtime/alarm-ringer.ts'
import { Deliveries } from '../services/alarms/runtime/routing/deliveries.ts'
import { UnstoredAlarms } from '../services/alarms/runtime/unstored/unstored-alarms.ts'
import { TimelineRecorder } from '../services/alarms/timeline/recorder.ts'
import { TimelineWriter } from '../services/alarms/timeline/timeline-writer.ts'
import { EdgeCalls } from '../services/cluster/nodes/edge-calls.ts'
import { defaultSite, lastSiteReader } from '../services/devices/presence/last-sites.ts'
import { Presence } from '../services/devices/presence/presence.ts'
import { facilityOrigins } from '../services/identity/auth/facility-origins.ts'
import { SetupService } from '../services/identity/auth/setup.ts'
import { signInServices } from '../services/identity/auth/sign-in-services.ts'
import { Budgets, budgetFactors } from '../services/messaging/budgets/budgets.ts'
import { messageServices } from '../services/messaging/messages/message-services.ts'
import { SnmpUsers } from '../services/messaging/tokens/snmp-users.ts'
import { TypingPeers } from '../services/network/edges/link/typing-peers.ts'
import { ServedCertificate } from '../services/network/site-certificate/served.ts'
import { EdgeAlertChanges } from '../services/operations/alerts/edge-alerts.ts'
import { NodeJobs } from '../services/operations/overview/node-jobs.ts'
import { Overview } from '../services/operations/overview/overview.ts'
import { NodeSettingsFile } from '../services/operations/settings/node-settings.ts'
import { Trial } from '../services/operations/updates/trial.ts'

const siteName = defaultSite

interface SharedOptions {
  /** Only on a cluster member: whether it receives another member's heartbeats. */
  isAlive?: (nodeId: string) => boolean
  config: Config
  flags?: ConfigInput | undefined
  standing: Standing
  /** Only on an edge node. */
  edgeId?: string
  isWorker?: true
  /** Of the part `web`, which is made later. */
  httpsPort: () => number
  /** In a cluster: resolves when enough nodes have these files. */
  spread?: (files: readonly string[]) => Promise<void>
}

/**
 * What every process has that takes clients, because several parts need the same one. A role hands it to its parts; each of them
 * names in its options what it takes, and cannot name the whole, which is in a layer above it.
 */
export function sharedServices(
  core: Authority,
  {
    config,
    flags = {},
    standing,
    httpsPort,
    isAlive,
    edgeId,
    isWorker,
    spread = async () => {},
  }: SharedOptions,
) {
  const { folder, log, directory, clock, machineClock, logger, metrics, disk } = core
  const { remoteCore, leads, peers } = standing
  const environment = readEnvironment()
  const jobRunner = new JobRunner({ ...core, leads, isReadOnly: () => standing.readOnly() !== null })
  const parts = new Parts(jobRunner)
  const budgets = new Budgets({ clock: machineClock, logger, factorOf: budgetFactors(directory) })
  const signIn = signInServices(core, { remoteCore, isAlive, openSessions: () => parts.openSessions() })
  const slices = new TimeSlices(machineClock)
  const presence = new Presence({ directory, log, clock, site: siteName, lastSite: lastSiteReader(core.db) })
  if (peers !== null) presence.join(peers, { nodeName: folder.identity.nodeName })
  const roster = new Roster({ ...core, remoteCore, presence })
  const messaging = messageServices(core, {
    roster,
    budgets,
    slices,
    remoteCore,
    spread,
    audience: (channelNo) => gateway.fanOut.ofChannel(channelNo).size,
  })
  const alarmAges = new AlarmAges(machineClock, core.values)
  const liveAlarms = new AlarmBoard({
    ...core,
    conversations: messaging.conversations,
    ages: alarmAges,
    roster,
    presence,
    remoteCore,
  })
  const alarmFeed = new AlarmRinger(machineClock)
  const timeline = new TimelineRecorder(clock, environment.recordsTimelines)
  const deliveries = new Deliveries({ directory, clock: machineClock, presence, liveAlarms, timeline })
  const overview = new Overview({ ...core, config, standing, parts, httpsPort, presence })
  const trial = new Trial()
  /** The one check of whether clients may come in; every way in asks it. */
  const closed = () => standing.notReady() ?? trial.closed
  const heartbeats: Heartbeats = new Heartbeats({
    ...core,
    standing,
    closed,
    liveAlarms,
    edgeId: edgeId ?? null,
    isWorker: isWorker ?? false,
  })
  const gateway = gatewayPart({
    folder,
    directory,
    disk,
    metrics,
    logger,
    clock: machineClock,
    standing,
    parts,
    isLoadBalanced: standing.isGateway || config.failover === 'load-balancer',
    closed,
    sessions: signIn.sessions,
    security: signIn.security,
    heartbeats,
    channelViews: messaging.views,
    presence,
    budgets,
    slices,
  })
  const siteCertificate = new ServedCertificate({ ...core, config, parts, leads })
  const unstored = new UnstoredAlarms({ ...core, standing, liveAlarms, alarmAges, presence, timeline })
  sendUnstoredFrames(unstored, gateway.fanOut, directory)
  return {
    ...core,
    ...signIn,
    ...messaging,
    core,
    config,
    uiFolder: config.uiDir ?? builtUi(),
    settingsFile: new SettingsFile(config.dataDir, flags, environment.holdfast),
    platform: readRelease(appliancePaths(environment.machineRoot)).kind,
    version,
    siteName,
    siteCertificate,
    standing,
    remoteCore,
    leads,
    parts,
    jobRunner,
    facilityOrigins: () => facilityOrigins({ ...core, httpsPort, failover: signIn.failover }),
    nodeJobs: new NodeJobs(jobRunner),
    httpsPort,
    budgets,
    slices,
    presence,
    pagers: new PagerRegistry({ ...signIn, ...messaging, directory, presence, clock, remoteCore }),
    overview,
    loads: overview.loads,
    trial,
    closed,
    gateway,
    liveQueries: new LiveQueries({
      ...core,
      ...signIn,
      gateway,
      parts,
      standing,
      presence,
      roster,
      liveAlarms,
      slices,
      budgets,
    }),
    heartbeats,
    alarmAges,
    liveAlarms,
    roster,
    unstored,
    alarmFrames: new AlarmFrames({ board: liveAlarms, fanOut: gateway.fanOut, directory, clock }),
    /** The `AlarmFeed` of this process. */
    alarmFeed,
    timeline,
    deliveries,
    timelineWriter: new TimelineWriter({
      ...{ ...core, standing, presence, roster, liveAlarms, timeline, unstored },
      isWorker: isWorker ?? false,
    }),
    connectionRings: new ConnectionRings({
      liveAlarms,
      alarmFeed,
      timeline,
      deliveries,
      directory,
      clock: machineClock,
      fanOut: gateway.fanOut,
    }),
    edgeCalls: new EdgeCalls(),
    edgeAlerts: new EdgeAlertChanges(standing.peers),
    snmpUsers: new SnmpUsers(core),
    typing: new TypingPeers(peers),
    nodeSettings: new NodeSettingsFile(core.values, () => void parts.tell('nodeSettings')),
    setup: new SetupService({ ...core, version, siteCertificate, onSetUp: () => parts.tell('setUp') }),
    /** How scripts and new edge nodes reach the facility, and by what they know it. */
    facility: () => ({
      members: [
        ...reachedAt(directory, {
          nodeId: folder.identity.nodeId,
          httpsPort: httpsPort(),
          address: config.clusterAddress,
          host: config.host,
        }),
        ...loadBalancerOf(config, httpsPort()),
      ],
      caFingerprint: folder.caFingerprint.hex,
    }),
  }
}
