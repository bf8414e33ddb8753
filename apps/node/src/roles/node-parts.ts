import { join } from 'node:path'
import { clientAddresses, reachedAt } from '../cluster/client-addresses.ts'
import { type Service, services } from '../config/config.ts'
import { ownUrls } from '../data/own-names.ts'
import type { Part } from '../data/part.ts'
import { accessPart } from '../gateway/access-part.ts'
import { ConversationFrames } from '../gateway/conversation-frames.ts'
import type { Frames } from '../gateway/frames.ts'
import { Gateway } from '../gateway/gateway.ts'
import { presenceFrames } from '../gateway/presence-frames.ts'
import { Typing } from '../gateway/typing.ts'
import { ServiceRequests } from '../http/service-requests.ts'
import { Web } from '../http/web.ts'
import { TimeSlices } from '../platform/time-slices.ts'
import { version } from '../platform/version.ts'
import { auditHead } from '../services/audit/audit-head.ts'
import { AuditLog } from '../services/audit/audit-log.ts'
import { SetupService } from '../services/auth/setup.ts'
import { signInServices } from '../services/auth/sign-in-services.ts'
import { Backups } from '../services/backup/backups.ts'
import { Budgets } from '../services/budgets/budgets.ts'
import { ChannelViews } from '../services/channels/channel-views.ts'
import { Copies } from '../services/copies/copies.ts'
import { Announced } from '../services/discovery/announced.ts'
import { Edges } from '../services/edges/edges.ts'
import { homeCourier } from '../services/edges/home-courier.ts'
import { TypingPeers } from '../services/edges/typing-peers.ts'
import { FactorDuties } from '../services/factors/duties.ts'
import { Files } from '../services/files/files.ts'
import { Intake } from '../services/intake/intake.ts'
import { Conversations } from '../services/messages/conversations.ts'
import { LostEntries } from '../services/messages/lost-entries.ts'
import { MarkCollector } from '../services/messages/mark-collector.ts'
import { MessagesService } from '../services/messages/messages.ts'
import { Retention } from '../services/messages/retention.ts'
import { Searches } from '../services/messages/searches.ts'
import { Overview } from '../services/overview/overview.ts'
import { Presence } from '../services/presence/presence.ts'
import { Processes } from '../services/processes/processes.ts'
import { NodeSettingsFile } from '../services/settings/node-settings.ts'
import { Timekeeper } from '../services/time/timekeeper.ts'
import { Outgoing } from '../services/tokens/outgoing.ts'
import { Topology } from '../services/topology/topology.ts'
import { MachineUpdates } from '../services/updates/machine-updates.ts'
import { restoredFrom } from '../state/branches.ts'
import { knownNames } from '../state/ca-change.ts'
import { facilitySettings } from '../state/facility-settings.ts'
import { CertificateRenewal } from '../trust/certificate-renewal.ts'
import { validity } from '../trust/certificates.ts'
import { keptAuthorities } from '../trust/files.ts'
import { apiParts } from './api-parts.ts'
import type { NodePartsOptions } from './node-parts-options.ts'
import { areasOfOthers } from './service-parts.ts'

const siteName = 'main'

