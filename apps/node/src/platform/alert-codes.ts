import { webhookAlertCodes } from './webhook-alert-codes.ts'

/** Every alert code. `npm run docs` writes this table to docs/reference/alerts.md, so links are relative to that page. */
export const alertCodes = [
  {
    codes: ['address'],
    cause: 'The machine lost the address that the cluster knows.',
    action: '[Change the address](../operating/cluster.md#change-a-nodes-address).',
  },
  {
    codes: ['alarm-flood'],
    cause: 'A sender has 1,000 open alarms in a channel.',
    action:
      '[Give its messages keys](../concepts/ringing.md#3-the-state-decides), or raise its minimum priority.',
  },
  {
    codes: ['alarm-unanswered'],
    cause:
      'An alarm or a request for help lacks a required answer, and nobody is left to escalate to. During a link outage, an edge node raises it only for alarms, updates and requests for help that are queued at its site.',
    action: "Contact the channel's members; [add escalation steps](../using/escalation.md).",
  },
  {
    codes: ['alert-delivery'],
    cause: 'A delivery rule cannot deliver, or does not reach some recipients.',
    action:
      'Fix the cause that the alert names, then choose [**Send test**](../operating/monitoring.md#notifications).',
  },
  {
    codes: ['alert-overflow'],
    cause: 'A node or a delivery rule has [too many open alerts](#alert-limits).',
    action: "Read the omitted alerts on the node's own **Overview**, or for a rule under **System health**.",
  },
  {
    codes: ['audit-ahead'],
    cause: 'The audit files have events that the database lacks.',
    action: 'Keep the files. Check whether an older database was put back.',
  },
  {
    codes: ['audit-damaged'],
    cause: 'An audit file or row was altered.',
    action: 'Stop the node, move the folder `audit` aside as evidence, and start it to rebuild the files.',
  },
  {
    codes: ['audit-disputed', 'audit-rewritten'],
    cause:
      "A node's audit history contradicts a signed checkpoint. With `audit-rewritten` it signs no more checkpoints.",
    action:
      'Run `holdfast audit verify --url` for each node. [Replace](../operating/cluster.md#replace-a-node) the one that fails, and keep its folder.',
  },
  {
    codes: ['audit-forwarding'],
    cause: '[Audit forwarding](../operating/audit-forwarding.md) has failed for 45 s.',
    action:
      'Fix the [error](../operating/audit-forwarding.md#errors) that the alert names. The events are kept and retried.',
  },
  {
    codes: ['audit-key'],
    cause: '`secrets/audit.pem` is unusable, or another key was published for this node.',
    action: "Follow the alert's text.",
  },
  {
    codes: ['audit-not-written'],
    cause: 'The audit files cannot be written.',
    action: 'Repair the folder or disk; the node retries.',
  },
  {
    codes: ['audit-restored'],
    cause: 'Missing audit files were rebuilt.',
    action: 'Find out who removed them. Clears after 7 days.',
  },
  {
    codes: ['backup', 'backup-stick'],
    cause: 'A backup or its copy failed, or lacks attached files.',
    action: 'Check the [backup folder or stick](../operating/backup.md). Clears at the next complete backup.',
  },
  {
    codes: ['backup-copy', 'backup-copy-overdue'],
    cause:
      'A copy to the backup target failed and is retried at intervals from 1 minute to 1 hour, or no copy is newer than 2 schedule intervals.',
    action: '[Test the target](../operating/backup-copies.md#copy-backups-to-a-server-or-another-node).',
  },
  {
    codes: ['backup-missing'],
    cause:
      'The facility is over 1 hour old, and has no backup key, no backup, or a key that nobody has confirmed as saved.',
    action: '[Create or confirm the backup key](../operating/backup.md#the-backup-key), or create a backup.',
  },
  {
    codes: ['backup-target'],
    cause: 'Copies arrive, but old ones cannot be deleted or new ones cannot be read back.',
    action:
      "Check the [target's permissions and retention lock](../operating/backup-copies.md#copy-backups-to-a-server-or-another-node). Clears at the next copy.",
  },
  {
    codes: ['backup-test'],
    cause: 'A backup failed its [test](../operating/backup.md#test-a-backup).',
    action: 'Create a new backup and test it. Clears when the failed backup or a newer one passes.',
  },
  {
    codes: ['bond-link:CARD'],
    cause: 'A card of a [bond](../operating/node-network.md#bond-cards) has no link.',
    action: 'Check the card, its cable and its switch.',
  },
  {
    codes: ['built-in-program'],
    cause:
      'A [built-in program](../operating/integrations.md#built-in-programs) cannot post for a delivery rule or an escalation step.',
    action: 'Save the rule or the steps again, without archived channels.',
  },
  {
    codes: ['card-replaced'],
    cause: 'A network card with a static address is gone, and a new card uses DHCP.',
    action: 'Save the [network settings](../operating/node-network.md) of the new card.',
  },
  {
    codes: ['certificate'],
    cause: 'Certificate renewal failed.',
    action: 'Read the log; the node retries every minute.',
  },
  {
    codes: ['certificate-expiry:SERVER'],
    cause:
      'The [certificate or CA of another server](../operating/monitoring.md#certificates-of-other-servers) expires soon (warning) or has expired (alert).',
    action: 'Renew the certificate, or replace the CA in Holdfast. Clears within 1 hour.',
  },
  {
    codes: ['chain', 'raft-log', 'unfit'],
    cause: 'Replicas differ, the Raft log is incomplete, or the node is not serving.',
    action: '[Check the cluster](../operating/cluster.md#check-the-status).',
  },
  {
    codes: ['checkpoint-differs'],
    cause: '`audit verify --against` found a rollback or a rewritten log.',
    action: 'Find out which. Clears after 24 hours; the event `audit.verified` stays.',
  },
  {
    codes: ['clock'],
    cause: 'A clock is wrong or unconfirmed.',
    action: '[Set the time](../operating/clock.md).',
  },
  {
    codes: ['copy'],
    cause: 'Two copies of this node run.',
    action: '[Choose one](../operating/disaster-recovery.md#two-copies-of-a-node).',
  },
  {
    codes: ['device-offline:ID'],
    cause:
      'A device with an offline alert has been offline, or connected but unable to sound, for longer than its limit. API calls count as being online. After a node starts, devices have 2 minutes to reconnect.',
    action: '[Check the device](../operating/people-and-devices.md#offline-devices).',
  },
  {
    codes: ['device-session-ending:ID'],
    cause: 'The session on a device with an offline alert ends within 1 day.',
    action: '[Renew the session](../operating/unattended-screen.md#keep-it-signed-in) on that device.',
  },
  {
    codes: ['devices-offline'],
    cause: 'More than 100 such devices are offline; only 100 have their own alert.',
    action: '[List them](../operating/people-and-devices.md#offline-devices).',
  },
  {
    codes: ['directory-sync-failing'],
    cause: 'The directory sync has failed 3 times in a row.',
    action: 'Fix the [error](../operating/directory.md#connection-errors) that the alert names.',
  },
  {
    codes: ['directory-sync-held'],
    cause:
      'The sync would suspend more than 10 % of the directory accounts or empty a group. A hold for groups alone still suspends disabled users; otherwise nothing has changed.',
    action:
      '[Review and confirm it](../operating/directory-sync.md#confirm-a-held-sync), or correct the directory. If the directory was rebuilt, [reconnect the accounts](../operating/directory-sync.md#reconnect-accounts-after-a-rebuild).',
  },
  {
    codes: ['disk'],
    cause: 'The disk is low on space or full.',
    action: '[Free space](../operating/troubleshooting.md#disk-full).',
  },
  {
    codes: ['disk-key-unsaved'],
    cause: "No owner has saved the recovery key of this node's encrypted disk.",
    action: '[Save the key](../operating/security.md#disk-recovery-keys).',
  },
  {
    codes: ['disk-key-used'],
    cause: 'Someone typed the disk recovery key, at boot or in the console menu.',
    action: 'If unexpected, [replace the key](../operating/encryption.md). Clears after 7 days.',
  },
  {
    codes: ['disk-unlock'],
    cause: 'The TPM is missing or faulty, so the next boot waits for a person.',
    action:
      'Repair or replace the TPM, reboot, and [type the recovery key](../operating/encryption.md#disk-recovery-key).',
  },
  {
    codes: ['edge-copy'],
    cause: 'Two copies of an edge node run.',
    action: 'Stop one, remove the edge node, and join the other again.',
  },
  {
    codes: ['changes-lost'],
    cause: 'A rollback, recovery or restore has undone administrative changes.',
    action:
      '[Repeat those that were not applied again](../operating/disaster-recovery.md#lost-changes). Clears after 7 days.',
  },
  {
    codes: ['core-changes-lost'],
    cause: 'An edge node knew of changes to accounts or devices that the core has lost.',
    action:
      '[Check and repeat them](../operating/disaster-recovery.md#edge-nodes-after-a-restore). Clears after 7 days.',
  },
  {
    codes: ['entries-left-out', 'set-aside', 'unreturned'],
    cause: 'The cluster continued without some messages.',
    action:
      'See [undelivered messages](../operating/disaster-recovery.md#undelivered-messages). The first 2 clear after 7 days.',
  },
  {
    codes: ['duty-gap'],
    cause:
      'A duty role has an unintended gap in the next 3 days, or its last override is about to end without a plan.',
    action:
      '[Add a shift or an override, fill the group, or mark the gaps as intended](../using/duty-plans.md#gaps).',
  },
  {
    codes: ['duty-unreachable:ROLE', 'duty-unreachable:ROLE:PERSON_ID'],
    cause:
      'A person who is on duty now or within 1 hour has no pager or chat that can sound. Each current holder has their own alert, and only that rings.',
    action: 'Call the person, or [let someone else take the role](../using/duty.md).',
  },
  {
    codes: ['escalation-empty'],
    cause: 'An escalation step reaches nobody and is skipped, or has paused targets.',
    action: '[Correct its targets](../using/escalation.md).',
  },
  {
    codes: ['etcd'],
    cause: 'etcd keeps exiting.',
    action: "Follow the alert's text; the log has etcd's output.",
  },
  {
    codes: ['file-key'],
    cause:
      'Key rotation has no space to copy the [files that backups link to](../operating/backup.md#attached-files).',
    action: 'Free space, or delete older backups. The node retries every 10 minutes.',
  },
  {
    codes: ['files'],
    cause: 'Attached files are damaged or missing on every node.',
    action: 'Check the disk, or [add them from a backup](../operating/restore.md).',
  },
  {
    codes: ['foreign-names'],
    cause: 'The CA does not permit a name in `publicNames`.',
    action: 'See [Names and certificates](../operating/names.md).',
  },
  {
    codes: ['former-keys'],
    cause: 'Key rotation is waiting.',
    action: 'See [Remove a node](../operating/cluster.md#remove-a-node).',
  },
  {
    codes: ['generation'],
    cause: 'The cluster was recovered without this node.',
    action: '[Join it again](../operating/disaster-recovery.md#if-the-lost-nodes-come-back).',
  },
  {
    codes: ['group-leftovers'],
    cause:
      'An update found people whom a channel role had kept in a channel after they left its group. It shows for 30 days.',
    action: 'Remove them, or snooze the warning.',
  },
  {
    codes: ['input-delayed:PROGRAM'],
    cause:
      "A device's alarms have waited in the [spool](../operating/equipment.md#delayed-alarms) for 30 s. It stays as a warning for 1 hour afterwards.",
    action: 'Fix the cause that it names. The alarms are then posted.',
  },
  {
    codes: ['input-dropped', 'input-dropped:PROGRAM'],
    cause:
      'Alarms from equipment were [dropped](../operating/equipment.md#dropped-input) in the last 24 hours.',
    action: 'Fix the cause that it names, and check the equipment for missed alarms.',
  },
  {
    codes: ['connection-limit:SETTING'],
    cause: 'The node has refused connections because of `maxConnections` or `maxConnectionsPerAddress`.',
    action: '[Raise the limit](../operating/node-settings.md). Clears after 1 hour without a refusal.',
  },
  {
    codes: ['settings-reverted'],
    cause: 'The node could not start with new settings, or nobody confirmed them in time.',
    action:
      'Change them again, restart the node and [confirm them](../operating/node-settings.md#settings-on-trial). Clears at the next confirmation, or after 1 day.',
  },
  {
    codes: ['input-port'],
    cause: "An input's port could not be opened at the start.",
    action:
      "Free the port and save it again, or choose another, on the node's [**Inputs** tab](../operating/node-settings.md#inputs).",
  },
  {
    codes: ['inputs-off'],
    cause:
      'In the 7 days after a restore, an input is off through which stored alarms arrived, or the facility has equipment and all inputs are off.',
    action: 'Turn on the [inputs](../operating/node-settings.md#inputs) that the previous node had.',
  },
  {
    codes: ['input-refused:PROGRAM'],
    cause:
      "In the last 24 hours, a device's input was unreadable, refused or truncated, or lost an attachment.",
    action: "Look up the [reason](../operating/equipment.md#dropped-input) in the node's log.",
  },
  {
    codes: ['input-unknown-sender', 'input-unknown-sender:ADDRESS'],
    cause:
      'In the last 24 hours, input came from an address that no program has. It names up to 20 addresses. The first 5 have their own alert, and the rest share `:others`.',
    action:
      "Assign the address to the [device's program](../operating/equipment.md), which clears it, or block the sender.",
  },
  {
    codes: ['job-failing'],
    cause: 'A [background job](jobs.md) keeps failing or has stalled.',
    action:
      '[Fix the error](../operating/node-logs.md#background-jobs) that the alert names. The node retries.',
  },
  {
    codes: ['line'],
    cause: "This edge node's link to the core is down. Shown only on its **Overview**.",
    action: 'Check the network. The site [keeps working](edge-queue.md#what-works-during-an-outage).',
  },
  {
    codes: ['link-file-quota', 'link-file-quota:NAME', 'link-quota', 'link-quota:NAME'],
    cause:
      "A link's hourly file quota (warning) or text quota is exhausted: towards the named edge node, or otherwise towards the core.",
    action:
      '[Raise the quota](../operating/slow-links.md#limit-bandwidth), which clears it. Also clears after 10 minutes below the quota.',
  },
  {
    codes: ['metrics-refused'],
    cause: "A scraper on the node's machine was refused at `/metrics`.",
    action:
      'Give the scraper a [metrics token](../operating/monitoring.md#metrics). Clears at the next successful scrape, or after 15 minutes without a refusal.',
  },
  {
    codes: ['node-downtime:TIME'],
    cause:
      'The node was down for 30 s after a crash or power failure, for 2 minutes after a shutdown, or for an unknown time because its clock is wrong. Alarms that were sent to it meanwhile may be lost.',
    action:
      'Check the equipment for missed alarms. Clears after 24 hours, or when a later downtime replaces it.',
  },
  {
    codes: ['node-unreachable'],
    cause: 'A cluster node has been unreachable for 30 s.',
    action:
      'Check its power and network, then [the cluster](../operating/cluster.md#check-the-status). If it is permanently lost, [replace it](../operating/cluster.md#replace-a-node).',
  },
  {
    codes: ['owner-code'],
    cause: "Someone created an owner's recovery code on the machine.",
    action: 'If unexpected, reset that password and review access to the machine. Clears after 7 days.',
  },
  {
    codes: ['peer-key'],
    cause: 'The cluster knows this node by another key.',
    action: '[Replace the node](../operating/cluster.md#replace-a-node).',
  },
  {
    codes: ['program-unassigned:NAME'],
    cause:
      'A device, outgoing webhook or program with a heartbeat is in a channel that is not [assigned](../operating/integrations.md#assigned-channels) to it. An alert if a source has no channel left, or none with a recipient or a working escalation step.',
    action:
      'Add it to a channel as an owner or security officer, remove it from the others, add people to its channel, or revoke its tokens.',
  },
  {
    codes: ['quorum'],
    cause: 'The node cannot reach a majority.',
    action: 'Start the other nodes, or [recover](../operating/disaster-recovery.md#loss-of-quorum).',
  },
  {
    codes: ['restore-drill'],
    cause: 'The node was restored as a drill, so its outgoing connections are paused.',
    action: 'If it replaces the live node, [end the drill](../operating/restore.md#restore-drill).',
  },
  {
    codes: ['scanner'],
    cause: 'ClamAV is down or fails, or its signatures are old.',
    action: 'See [Malware scanning](../operating/malware.md).',
  },
  {
    codes: ['services'],
    cause: 'A worker process is missing.',
    action: 'Start its [container](../operating/container-services.md).',
  },
  {
    codes: ['setting-invalid'],
    cause: 'A stored setting is damaged or comes from a newer version. The node uses it unchanged.',
    action: 'Update the node, or save the setting again.',
  },
  {
    codes: ['shared-address'],
    cause: 'No node, or more than 1, has held the [shared address](../operating/failover.md) for 15 s.',
    action:
      'See **Nodes > Failover**. Allow IP protocol 112 between the nodes. After a restore, create the cluster again.',
  },
  {
    codes: ['shared-address-inputs'],
    cause: "The nodes' inputs or HTTPS ports differ, so a move of the shared address would lose alarms.",
    action: 'Use the same ports on every node.',
  },
  {
    codes: ['shared-address-node'],
    cause: 'A node cannot take over the shared address.',
    action: 'The alert names the cause.',
  },
  {
    codes: ['site-certificate-anchor:ID'],
    cause:
      'A site certificate from files or ACME comes from another CA, so the previous one stays in use. The warning becomes an alert when that one is about to expire.',
    action: 'Distribute the new root, then [accept the CA](../operating/site-certificate.md#change-the-ca).',
  },
  {
    codes: ['site-certificate-expiry'],
    cause:
      'The [site certificate](../operating/site-certificate.md) or its chain expires soon or has expired. The warning becomes an alert in the last quarter of the warning period.',
    action: 'Renew it.',
  },
  {
    codes: ['site-certificate-failover'],
    cause: 'The site certificate lacks a name for some cluster nodes, so clients cannot fail over to them.',
    action: '[Add the names](../operating/site-certificate.md#choose-the-names), or set a shared address.',
  },
  {
    codes: ['site-certificate-files'],
    cause:
      'The node refuses `tlsCertFile` or `tlsKeyFile`, and keeps its previous certificate, if it has one.',
    action: 'Correct the files.',
  },
  {
    codes: ['site-certificate-incompatible'],
    cause:
      'The site certificate has a [defect for which browsers reject it](../operating/site-certificate.md#requirements). It was already installed, so it stays in use.',
    action: 'Replace it. If its name does not work, open the node by IP address.',
  },
  {
    codes: ['site-certificate-long-lived'],
    cause: 'The site certificate is valid for more than 825 days, so iPhones, iPads and Safari reject it.',
    action: 'If you use these clients, request a shorter lifetime.',
  },
  {
    codes: ['site-certificate-name:NAME'],
    cause:
      "A name of the site certificate has become a cluster address or `trust.DOMAIN`, and has the facility's certificate again.",
    action: 'Use another name for one of them.',
  },
  {
    codes: ['site-certificate-partial'],
    cause: 'The ACME certificate lacks the names of unreachable nodes.',
    action: 'Start the nodes, or remove their names from the ACME settings.',
  },
  {
    codes: ['site-certificate-renewal:NAME'],
    cause: 'An ACME order failed.',
    action: 'Fix the stated cause, then run `holdfast certificate renew`.',
  },
  {
    codes: ['site-certificate-short-lived:NAME'],
    cause:
      "An edge node's ACME certificate can [expire during a link outage](../operating/site-certificate.md#edge-nodes).",
    action:
      'Have the ACME server issue certificates with the stated lifetime, then run `holdfast certificate renew --edge NAME`.',
  },
  {
    codes: ['site-disconnected'],
    cause: 'The link to an edge node or relay has been down for 30 s.',
    action: 'Check its power and link. The site [keeps working](edge-queue.md#what-works-during-an-outage).',
  },
  {
    codes: ['site-update-failed'],
    cause: 'The update of an edge node or relay failed or was rolled back.',
    action:
      'Fix the cause and [send it again](../operating/update.md#edge-nodes-and-relays), or cancel the update.',
  },
  {
    codes: ['slow'],
    cause: 'Writes have taken 250 ms or more for about 30 seconds.',
    action: 'Check the disk, machine or network that the alert names.',
  },
  {
    codes: ['state-went-back'],
    cause: 'The node was rolled back.',
    action:
      'See [A node was rolled back](../operating/disaster-recovery.md#a-node-was-rolled-back). Clears after 7 days.',
  },
  {
    codes: ['subscriptions-closed'],
    cause:
      'An update stopped a device or outgoing webhook in conversations that were not [assigned](../operating/integrations.md#assigned-channels) to it. It shows for 30 days.',
    action:
      'Add the people who need it to its channel. The audit event `channel.memberships-reviewed` lists all.',
  },
  {
    codes: ['token-expiry:NAME'],
    cause:
      "A program's [token](../operating/integrations.md#tokens) expires soon (warning) or has expired (alert).",
    action: 'Rotate the token and give it to the program, or revoke it.',
  },
  {
    codes: ['undelivered'],
    cause: "An alarm or a program's message was not delivered.",
    action: '[Resend or discard it](../operating/disaster-recovery.md#undelivered-messages).',
  },
  {
    codes: ['version-gap'],
    cause:
      'A node is [too old](../operating/update.md#mixed-versions) to work with this one, and is refused.',
    action: 'Update the node that the alert names.',
  },
  ...webhookAlertCodes,
] as const

type WithoutSuffix<Code> = Code extends `${infer Base}:${string}` ? Base : Code
type BaseCode = WithoutSuffix<(typeof alertCodes)[number]['codes'][number]>

/** The type checker refuses an alert that the manual does not describe. */
export type AlertCode = BaseCode | `${BaseCode}:${string}`
