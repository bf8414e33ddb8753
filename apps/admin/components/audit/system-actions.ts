/** Descriptions of the audit events about the facility and its nodes. */
import { t } from '@lingui/core/macro'
import type { ActionWords } from './action-words.ts'

export const systemActions: Record<string, ActionWords> = {
  'cluster.created': {
    title: t`Cluster created`,
    meaning: t`A single node became the first node of a cluster.`,
  },
  'edge.invited': {
    title: t`Edge node invited`,
    meaning: t`Anyone with the join code can add one node that receives messages from the channels listed in the details.`,
  },
  'edge.joined': {
    title: t`Edge node joined`,
    meaning: t`The edge node now replicates from the core and authenticates with the key shown in the details.`,
  },
  'edge.line': {
    title: t`Edge node link changed`,
    meaning: t`The link’s bandwidth or hourly quota was changed.`,
  },
  'edge.removed': { title: t`Edge node removed`, meaning: t`The edge node’s key was revoked.` },
  'edge.lost': {
    title: t`Edge node reported lost`,
    meaning: t`The edge node may have been stolen. Its key was revoked, sessions used through it were ended, and messages sent through it since the time shown in the details are flagged.`,
  },
  'edge.found': {
    title: t`Edge node reported found`,
    meaning: t`The edge node was not compromised. Messages sent through it are no longer flagged.`,
  },
  'cluster.invited': {
    title: t`Node invited`,
    meaning: t`A join code was created. Anyone with the code can add one node to the cluster until it expires.`,
  },
  'cluster.invitation-revoked': {
    title: t`Invitation revoked`,
    meaning: t`The join code is no longer valid.`,
  },
  'cluster.node-added': {
    title: t`Node added`,
    meaning: t`The node replicates all of the facility’s data, and counts towards the quorum once it has caught up.`,
  },
  'cluster.node-updated': {
    title: t`Node changed`,
    meaning: t`The node’s name, address, port or version changed.`,
  },
  'cluster.node-key-pinned': {
    title: t`Node key pinned`,
    meaning: t`The other nodes now accept only this key from the node.`,
  },
  'cluster.node-removed': {
    title: t`Node removed`,
    meaning: t`The node is no longer a cluster member and receives no new data.`,
  },
  'cluster.node-diverged': {
    title: t`Node diverged`,
    meaning: t`The node’s state differed from the majority’s and was replaced with it. The cause is a disk fault, a memory fault or tampering. Mismatched audit files are kept in the folder shown in the details.`,
  },
  'cluster.entries-left-out': {
    title: t`Messages dropped by the cluster`,
    meaning: t`The majority continued without messages that this node had, for example because another node was rolled back while this one was offline. The details list the channels. The senders are asked whether to post the messages again.`,
  },
  'cluster.authority-begun': {
    title: t`Cluster key rotation started`,
    meaning: t`The cluster’s certificate authority is being replaced, so that a removed node cannot use its copy.`,
  },
  'cluster.authority-replaced': {
    title: t`Cluster keys rotated`,
    meaning: t`Online nodes no longer accept the cluster’s previous certificate authority. Offline nodes receive the new one when they reconnect.`,
  },
  'certificate.requested': {
    title: t`Site certificate requested`,
    meaning: t`A user created a certificate signing request.`,
  },
  'certificate.accepted': {
    title: t`Site certificate’s CA accepted`,
    meaning: t`An owner allowed site certificates from another CA to be served.`,
  },
  'certificate.ordered': {
    title: t`Site certificate ordered`,
    meaning: t`A user saved the ACME settings or started a renewal.`,
  },
  'certificate.installed': {
    title: t`Site certificate installed`,
    meaning: t`A certificate was imported, loaded from files or issued by the ACME server.`,
  },
  'certificate.removed': {
    title: t`Site certificate removed`,
    meaning: t`The site certificate or its pending request was deleted.`,
  },
  'cluster.shared-address-changed': {
    title: t`Shared address changed`,
    meaning: t`A user set, changed or removed the cluster’s shared address.`,
  },
  'cluster.shared-address-tested': {
    title: t`Handover tested`,
    meaning: t`A user moved the shared address to another node as a test.`,
  },
  'cluster.recovered': {
    title: t`Cluster recovered from one node`,
    meaning: t`A majority of the nodes was declared lost, and one node continued as the only member. Data stored only on the lost nodes is gone.`,
  },
  'copy.found': {
    title: t`Node clone detected`,
    meaning: t`A clone of the node was running at the address shown in the details. The clone was read-only.`,
  },
  'copy.kept': {
    title: t`Node clone conflict resolved`,
    meaning: t`The node was running twice, and a user chose to keep this instance.`,
  },
  'copy.renewed': {
    title: t`Clone converted to a separate node`,
    meaning: t`The clone has a new ID and new keys. All users had to sign in again.`,
  },
  'state.change-reapplied': {
    title: t`Lost change applied again`,
    meaning: t`A rollback, recovery or restore had undone this withdrawal of access. A node still knew of it, and applied it again. The details show the original event.`,
  },
  'state.change-lost': {
    title: t`Change lost`,
    meaning: t`A rollback, recovery or restore has undone this change. The details show the original event. Repeat the change if you still need it.`,
  },
  'state.went-back': {
    title: t`Node rolled back`,
    meaning: t`Clients had messages that this node does not have, because a data folder, snapshot or backup was restored. The details list the channels and the lost entries.`,
  },
  'backup.key-set': {
    title: t`Backup key set`,
    meaning: t`New backups are encrypted with this public key. Anyone with the secret key can read them, so check who has it.`,
  },
  'backup.settings-changed': {
    title: t`Backup schedule changed`,
    meaning: t`The schedule, the nodes that create backups, the number kept or the inclusion of files changed.`,
  },
  'backup.created': { title: t`Backup created`, meaning: t`The details show the file name and its SHA-256.` },
  'backup.failed': { title: t`Backup failed`, meaning: t`The details show the reason.` },
  'backup.test-started': {
    title: t`Backup test started`,
    meaning: t`A user gave the backup key to a node for a trial restore. The node does not keep the key.`,
  },
  'backup.test-failed': {
    title: t`Backup test failed`,
    meaning: t`The details show the file and the reason.`,
  },
  'backup.test-incomplete': {
    title: t`Backup test not completed`,
    meaning: t`The node could not complete the test, so the backup keeps its previous result. The details show the reason.`,
  },
  'backup.proven': {
    title: t`Backup restore tested`,
    meaning: t`The backup was decrypted with the backup key and fully verified. It can be restored.`,
  },
  'backup.copied': {
    title: t`Backup copied`,
    meaning: t`The backup was downloaded, or copied to a USB stick or the backup target. It cannot be read without the backup key.`,
  },
  'backup.target-changed': {
    title: t`Backup target changed`,
    meaning: t`The details show the server or node that receives a copy of each backup.`,
  },
  'backup.ssh-key-created': {
    title: t`SSH key for backups created`,
    meaning: t`The facility can authenticate to an SFTP server with this key.`,
  },
  'backup.ssh-key-replaced': {
    title: t`SSH key for backups replaced`,
    meaning: t`The SFTP server must authorize the new key and drop the previous one.`,
  },
  'backup.drill-ended': {
    title: t`Restore drill ended`,
    meaning: t`The restored node became the live node and resumed its outgoing connections.`,
  },
  'backup.deleted': { title: t`Backup deleted`, meaning: t`A user deleted the backup file from its node.` },
  'backup.restored': {
    title: t`Backup restored`,
    meaning: t`The facility was restored from a backup on another node. Changes made after the backup are lost, so repeat any later revocations.`,
  },
  'settings.changed': {
    title: t`Facility settings changed`,
    meaning: t`Settings that apply to all users changed. The details show the values.`,
  },
  'settings.topology-changed': {
    title: t`Topology diagram changed`,
    meaning: t`Node positions, network names or the background image changed.`,
  },
  'settings.disk-key-shown': {
    title: t`Disk recovery key shown`,
    meaning: t`An owner retrieved the recovery key of the node’s disk.`,
  },
  'settings.disk-key-saved': {
    title: t`Disk recovery key saved`,
    meaning: t`An owner confirmed having stored the recovery key of the node’s disk.`,
  },
  'settings.disk-key-used': {
    title: t`Disk recovery key used`,
    meaning: t`Someone typed the key on the node’s machine, at boot or in the console menu.`,
  },
  'settings.node-rebooted': {
    title: t`Reboot requested`,
    meaning: t`A user requested a reboot of the node’s machine.`,
  },
  'settings.node-shut-down': {
    title: t`Shutdown requested`,
    meaning: t`A user requested a shutdown of the node’s machine.`,
  },
  'settings.node-restarted': {
    title: t`Node restart requested`,
    meaning: t`A user requested a restart of the node’s Holdfast service.`,
  },
  'settings.node-changed': {
    title: t`Node settings changed`,
    meaning: t`A setting of the node changed. The details show the values.`,
  },
  'time.confirmed': { title: t`Time confirmed`, meaning: t`A user confirmed that the clocks are correct.` },
  'time.set-back': {
    title: t`Future timestamps corrected`,
    meaning: t`A wrong clock had dated messages in the future. These messages and other future-dated records now have the time of this event. The details show how many. Earlier audit events keep their timestamps.`,
  },
  'update.installed': {
    title: t`Update installed`,
    meaning: t`A new version was installed. It runs on trial after the restart.`,
  },
  'update.trial': {
    title: t`Update on trial`,
    meaning: t`The new version started, with client connections blocked.`,
  },
  'update.confirmed': {
    title: t`Update confirmed`,
    meaning: t`The new version passed its health checks and was kept.`,
  },
  'update.rolled-back': {
    title: t`Update rolled back`,
    meaning: t`The new version failed its health checks. The previous version is running again with its own databases.`,
  },
  'update.refused': {
    title: t`Update refused`,
    meaning: t`The update bundle was rejected. The details show the reason. Investigate any unknown signature.`,
  },
  'update.failed': {
    title: t`Update failed`,
    meaning: t`The installation failed. The previous version is still running.`,
  },
  'update.rollout-begun': {
    title: t`Cluster update started`,
    meaning: t`The nodes are updated one at a time. The details show the order.`,
  },
  'update.rollout-asked': {
    title: t`Node update requested`,
    meaning: t`The node was asked to install the new version.`,
  },
  'update.rollout-updated': {
    title: t`Node updated`,
    meaning: t`The node is running the new version and serving clients.`,
  },
  'update.rollout-failed': {
    title: t`Node update failed`,
    meaning: t`The node was not updated, and no further nodes will be. The details show the reason.`,
  },
  'update.rollout-done': { title: t`Cluster updated`, meaning: t`Every node runs the new version.` },
  'update.rollout-stopped': {
    title: t`Cluster update stopped`,
    meaning: t`Some nodes still run the previous version, which is compatible with the new one. The details show the reason.`,
  },
  'update.site-bundle': {
    title: t`Bundle stored for sites`,
    meaning: t`The core stores an update bundle for edge nodes and relays.`,
  },
  'update.site-sending': {
    title: t`Site transfer started`,
    meaning: t`The core started sending an update bundle to the site.`,
  },
  'update.site-ready': {
    title: t`Site ready to update`,
    meaning: t`The site has received and verified the bundle.`,
  },
  'update.site-requested': {
    title: t`Site update requested`,
    meaning: t`The site was asked to install the new version.`,
  },
  'update.site-installing': {
    title: t`Site update started`,
    meaning: t`The site is installing the new version.`,
  },
  'update.site-updated': {
    title: t`Site updated`,
    meaning: t`The site is running the new version.`,
  },
  'update.site-rolled-back': {
    title: t`Site update rolled back`,
    meaning: t`The site runs its previous version again. The details show the reason.`,
  },
  'update.site-failed': {
    title: t`Site update failed`,
    meaning: t`The site was not updated. The details show the reason.`,
  },
  'update.site-cancelled': {
    title: t`Site update cancelled`,
    meaning: t`The site deletes its copy of the bundle.`,
  },
  'audit.restored': {
    title: t`Audit files restored`,
    meaning: t`Events were missing from the audit files when the node started, and were rewritten from the database.`,
  },
  'audit.verified': {
    title: t`Audit log verified`,
    meaning: t`A user verified the hash chain. The details show the result.`,
  },
  'audit.key-published': {
    title: t`Checkpoint key published`,
    meaning: t`A node published its checkpoint signing key. A second event for the same node means that the key was replaced.`,
  },
  'audit.disputed': {
    title: t`Checkpoint disputed`,
    meaning: t`The node’s events do not match a checkpoint that another node signed, so one of the 2 logs was altered. Verify the log on both nodes.`,
  },
  'audit.dispute-settled': {
    title: t`Dispute settled`,
    meaning: t`The node confirmed a later checkpoint, so its log matches the other nodes again.`,
  },
  'settings.support-bundle': {
    title: t`Support bundle downloaded`,
    meaning: t`A user downloaded the settings, status and log of the node shown in the details.`,
  },
  'alert.muted': {
    title: t`Alert snoozed`,
    meaning: t`No rule sends this alert until the time shown in the details.`,
  },
  'alert.unmuted': { title: t`Alert snooze ended`, meaning: t`Rules send this alert again.` },
  'alert.rule-saved': {
    title: t`Delivery rule saved`,
    meaning: t`Alerts are sent to the channel or mail addresses shown in the details.`,
  },
  'alert.rule-removed': { title: t`Delivery rule removed`, meaning: t`The rule no longer sends alerts.` },
  'alert.default-changed': {
    title: t`Default delivery changed`,
    meaning: t`A user switched the delivery of alerts to the owners and operators on or off.`,
  },
  'alert.relay-changed': {
    title: t`Mail relay changed`,
    meaning: t`Alert mail goes through the server shown in the details. The password is not recorded here.`,
  },
  'audit.exported': { title: t`Audit log exported`, meaning: t`A user exported a copy of the audit log.` },
  'audit.forwarding-set': {
    title: t`Audit forwarding configured`,
    meaning: t`Audit events are sent to the log server shown in the details.`,
  },
  'audit.forwarding-removed': {
    title: t`Audit forwarding stopped`,
    meaning: t`Audit events are no longer sent to a log server.`,
  },
  'facility.ca-replaced': {
    title: t`CA replaced`,
    meaning: t`Computers and phones must trust the new CA before the overlap period ends. The details show the end time.`,
  },
  'facility.ca-overlap-changed': {
    title: t`CA overlap period changed`,
    meaning: t`After the overlap period, clients that do not trust the new CA show a certificate warning.`,
  },
  'facility.created': {
    title: t`Facility created`,
    meaning: t`This node was set up. This is the first event in the log.`,
  },
  'log.sealed': {
    title: t`Log sealed`,
    meaning: t`The seal is a hash of all changes applied since the previous seal, including messages.`,
  },
}
