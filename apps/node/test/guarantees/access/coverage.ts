/**
 * Every procedure, frame and HTTP route is either read by a probe or stream, or has a reason why it shows no message content.
 * coverage.test.ts fails for one that is missing here. "Content" is a message's text, the name and bytes of its files,
 * a silence's reason and a duty role's calendar.
 */
import type { ServerFrame } from '@holdfast/api/contract/frames'

const words = (text: string): string[] => text.trim().split(/\s+/)

interface Coverage {
  /** The probe or stream that reads each name. */
  probed: Record<string, string>
  /** Names by reason. */
  withoutContent: Record<string, string[]>
}

/** Queries that the sweep leaves out, because they contact other hosts or the machine's root services. */
export const notSwept = words(`
  copies.facts discovery.peers discovery.dns machine.platform machine.network machine.timeServers time.read`)

/** The rows of the policy table, including the client frames. The sweep also calls the queries among them. */
export const actions: Coverage = {
  probed: {
    'messages.page': 'page',
    'messages.thread': 'thread',
    'messages.search': 'search',
    'messages.mentions': 'mentions',
    'messages.export': 'export',
    'messages.setAside': 'undelivered',
    'messages.undeliveredOfPrograms': 'undelivered',
    'alarms.list': 'alarms',
    'alarms.faults': 'faults',
    'alarms.report': 'alarmReport',
    'alarms.timeline': 'alarmTimeline',
    'alarms.recipients': 'alarmRecipients',
    'files.list': 'fileList',
    'files.download': 'download',
    'storedFiles.list': 'storedFiles',
    'storedFiles.get': 'storedFile',
    'silences.list': 'silences',
    'duty.calendar': 'dutyCalendar',
    'duty.list': 'dutyList',
    'duty.plan': 'dutyPlan',
    'duty.preview': 'dutyPreview',
    'equipment.inputs': 'equipmentInputs',
    'equipment.preview': 'equipmentPreview',
    'equipment.review': 'equipmentReview',
    'frame.auth': 'previews',
    'frame.sync': 'sync',
    'frame.history': 'history',
    'frame.query': 'queryFrame',
  },
  withoutContent: {
    'returns the position or state of a write': words(`
      messages.post messages.pin messages.sent messages.settle messages.settleForProgram messages.setQuietHours files.upload
      files.remove storedFiles.decide frame.send frame.edit frame.delete frame.pin frame.react frame.acknowledge frame.remind
      frame.cancelAlarm frame.prefer frame.sign frame.mark frame.clearAlarm frame.reopenAlarm frame.takeDuty frame.releaseDuty
      frame.handBackAlarm frame.escalateAlarm frame.markSafe
      frame.silence frame.endSilence duty.create duty.update duty.remove duty.addOverride duty.removeOverride`),
    'is empty while the node can write; the isolation test checks its readers': words('alarms.unstored'),
    'returns receipts, presence or reachability': words(`
      alarms.health alarms.delivery messages.receipts messages.receiptCounts
      messages.marks alarms.unreachable presence.list presence.states
      frame.presence frame.sound frame.watch frame.typing frame.ping`),
    'ends or pauses subscriptions': words('frame.unsubscribe frame.visibility'),
    'returns the caller’s own duty roles and shifts': words('duty.mine duty.shifts'),
    'returns the settings and members of channels and groups': words(`
      channels.list channels.listAll channels.get channels.create channels.direct channels.directGroup channels.setDefault
      channels.update channels.archive channels.unarchive channels.addMembers channels.removeMembers channels.setMemberRole
      channels.members channels.membership channels.mayCreate channels.createOwn channels.setTopic channels.setArchived
      channels.join channels.leave alarmPolicy.get alarmPolicy.set alarmPolicy.templates groups.list groups.create groups.update
      groups.remove groups.addMembers groups.removeMembers`),
    'signs in, or manages sign-in methods': words(`
      auth.login auth.loginWithPasskey auth.recover auth.prove auth.logout auth.setLanguage auth.me auth.changePassword auth.renewRecoveryCodes
      auth.failover auth.credentials auth.sessions auth.endSession factors.mine factors.addCode factors.newPasskey factors.addPasskey factors.passkeyRequest
      factors.dropPassword factors.remove terminals.ask terminals.about terminals.confirm terminals.answer local.ownerCode
      oidc.get oidc.set oidc.remove oidc.test oidc.offer oidc.begin oidc.beginLink oidc.finish oidc.login oidc.prove ldap.get
      ldap.set ldap.remove ldap.test ldap.groups ldapSync.status ldapSync.preview ldapSync.run identities.list identities.link
      ldapSync.reconnections ldapSync.reconnect
      identities.unlink offlineSignIn.sites grants.list grants.create grants.revoke grants.use`),
    'returns accounts, devices or tokens': words(`
      people.list people.names people.get people.add people.update people.setRole people.setPassword people.resetFactors people.confirm
      people.suspend people.resume people.erase people.unlock people.endSessions people.addMany people.checkMany people.importCsv
      profiles.list profiles.get profiles.update profiles.clear profiles.picture notices.list notices.seen tokens.list tokens.create
      ownership.list ownership.takeOver
      tokens.rotate tokens.setPushCa tokens.setAlarmRule tokens.setHeartbeat tokens.setNetworks tokens.setSnmpUser tokens.revoke devices.challenge devices.enrol
      devices.addKey devices.origins
      devices.mine devices.list devices.get devices.connections devices.setOfflineAlert devices.approve devices.revoke
      devices.update pagers.add pagers.mine pagers.test pagers.enableOfflineAlert pagers.remove`),
    'returns the rules that staff have written for a source, and presets': words(`
      equipment.rules equipment.setRules equipment.presets equipment.wordings equipment.setWordings`),
    'audit events, alerts and logs have hashes and counts in place of texts, but the reason of a silence is audited':
      words(`
      audit.search audit.get audit.verify audit.verifyAgainst audit.export audit.exportEvents audit.checkpoint audit.takeCheckpoint
      audit.prove auditForwarding.status auditForwarding.test auditForwarding.set alerts.list alerts.resolved alerts.mute
      alerts.config alerts.saveRule alerts.removeRule alerts.setRelay alerts.setDefault alerts.test local.alerts nodeLogs.read nodeLogs.supportReport`),
    'returns the state or settings of nodes': words(`
      setup.state setup.checkCode setup.complete overview.status overview.current settings.get settings.update settings.node
      settings.previewDirectRetention
      settings.updateNode updates.status updates.upload updates.check updates.install updates.stopRollout time.read time.confirm
      siteUpdates.list siteUpdates.upload siteUpdates.check siteUpdates.send siteUpdates.install siteUpdates.cancel
      time.set ca.status ca.replace ca.end ca.check ca.confirm discovery.peers discovery.dns cluster.status cluster.current
      cluster.create cluster.invite cluster.revokeInvitation cluster.requestInvitation cluster.admit cluster.join cluster.offer cluster.add cluster.remove
      cluster.renewKeys cluster.setAddress cluster.recoveryPlan cluster.recover cluster.recoverAsRoot edges.list edges.former
      edges.invite edges.join edges.cost edges.line edges.remove topology.get topology.test topology.arrange topology.picture
      certificate.status certificate.request certificate.import certificate.setAcme certificate.renew certificate.remove
      certificate.acceptCa
      sharedAddress.get sharedAddress.set sharedAddress.clear sharedAddress.test
      topology.setPicture copies.facts copies.get copies.keep copies.renew nodes.restartPlan nodes.restart nodeConfig.get
      nodeConfig.inputs nodeConfig.set nodeConfig.confirm nodeConfig.revert
      nodeConfig.createMetricsToken nodeConfig.revokeMetricsToken nodeJobs.list nodeStatus.get
      nodeStatus.charts machine.platform machine.network machine.changeNetwork machine.confirmNetwork machine.confirmNetworkByToken
      machine.revertNetwork machine.timeServers machine.setTimeServers machine.power files.renewKey storedFiles.usage
      storedFiles.nodes machine.updateBootLoader security.report security.diskKeys security.markDiskKeysSaved`),
    'handles encrypted backups and courier files': words(`
      backups.status backups.list backups.create backups.download backups.remove backups.configure backups.setKey backups.proven
      backupTarget.status backupTarget.test backupTarget.set backupTarget.retry backupTarget.sshKey restore.upload restore.sticks
      restore.take restore.look restore.begin restore.progress backups.endDrill backups.markKeySaved backups.test backups.testFailed
      backupTarget.replaceSshKey
      local.courierExport local.courierImport`),
    'reports on an export that the owner has uploaded': words(`
      imports.create imports.upload imports.start imports.status imports.list imports.report imports.cancel`),
    'returns only quarantined files, which are in no conversation; the model creates none':
      words('storedFiles.held'),
  },
}

