import type { Command } from 'commander'

export interface Subcommand {
  summary: string
  /** Other names that run the same command. */
  aliases?: readonly string[]
  /** Loads the definition; a command line loads only the one it names, so that it starts fast. */
  load(): Promise<Command>
}

/** Every subcommand, in the order of the help. */
export const subcommands: Readonly<Record<string, Subcommand>> = {
  init: {
    summary: 'create a node with its keys, databases and first owner',
    load: async () => (await import('./node/init.ts')).initCommand(),
  },
  'setup-file': {
    summary: 'write the set-up file with which containers form a cluster unattended',
    load: async () => (await import('./node/setup-file.ts')).setupFileCommand(),
  },
  serve: {
    summary: 'run a node',
    load: async () => (await import('./node/serve.ts')).serveCommand(),
  },
  demo: {
    summary: 'run a demo node with a fictional harbour and simulated users',
    load: async () => (await import('./node/demo.ts')).demoCommand(),
  },
  status: {
    summary: 'show the status of the node',
    load: async () => (await import('./node/status.ts')).statusCommand(),
  },
  alerts: {
    summary: 'list the open alerts of all nodes',
    load: async () => (await import('./node/alerts.ts')).alertsCommand(),
  },
  'alert-rule': {
    summary: 'send alerts to a channel, as alarms or by mail',
    load: async () => (await import('./node/alert-rule.ts')).alertRuleCommand(),
  },
  login: {
    summary: 'sign in to a node and save the session',
    load: async () => (await import('./session/login.ts')).loginCommand(),
  },
  logout: {
    summary: 'sign out and delete the saved session',
    load: async () => (await import('./session/logout.ts')).logoutCommand(),
  },
  'recovery-codes': {
    summary: 'create recovery codes, which reset a lost password',
    load: async () => (await import('./session/recovery-codes.ts')).recoveryCodesCommand(),
  },
  factor: {
    summary: 'manage your second factors (authenticator apps)',
    load: async () => (await import('./session/factor.ts')).factorCommand(),
  },
  send: {
    summary: 'send a message and print its sequence number',
    load: async () => (await import('./messages/send.ts')).sendCommand(),
  },
  ack: {
    summary: 'acknowledge an alarm',
    load: async () => (await import('./messages/alarms.ts')).ackCommand(),
  },
  acks: {
    summary: 'show who has acknowledged an alarm, or remind, escalate, hand back, clear or cancel it',
    load: async () => (await import('./messages/alarms.ts')).acksCommand(),
  },
  alarms: {
    summary: 'list unacknowledged alarms, or print a timeline or the report',
    load: async () => (await import('./messages/alarms.ts')).alarmsCommand(),
  },
  faults: {
    summary: 'list the active faults by state and priority, or their history',
    load: async () => (await import('./messages/faults.ts')).faultsCommand(),
  },
  shelve: {
    summary: 'keep the fault of an alarm from ringing for up to 12 hours',
    load: async () => (await import('./duty/shelve.ts')).shelveCommand(),
  },
  unshelve: {
    summary: 'let a shelved fault ring again',
    load: async () => (await import('./duty/shelve.ts')).unshelveCommand(),
  },
  duty: {
    summary: 'list, take and plan duty roles, whose holders an alarm rings first',
    load: async () => (await import('./duty/duty.ts')).dutyCommand(),
  },
  silence: {
    summary: 'silence a source or alarm key during maintenance',
    load: async () => (await import('./duty/silence.ts')).silenceCommand(),
  },
  files: {
    summary: 'list, download and delete the files of a channel',
    load: async () => (await import('./messages/files.ts')).filesCommand(),
  },
  tail: {
    summary: 'print new messages as they arrive',
    load: async () => (await import('./messages/tail.ts')).tailCommand(),
  },
  chat: {
    summary: 'chat in a channel',
    load: async () => (await import('./messages/chat.ts')).chatCommand(),
  },
  edit: {
    summary: 'edit one of your messages',
    load: async () => (await import('./messages/edit.ts')).editCommand(),
  },
  delete: {
    summary: 'delete a message',
    load: async () => (await import('./messages/delete.ts')).deleteCommand(),
  },
  pin: {
    summary: 'pin or unpin a message for everyone in the channel',
    load: async () => (await import('./messages/pin.ts')).pinCommand(),
  },
  thread: {
    summary: 'print a message with all its replies',
    load: async () => (await import('./messages/thread.ts')).threadCommand(),
  },
  pins: {
    summary: 'list the pinned messages of a channel',
    load: async () => (await import('./messages/pin.ts')).pinsCommand(),
  },
  react: {
    summary: 'react to a message with an emoji',
    load: async () => (await import('./messages/react.ts')).reactCommand(),
  },
  reactions: {
    summary: 'list the reactions to a message',
    load: async () => (await import('./messages/react.ts')).reactionsCommand(),
  },
  undelivered: {
    summary: 'list, resend or discard your undelivered messages',
    aliases: ['set-aside'],
    load: async () => (await import('./messages/undelivered.ts')).undeliveredCommand(),
  },
  search: {
    summary: 'search messages',
    load: async () => (await import('./messages/search.ts')).searchCommand(),
  },
  mentions: {
    summary: 'list the messages that mention you',
    load: async () => (await import('./messages/mentions.ts')).mentionsCommand(),
  },
  export: {
    summary: 'export the messages of a channel',
    load: async () => (await import('./messages/export.ts')).exportCommand(),
  },
  who: {
    summary: 'show who is online',
    load: async () => (await import('./people/who.ts')).whoCommand(),
  },
  channel: {
    summary: 'manage channels',
    load: async () => (await import('./messages/channel.ts')).channelCommand(),
  },
  channels: {
    summary: 'list your channels and all open channels',
    load: async () => (await import('./messages/channel.ts')).channelsCommand(),
  },
  person: {
    summary: 'manage people',
    load: async () => (await import('./people/person.ts')).personCommand(),
  },
  group: {
    summary: 'manage groups',
    load: async () => (await import('./people/group.ts')).groupCommand(),
  },
  directory: {
    summary: 'connect an LDAP directory or Active Directory, and sync people from it',
    load: async () => (await import('./identity/directory.ts')).directoryCommand(),
  },
  sso: {
    summary: 'set up single sign-on with OpenID Connect',
    load: async () => (await import('./identity/sso.ts')).ssoCommand(),
  },
  import: {
    summary: 'import the history of another chat server',
    load: async () => (await import('./import/import.ts')).importCommand(),
  },
  device: {
    summary: 'manage devices',
    load: async () => (await import('./people/device.ts')).deviceCommand(),
  },
  pager: {
    summary: 'manage your pagers: phones that ring through the ntfy app',
    load: async () => (await import('./people/pager.ts')).pagerCommand(),
  },
  token: {
    summary: 'manage the tokens with which programs read and post in channels',
    load: async () => (await import('./equipment/token.ts')).tokenCommand(),
  },
  webhook: {
    summary: 'manage incoming and outgoing webhooks',
    load: async () => (await import('./equipment/webhook.ts')).webhookCommand(),
  },
  equipment: {
    summary: 'add and configure sources of alarms, and set the rules by which they ring',
    load: async () => (await import('./equipment/equipment.ts')).equipmentCommand(),
  },
  ownership: {
    summary: 'list and take over the programs, rules and connections of staff who leave',
    load: async () => (await import('./people/ownership.ts')).ownershipCommand(),
  },
  grant: {
    summary: 'approve privileged operations for scripts',
    load: async () => (await import('./people/grant.ts')).grantCommand(),
  },
  cluster: {
    summary: 'manage the cluster: members, invitations, recovery',
    load: async () => (await import('./cluster/cluster.ts')).clusterCommand(),
  },
  edge: {
    summary: 'manage edge nodes and relays for remote sites and networks',
    load: async () => (await import('./edge/edge.ts')).edgeCommand(),
  },
  courier: {
    summary: 'transfer messages to and from an edge node by file while the link is down',
    load: async () => (await import('./edge/courier.ts')).courierCommand(),
  },
  copy: {
    summary: 'resolve a conflict between two running copies of a node',
    load: async () => (await import('./node/copy.ts')).copyCommand(),
  },
  signatures: {
    summary: 'install malware signatures for clamd on this machine',
    load: async () => (await import('./node/signatures.ts')).signaturesCommand(),
  },
  backup: {
    summary: 'create, list, test and restore backups',
    load: async () => (await import('./backup/backup.ts')).backupCommand(),
  },
  audit: {
    summary: 'verify, prove, search, export and forward the audit log',
    load: async () => (await import('./audit/audit.ts')).auditCommand(),
  },
  time: {
    summary: 'show, set and confirm the time',
    load: async () => (await import('./node/time.ts')).timeCommand(),
  },
  settings: {
    summary: 'show and change the settings of the facility and the node',
    load: async () => (await import('./node/settings.ts')).settingsCommand(),
  },
  discover: {
    summary: 'find nodes on the LAN',
    load: async () => (await import('./node/discover.ts')).discoverCommand(),
  },
  node: {
    summary: "show and change a node's settings, read its log, list its jobs, or restart it",
    load: async () => (await import('./node-admin/node.ts')).nodeCommand(),
  },
  discovery: {
    summary: "print the DNS records for the facility's nodes",
    load: async () => (await import('./node/discovery.ts')).discoveryCommand(),
  },
  security: {
    summary: 'show the security report and the disk recovery keys',
    load: async () => (await import('./node-admin/security.ts')).securityCommand(),
  },
  ca: {
    summary: "show and replace the facility's certificate authority (CA)",
    load: async () => (await import('./node/ca.ts')).caCommand(),
  },
  certificate: {
    summary: "serve a certificate from your organization's own CA",
    load: async () => (await import('./node/certificate.ts')).certificateCommand(),
  },
  health: {
    summary: 'check whether the node on this machine is ready',
    load: async () => (await import('./node/health.ts')).healthCommand(),
  },
  doctor: {
    summary: 'diagnose problems on this machine and suggest fixes',
    load: async () => (await import('./node/doctor.ts')).doctorCommand(),
  },
  update: {
    summary: 'check and install updates on this machine, a cluster, edge nodes and relays',
    load: async () => (await import('./update/update.ts')).updateCommand(),
  },
  appliance: {
    summary: "run the appliance's internal services",
    load: async () => (await import('./node/appliance.ts')).applianceCommand(),
  },
}
