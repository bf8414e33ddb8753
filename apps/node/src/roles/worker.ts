import type { WebSocket } from 'ws'
import type { Service } from '../config/config.ts'
import { makeAuthority } from '../data/authority.ts'
import { copyHold } from '../data/holds.ts'
import { workerStanding } from '../data/standing.ts'
import { accessPart } from '../gateway/access-part.ts'
import { messagesPart } from '../gateway/messages-part.ts'
import { presencePart } from '../gateway/presence-frames.ts'
import { profilesPart } from '../gateway/profiles-part.ts'
import { Web } from '../http/web.ts'
import { requestSocket } from '../log/worker/protocol.ts'
import { WorkerLog } from '../log/worker/worker-log.ts'
import { DutyService } from '../services/alarms/duty/duty-service.ts'
import { delegatingSpool } from '../services/alarms/intake/spool/delegated-spool.ts'
import { pagersPart } from '../services/alarms/pagers/pagers.ts'
import { AlarmReportService } from '../services/alarms/report/alarm-report.ts'
import { AlarmQueries } from '../services/alarms/runtime/alarm-queries.ts'
import { alarmRuntimePart } from '../services/alarms/runtime/alarm-runtime-part.ts'
import { AlarmPolicyService } from '../services/alarms/runtime/policy/alarm-policy.ts'
import { SilenceList } from '../services/alarms/runtime/routing/silence-list.ts'
import { TimelineQueries } from '../services/alarms/timeline/timeline-queries.ts'
import { AuditLog } from '../services/audit/audit-log.ts'
import { devicesPart } from '../services/devices/registry/devices.ts'
import { Files } from '../services/files/files.ts'
import { workerUploadsPart } from '../services/files/upload/worker-uploads.ts'
import { signInPart } from '../services/identity/auth/sign-in-services.ts'
import { FactorDuties } from '../services/identity/factors/duties.ts'
import { oidcPart } from '../services/identity/oidc/oidc-part.ts'
import { peoplePart } from '../services/identity/people/people.ts'
import { ChannelsService } from '../services/messaging/channels/channels.ts'
import { indexPart } from '../services/messaging/messages/index-part.ts'
import { LostEntries } from '../services/messaging/messages/lost-entries.ts'
import { TokensService } from '../services/messaging/tokens/tokens.ts'
import { Announced } from '../services/network/discovery/announced.ts'
import { loadTeller } from '../services/operations/overview/loads.ts'
import { jobReporter } from '../services/operations/overview/node-jobs.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { Role } from './role.ts'
import { sharedServices } from './shared-services.ts'

/** Some services of a node, beside the process that owns its log. @param link to that process */
export function worker({ host, config, restart }: NodeRoleOptions, link: WebSocket): NodeRole {
  const { folder, clock, alerts } = host
  const has = (service: Service) => config.services.includes(service)
  const log = new WorkerLog(link, {
    logger: host.logger,
    clock,
    onGone: () => restart('the log process exited or requested a restart'),
  })
  log.tellAlerts(alerts)
  const core = makeAuthority(host, log)
  const shared = sharedServices(core, {
    config,
    standing: workerStanding(log),
    isWorker: true,
    httpsPort: () => web.port,
  })
  const { parts, gateway } = shared
  const files = has('files') && new Files(shared)
  const socketPath = requestSocket(folder.path, config.services)
  const web: Web = new Web(shared, { socketPath, ...(files && { files }) })
  const discovery = has('discovery') && new Announced(shared, log)
  if (discovery && host.holds.has(copyHold)) void discovery.silence(true)
  parts.use([
    has('messaging') && indexPart(core),
    has('messaging') && core.disk,
    has('messaging') && shared.receipts,
    accessPart(shared),
    shared.use,
    presencePart(shared),
    profilesPart(shared),
    shared.liveQueries,
    has('auth') && signInPart(shared),
    has('auth') && new FactorDuties(shared),
    has('auth') && oidcPart(shared),
    has('identity') && peoplePart(shared),
    has('identity') && new TokensService(shared),
    has('messaging') && messagesPart(shared, new LostEntries(core), delegatingSpool(shared)),
    has('messaging') && shared.unstored,
    has('messaging') && new AlarmReportService(shared),
    has('messaging') && new AlarmQueries(shared),
    has('messaging') && new DutyService(shared),
    has('messaging') && new SilenceList(shared),
    has('messaging') && new TimelineQueries(shared),
    shared.timelineWriter,
    alarmRuntimePart(shared, { isWorker: true }),
    has('channels') && new ChannelsService(shared),
    has('channels') && new AlarmPolicyService(shared),
    files,
    files && workerUploadsPart(core, files.uploads),
    has('audit') && new AuditLog(shared),
    has('devices') && devicesPart(shared),
    pagersPart(shared),
    shared.heartbeats,
    shared.siteCertificate,
    web,
    gateway,
    loadTeller(log.peers, () => ({ ...gateway.status(), messages: core.metrics.messages })),
    // It announces a port, which has to be open by then.
    discovery,
    jobReporter(log.peers, shared.jobRunner),
    { name: 'requests', start: () => log.ready() },
  ])
  return { role: new Role(core, parts), port: shared.httpsPort, setupCode: async () => null }
}