/** The probe or stream that needs each frame. Null: it has no content. All frames of a connection are scanned regardless. */
export const serverFrames: Record<ServerFrame['t'], string | null> = {
  ready: 'previews',
  page: 'history',
  entry: 'live',
  pending: 'live',
  alarm: 'live',
  unstored: 'live',
  channel: 'live',
  result: 'subscription',
  hello: null,
  ack: null,
  synced: null,
  marks: null,
  preferences: null,
  presence: null,
  profile: null,
  typing: null,
  groups: null,
  resync: null,
  branch: null,
  notice: null,
  error: null,
  pong: null,
  probe: null,
}

export const sweptRoutes = words(
  '/healthz /readyz /readyz/traffic /readyz/writable /metrics /.well-known/holdfast /failover-frame',
)

/** By the first segment of the path. */
export const routes: Coverage = {
  probed: {
    '/trpc': 'page',
    '/api': 'page',
    '/client': 'live',
    '/files': 'download',
    '/pager-': 'pagerStream',
  },
  withoutContent: {
    'returns the state of the node': words('/healthz /readyz /metrics /.well-known /failover-frame'),
    'serves files that are the same for everyone': words(`
      / /index /locales /manual /sdk /sw.js /manifest.webmanifest /trust /ca.pem /ca.crt /ca.mobileconfig /ca-embedded.pem`),
    'accepts a message, and returns at most its own text': words('/hooks /message /TOPIC /send /trigger'),
    'sets a cookie, and returns nothing': words('/devices'),
    'serves profile pictures or encrypted backups': words('/pictures /backups'),
    'replicates to an edge node, whose own read paths are probed': words('/edge'),
  },
}