/** Builds the parts that every serving node has; a role lists those that it runs. */
export function nodeParts(options: NodePartsOptions) {
  const { core, standing, parts, config, snapshots } = options
  const {
    folder,
    log,
    directory,
    clock,
    machineClock,
    logger,
    alerts,
    metrics,
    proposer,
    db,
    disk,
    reader,
    passwords,
  } = core
  const node = {
    id: folder.identity.nodeId,
    version,
    // The set-up names the node while it runs.
    get name() {
      return folder.identity.nodeName
    },
  }
  const signIn = signInServices(core, {
    home: standing.home,
    openSessions: () => [...gateway.openSessions(), ...edges.openSessions()],
  })
  const { dpop, security, use, sessions, factors, attempts, auth } = signIn
  const budgets = new Budgets({
    clock: machineClock,
    logger,
    factorOf: (personId) =>
      directory.people.get(personId)?.kind === 'service' ? facilitySettings(directory).serviceBudget : 1,
  })
  const slices = new TimeSlices(machineClock)
  const presence = new Presence({ directory, log, clock, site: siteName })
  if (standing.peers !== null) presence.join(standing.peers, { nodeName: node.name })
  const marks = new MarkCollector(log)
  const views = new ChannelViews(directory, db)
  const conversations = new Conversations({
    log,
    reader,
    directory,
    db,
    views,
    marks,
    metrics,
    budgets,
    audience: (channelNo) => gateway.fanOut.ofChannel(channelNo).size,
    clock,
    spread: async (ids) => files.copies?.spread(ids),
    refusal: () => disk.refusal(),
  })
  const messages = new MessagesService({
    directory,
    views,
    conversations,
    proposer,
    db,
    home: standing.home,
    searches: new Searches(reader, budgets),
  })
  const lost = new LostEntries({
    ...core,
    ...(standing.kind === 'member' && { readIndex: () => log.readIndex() }),
  })
  const settings = new NodeSettingsFile(core.values, () =>
    processes.restart('the node is announced in another way', 'discovery'),
  )
  const formerIds = restoredFrom(db, node.id)
  const discovery = new Announced({
    view: core,
    settings,
    siteName,
    formerIds,
    beaconPort: config.beaconPort,
    httpsPort: () => config.publicPort || web.port,
    home: standing.home && (() => standing.home?.state.url ?? ''),
    onCopy: options.onCopy ?? ((address, port) => copies.suspect(address, port)),
  })
  const copies = new Copies({
    core,
    httpsPort: () => web.port,
    keys: () => (folder.trust.authority.key ? keptAuthorities(folder.path).map(({ key }) => key) : []),
    restoredFrom: formerIds,
    announce: (announced) => {
      void discovery.silence(!announced)
      processes.restart('there is a copy of this node, or none any more')
    },
    ...options.copy,
  })
  const setup = new SetupService({
    folder,
    directory,
    proposer,
    passwords,
    setupCode: core.setupCode,
    clock,
    version,
    onSetUp: async () => {
      logger.info(`the facility is set up; its CA has the fingerprint ${folder.caFingerprint.colons}`)
      void discovery.restart()
      processes.restart('the node is set up')
      await certificates.look()
    },
  })
  const overview = new Overview({
    node,
    mode: standing.kind === 'single' ? 'single' : 'cluster',
    caFingerprint: () => folder.caFingerprint.colons,
    certificateExpiresAt: () => validity(folder.trust.node.certificate).until,
    addresses: () => ownUrls(config.publicNames, config.publicPort || web.port),
    parts: () => parts.status(),
    dataDir: folder.path,
    log,
    directory,
    reader,
    metrics,
    alerts,
    home: standing.home,
    confirmations: standing.confirmations,
    clock,
  })
  const updates = new MachineUpdates({
    core,
    standing,
    isSetUp: () => setup.setUp,
    ...(options.others && { others: options.others }),
  })
  /** The one check of whether clients may come in; every way in asks it. */
  const closed = () => standing.unfit() ?? updates.closed
  const gateway = new Gateway({
    node,
    closed,
    directory,
    sessions,
    presence,
    channelViews: views,
    metrics,
    clock: machineClock,
    logger,
    // Clients of a gateway know the balancer, and reach nothing behind it.
    nodes: () => (options.home?.isGateway ? [] : clientAddresses(directory).map(({ url }) => url)),
    readOnly: standing.readOnly,
    home: options.home?.isGateway ? null : standing.home,
    budgets,
    slices,
    frames: parts.frames as Frames,
    security,
  })
  const typingPeers = new TypingPeers(standing.peers)
  const typing = new Typing({ peers: typingPeers, directory, fanOut: gateway.fanOut, clock })
  const backups = new Backups({
    folder,
    backupFolder: config.backupDir ?? join(folder.path, 'backups'),
    version,
    directory,
    proposer,
    log,
    snapshots,
    leads: standing.leads,
    alerts,
    clock,
    logger,
  })
  const files = new Files({
    core,
    clamdSocket: config.clamdSocket,
    recoveryRecipient: () => backups.settings().recipient,
    leads: standing.leads,
  })
  /** How scripts and new edge nodes reach the facility, and by what they know it. */
  const facility = () => ({
    members: reachedAt(directory, {
      nodeId: node.id,
      httpsPort: web.port,
      address: config.clusterAddress,
    }),
    caFingerprint: folder.caFingerprint.hex,
  })
  const duties = new FactorDuties({ directory, proposer, clock, factors, logger, leads: standing.leads })
  const certificates = new CertificateRenewal({
    renew: (nowMs) =>
      options.home?.trust.renew(nowMs) ??
      folder.renewTrust(nowMs, knownNames(directory, nowMs), () => factors.needsFormerAuthority()),
    foreignNames: () => folder.foreignNames(),
    use: () => {
      web.reloadCertificate()
      void discovery.followCa()
      duties.lookSoon()
      processes.restart('its keys have changed')
      options.onNewCertificates?.()
    },
    clock,
    alerts,
    logger,
  })
  const renewed = () => certificates.look()
  const topology = new Topology({
    view: core,
    standing,
    edges: () => edges.list(),
    httpsPort: () => web.port,
    cluster: options.cluster ?? null,
  })
  const edges = new Edges({
    folder,
    db,
    directory,
    log,
    proposer,
    dpop,
    sessions,
    conversations,
    budgets,
    clock,
    logger,
    version,
    facility,
    alerts,
    presence,
    topology,
    typing: typingPeers,
    config,
    loads: overview.loads,
    lost: standing.kind === 'single' ? lost : null,
    readOnly: () => standing.unfit() ?? standing.readOnly(),
    renewed,
    serve: (connection, remote) => web.serve(connection, remote),
  })
  const ownsLog = standing.kind === 'single' && config.services.includes('log')
  const left = ownsLog ? services.filter((service) => !config.services.includes(service)) : []
  const processes = new Processes({
    log,
    clock,
    presence,
    typing: typingPeers,
    alerts,
    logger,
    version,
    loads: overview.loads,
    onCopy: (address, port) => copies.suspect(address, port),
    dataDir: folder.path,
    others: left,
  })
  /** Areas of the API that another process of this node answers. */
  const areas = new Map<string, Service>()
  const web = new Web({
    view: core,
    config,
    listeningSockets: options.listeningSockets,
    socketPath: options.socketPath ?? null,
    parts,
    sessions,
    setup,
    presence,
    overview,
    budgets,
    slices,
    closed,
    backups,
    files,
    acceptClient: (socket, meta) => gateway.accept(socket, meta),
    edges: standing.home === null ? edges : null,
    home: options.home?.requests ?? null,
    others: left.length === 0 ? null : new ServiceRequests({ services: areas, processes }),
  })
  disk.onChange((level, message) => {
    if (level !== 'low')
      gateway.broadcast({ t: 'notice', level: level === 'full' ? 'alert' : 'info', code: 'disk', message })
    // The index would use the reserve, which is for signing in and for revoking.
    return reader.pauseIndex(level === 'full')
  })
  const part = {
    time: new Timekeeper(core),
    index: {
      name: 'index',
      start: () => reader.start(),
      committed: {
        entries: (all) => reader.entriesStored(all.reduce((sum, { count }) => sum + count, 0)),
        expired: (all) => reader.entriesStored(all.length),
      },
      stop: () => reader.stop(),
    },
    audit: new AuditLog(core, standing),
    disk,
    presence: {
      name: 'presence',
      api: { presence },
      frames: presenceFrames(presence),
      start: () => presence.start(),
      stop: () => presence.stop(),
      status: () => ({ peopleOnline: presence.onlineCount }),
    },
    marks: { name: 'marks', stop: () => marks.flush() },
    overview: {
      name: 'overview',
      api: { overview },
      status: auditHead(db),
      start: () => overview.start(),
      stop: () => overview.stop(),
    },
    retention: new Retention({ directory, proposer, db, logger, leads: standing.leads }),
    backups: {
      name: 'backups',
      api: { backups },
      start: () => backups.start(),
      stop: () => backups.stop(),
    },
    updates,
    access: accessPart({
      core,
      gateway,
      directory,
      sessions,
      channelViews: views,
      clock: machineClock,
      standing,
      attempts,
      security,
      setup,
      auth,
      courier: options.home?.courier ?? homeCourier(core, edges),
    }),
    auth: {
      name: 'sign-in',
      api: { auth, factors, terminals: signIn.terminals },
    },
    duties,
    use,
    ...apiParts(core, { signIn, presence, views, settings, facility, renewed }),
    outgoing: new Outgoing({
      directory,
      conversations,
      marks,
      views,
      clock,
      logger,
      leads: standing.leads,
      ca: () => folder.trust.authority.certificate,
    }),
    intake: new Intake({ config, folder, directory, messages, budgets, use, logger, clock }),
    messages: {
      name: 'messages',
      frames: new ConversationFrames({
        gateway,
        conversations,
        typing,
        lost: standing.kind === 'edge' ? null : lost,
      }).frames,
      api: { messages },
    },
    lost,
    files,
    web,
    gateway,
    edges,
    topology,
    processes,
    copies,
    certificates,
    discovery,
  } satisfies { [name: string]: Part }
  if (left.length > 0) for (const [area, name] of areasOfOthers(config.services, part)) areas.set(area, name)
  return { part, setup }
}
