# Recorded from release 0.5.0 by `npm run release:replay`. Do not edit.

first start:
  - run: holdfast init --data ./var/lib/holdfast --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --everyone-channel --admin-password-file pw --json
    exit: 0
    output:
      - { nodeId: <n_id>, host: kaldvik-1.port-of-kaldvik.internal, caFingerprint: <fingerprint>, recoveryCodes: [ <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code> ] }
  - run: unset HOLDFAST_PUBLIC_NAMES && start holdfast serve --data ./var/lib/holdfast
    exit: 0
  - run: NAME=ingrid && holdfast login --url https://$NODE:7443 --user $NAME --password-file pw --ca ca.pem --json
    exit: 0
    output:
      - { url: https://localhost:7443, profile: default, person: { id: <p_id>, name: ingrid, displayName: ingrid, role: owner }, sessionId: <s_id>, expiresAt: <now+30d>, binding: pending, deviceId: <d_id> }
  - run: session && people sigrid luis haakon && servers identity
    exit: 0
    output:
      - { id: <p_id>, name: sigrid }
      - { id: <p_id>, name: luis }
      - { id: <p_id>, name: haakon }
default channel:
  - run: holdfast channel default everyone --add-everyone --json
    exit: 0
    output:
      - { id: <c_id>, name: everyone, topic: "", head: 0, floor: 1, kind: open, archived: false, myRole: manager, title: everyone, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 4, joined: true, isDefault: true, createdAt: <now> }
  - run: holdfast channel default everyone --undo --json
    exit: 0
    output:
      - { id: <c_id>, name: everyone, topic: "", head: 0, floor: 1, kind: open, archived: false, myRole: manager, title: everyone, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 4, joined: true, createdAt: <now> }
staff grant:
  - run: holdfast grant create staff operator helpdesk --uses 50 --days 90 > staff.code
    exit: 0
  - run: holdfast person add anna --role operator --grant-file staff.code --json && accounts anna
    exit: 0
    output:
      - { id: <p_id>, name: anna, displayName: anna, role: operator, kind: person, isProgram: false, status: active, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any> }
      - { name: anna, displayName: anna, role: operator, kind: person, status: active }
devices:
  - run: holdfast login --url https://localhost:7443 --user haakon --password-file pw --ca ca.pem --profile haakon --json
    exit: 0
    output:
      - { url: https://localhost:7443, profile: haakon, person: { id: <p_id>, name: haakon, displayName: Haakon, role: member }, sessionId: <s_id>, expiresAt: <now+30d>, binding: pending, deviceId: <d_id> }
  - run: ID=$(holdfast device list --person haakon --json | jq -er .id) && holdfast device approve $ID --json
    exit: 0
    output:
      - { id: <d_id>, personId: <p_id>, personName: haakon, personRole: member, name: holdfast on kaldvik-1, platform: <string>, site: main, status: approved, thumbprint: <string>, serial: <hex>, tags: [], expiresAt: <now+365d>, enrolledAt: <now>, decidedAt: <now>, decidedBy: ingrid, lastSeenAt: <any>, personDisplayName: Haakon, offlineAlertMinutes: null, certificate: <certificates>, presence: <any>, approvalCode: <string>, lastConnection: null }
  - run: holdfast device alert $ID 10 --json
    exit: 0
    output:
      - { id: <d_id>, personId: <p_id>, personName: haakon, personRole: member, name: holdfast on kaldvik-1, platform: <string>, site: main, status: approved, thumbprint: <string>, serial: <hex>, tags: [], expiresAt: <now+365d>, enrolledAt: <now>, decidedAt: <now>, decidedBy: ingrid, lastSeenAt: <any>, personDisplayName: Haakon, offlineAlertMinutes: 10, certificate: <certificates>, presence: <any>, approvalCode: <string>, lastConnection: null }
  - run: holdfast device list --offline --json
    exit: 0
    output:
      - { id: <d_id>, personId: <p_id>, personName: haakon, personRole: member, name: holdfast on kaldvik-1, platform: <string>, site: main, status: approved, thumbprint: <string>, serial: <hex>, tags: [], expiresAt: <now+365d>, enrolledAt: <now>, decidedAt: <now>, decidedBy: ingrid, lastSeenAt: <any>, personDisplayName: Haakon, offlineAlertMinutes: 10, presence: <any>, approvalCode: <string>, lastConnection: null }
  - run: holdfast device connections $ID --json
    exit: 0
    output:
      []
  - run: holdfast device revoke $ID --end-sessions --json
    exit: 0
    output:
      - { id: <d_id>, personId: <p_id>, personName: haakon, personRole: member, name: holdfast on kaldvik-1, platform: <string>, site: main, status: revoked, thumbprint: <string>, serial: <hex>, tags: [], expiresAt: <now+365d>, enrolledAt: <now>, decidedAt: <now>, decidedBy: ingrid, lastSeenAt: <any>, personDisplayName: Haakon, offlineAlertMinutes: 10, certificate: <certificates>, presence: <any>, approvalCode: <string>, lastConnection: null }
settings:
  - run: holdfast settings set offlineSignInHours 168 --json
    exit: 0
    output:
      - { deviceApproval: manual, deviceRequired: false, sessionDays: 30, sessionIdleDays: 7, offlineSignInHours: 168, lockoutAttempts: 5, passwordMinLength: 10, defaultRetentionDays: null, directRetention: false, memberChannels: false, factorRules: {}, factorGraceDays: 14, browserStorage: true, pagerText: true, pagerAckWithoutText: true, serviceBudget: 20, allowedOrigins: "", largestFileMb: 16384, personFilesGb: 50, channelFilesGb: 0, facilityFilesGb: 0, refusedFileTypes: "", uncheckedFiles: send, fileRetentionDays: null, facility: Port of Kaldvik, version: 2 }
  - run: holdfast settings set browserStorage false --json
    exit: 0
    output:
      - { deviceApproval: manual, deviceRequired: false, sessionDays: 30, sessionIdleDays: 7, offlineSignInHours: 168, lockoutAttempts: 5, passwordMinLength: 10, defaultRetentionDays: null, directRetention: false, memberChannels: false, factorRules: {}, factorGraceDays: 14, browserStorage: false, pagerText: true, pagerAckWithoutText: true, serviceBudget: 20, allowedOrigins: "", largestFileMb: 16384, personFilesGb: 50, channelFilesGb: 0, facilityFilesGb: 0, refusedFileTypes: "", uncheckedFiles: send, fileRetentionDays: null, facility: Port of Kaldvik, version: 3 }
  - run: holdfast settings set pagerText false --json
    exit: 0
    output:
      - { deviceApproval: manual, deviceRequired: false, sessionDays: 30, sessionIdleDays: 7, offlineSignInHours: 168, lockoutAttempts: 5, passwordMinLength: 10, defaultRetentionDays: null, directRetention: false, memberChannels: false, factorRules: {}, factorGraceDays: 14, browserStorage: false, pagerText: false, pagerAckWithoutText: true, serviceBudget: 20, allowedOrigins: "", largestFileMb: 16384, personFilesGb: 50, channelFilesGb: 0, facilityFilesGb: 0, refusedFileTypes: "", uncheckedFiles: send, fileRetentionDays: null, facility: Port of Kaldvik, version: 4 }
  - run: holdfast node set logLevel debug --json
    exit: 0
    output:
      - { key: logLevel, description: <string>, value: debug, configured: debug, default: info, source: file, locked: false, lockReason: null, restartPending: false, appliesImmediately: true, choices: [ trace, debug, info, warn, error, fatal, silent ] }
  - run: holdfast node unset logLevel --json
    exit: 0
    output:
      - { key: logLevel, description: <string>, value: info, configured: info, default: info, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: true, choices: [ trace, debug, info, warn, error, fatal, silent ] }
  - run: holdfast node set publicNames chat.example.lan,10.20.0.5 --json
    exit: 0
    output:
      - { key: publicNames, description: <string>, value: [], configured: [ chat.example.lan, 10.20.0.5 ], default: [], source: file, locked: false, lockReason: null, restartPending: true, appliesImmediately: false, choices: null }
directory:
  - run: holdfast group create bridge --json
    exit: 0
    output:
      - { id: <g_id>, name: bridge, description: <string>, createdAt: <now>, members: [] }
  - run: holdfast directory set --kind openldap --url $LDAP --ca site-ca.pem --bind-dn cn=reader,dc=hall,dc=internal --bind-password-file bind-password --user-base dc=hall,dc=internal --sync-minutes 0 --json
    exit: 0
    output:
      - { version: 1, config: { kind: openldap, urls: [ ldaps://localhost:<port> ], ca: <certificates>, bindDn: "cn=reader,dc=hall,dc=internal", userBase: "dc=hall,dc=internal", userFilter: (objectClass=inetOrgPerson), idAttribute: entryUUID, nameAttribute: uid, displayNameAttribute: cn, groupBase: null, groupFilter: (objectClass=groupOfNames), memberAttribute: member, mappings: [], offlineHours: 72, syncMinutes: 0, createAccounts: false } }
  - run: holdfast directory test --user kari --json
    exit: 0
    output:
      - { node: kaldvik-1, steps: [ { step: connect, url: ldaps://localhost:<port>, message: <string>, problem: null }, { step: tls, url: ldaps://localhost:<port>, message: <string>, problem: null }, { step: bind, url: ldaps://localhost:<port>, message: <string>, problem: null }, { step: users, url: ldaps://localhost:<port>, message: <string>, problem: null }, { step: groups, url: ldaps://localhost:<port>, message: <string>, problem: null }, { step: user, url: ldaps://localhost:<port>, message: <string>, problem: null } ], problem: null, user: { subject: <uuid>, name: kari, displayName: Kari Nordmann, groups: [], dn: "uid=kari,ou=people,dc=hall,dc=internal", isDisabled: false } }
  - run: holdfast directory show --json
    exit: 0
    output:
      - { version: 1, config: { kind: openldap, urls: [ ldaps://localhost:<port> ], ca: <certificates>, bindDn: "cn=reader,dc=hall,dc=internal", userBase: "dc=hall,dc=internal", userFilter: (objectClass=inetOrgPerson), idAttribute: entryUUID, nameAttribute: uid, displayNameAttribute: cn, groupBase: null, groupFilter: (objectClass=groupOfNames), memberAttribute: member, mappings: [], offlineHours: 72, syncMinutes: 0, createAccounts: false } }
link accounts:
  - run: holdfast person link sigrid luis --yes --json
    exit: 0
    output:
      - { linked: [ { personId: <p_id>, personName: sigrid, personDisplayName: Sigrid, subject: <uuid>, name: sigrid, displayName: sigrid, revoked: { pagers: 0, devices: 0, factors: 0, recoveryCodes: 0 } }, { personId: <p_id>, personName: luis, personDisplayName: Luis, subject: <uuid>, name: luis, displayName: luis, revoked: { pagers: 0, devices: 0, factors: 0, recoveryCodes: 0 } } ], refused: [] }
  - run: holdfast person link anna --as a.berg --yes --json
    exit: 0
    output:
      - { linked: [ { personId: <p_id>, personName: anna, personDisplayName: anna, subject: <uuid>, name: a.berg, displayName: a.berg, revoked: { pagers: 0, devices: 0, factors: 0, recoveryCodes: 0 } } ], refused: [] }
  - run: holdfast person link --all-matching --dry-run --json
    exit: 0
    output:
      - { linked: [ { personId: <p_id>, personName: haakon, personDisplayName: Haakon, subject: <uuid>, name: haakon, displayName: haakon, revoked: { pagers: 0, devices: 0, factors: 0, recoveryCodes: 0 } } ], refused: [] }
directory groups:
  - run: holdfast directory groups bridge --json
    exit: 0
    output:
      - { dn: "cn=Bridge officers,ou=groups,dc=hall,dc=internal", name: Bridge officers }
  - run: holdfast directory map 'Bridge officers' --group bridge --role operator --dry-run --json
    exit: 0
    output:
      - { directoryUsers: 7, mappings: [ { external: "cn=Bridge officers,ou=groups,dc=hall,dc=internal", users: 2 } ], hold: null, counts: { create: 0, update: 3, suspend: 0, reactivate: 0, skip: 0 }, changes: [ { kind: update, name: anna, displayName: a.berg, previousDisplayName: anna }, { kind: update, name: luis, displayName: luis, previousDisplayName: Luis, role: { from: member, to: operator }, addedGroups: [ bridge ] }, { kind: update, name: sigrid, displayName: sigrid, previousDisplayName: Sigrid } ] }
  - run: holdfast directory map 'Bridge officers' --group bridge --role operator --json
    exit: 0
    output:
      - { version: 2, config: { kind: openldap, urls: [ ldaps://localhost:<port> ], ca: <certificates>, bindDn: "cn=reader,dc=hall,dc=internal", userBase: "dc=hall,dc=internal", userFilter: (objectClass=inetOrgPerson), idAttribute: entryUUID, nameAttribute: uid, displayNameAttribute: cn, groupBase: null, groupFilter: (objectClass=groupOfNames), memberAttribute: member, mappings: [ { external: "cn=Bridge officers,ou=groups,dc=hall,dc=internal", group: <g_id>, role: operator } ], offlineHours: 72, syncMinutes: 0, createAccounts: false } }
  - run: holdfast directory sync --dry-run --json
    exit: 0
    output:
      - { directoryUsers: 7, mappings: [ { external: "cn=Bridge officers,ou=groups,dc=hall,dc=internal", users: 2 } ], hold: null, counts: { create: 0, update: 3, suspend: 0, reactivate: 0, skip: 0 }, changes: [ { kind: update, name: anna, displayName: a.berg, previousDisplayName: anna }, { kind: update, name: luis, displayName: luis, previousDisplayName: Luis, role: { from: member, to: operator }, addedGroups: [ bridge ] }, { kind: update, name: sigrid, displayName: sigrid, previousDisplayName: Sigrid } ] }
  - run: holdfast directory sync --json
    exit: 0
    output:
      - { directoryUsers: 7, mappings: [ { external: "cn=Bridge officers,ou=groups,dc=hall,dc=internal", users: 2 } ], hold: null, counts: { create: 0, update: 3, suspend: 0, reactivate: 0, skip: 0 }, changes: [ { kind: update, name: anna, displayName: a.berg, previousDisplayName: anna }, { kind: update, name: luis, displayName: luis, previousDisplayName: Luis, role: { from: member, to: operator }, addedGroups: [ bridge ] }, { kind: update, name: sigrid, displayName: sigrid, previousDisplayName: Sigrid } ], outcome: applied, durationMs: <number> }
  - run: holdfast directory status --json && accounts
    exit: 0
    output:
      - { isConfigured: true, isRunning: false, accounts: 3, last: { at: <now>, durationMs: <number>, directoryUsers: 7, counts: { create: 0, update: 3, suspend: 0, reactivate: 0, skip: 0 } }, nextAt: null, hold: null, failure: null }
      - { name: anna, displayName: a.berg, role: operator, kind: person, status: active }
      - { name: haakon, displayName: Haakon, role: member, kind: person, status: active }
      - { name: ingrid, displayName: ingrid, role: owner, kind: person, status: active }
      - { name: luis, displayName: luis, role: operator, kind: person, status: active }
      - { name: sigrid, displayName: sigrid, role: member, kind: person, status: active }
  - run: holdfast directory unmap 'Bridge officers' --json
    exit: 0
    output:
      - { version: 3, config: { kind: openldap, urls: [ ldaps://localhost:<port> ], ca: <certificates>, bindDn: "cn=reader,dc=hall,dc=internal", userBase: "dc=hall,dc=internal", userFilter: (objectClass=inetOrgPerson), idAttribute: entryUUID, nameAttribute: uid, displayNameAttribute: cn, groupBase: null, groupFilter: (objectClass=groupOfNames), memberAttribute: member, mappings: [], offlineHours: 72, syncMinutes: 0, createAccounts: false } }
single sign-on:
  - run: 'holdfast sso set --issuer $ISSUER --client-id holdfast --client-secret-file secret.txt --ca site-ca.pem --label "Site account" --json # holdfast sso set --issuer https://id.example.org/realms/site --client-id holdfast --client-secret-file secret.txt --ca site-ca.pem --label "Site account"'
    exit: 0
    output:
      - { version: 1, config: { issuer: https://localhost:<port>, clientId: holdfast, ca: <certificates>, label: Site account, scopes: openid profile, nameClaim: preferred_username, displayNameClaim: name, groupsClaim: groups, requiredGroup: null, mappings: [] }, hasClientSecret: true, redirectUris: [ https://localhost:7443/sso, https://port-of-kaldvik.internal:7443/sso, https://kaldvik-1.port-of-kaldvik.internal:7443/sso ] }
  - run: holdfast sso test --json
    exit: 0
    output:
      - { node: kaldvik-1, ok: true, checks: [ { check: connection, outcome: passed, message: <string> }, { check: discovery, outcome: passed, message: <string> }, { check: pkce, outcome: passed, message: <string> }, { check: keys, outcome: passed, message: <string> }, { check: client, outcome: passed, message: <string> }, { check: clock, outcome: passed, message: <string> } ], nodeTime: <now>, providerTime: <now> }
  - run: holdfast sso map watch --group bridge --role operator --json
    exit: 0
    output:
      - { version: 2, config: { issuer: https://localhost:<port>, clientId: holdfast, ca: <certificates>, label: Site account, scopes: openid profile, nameClaim: preferred_username, displayNameClaim: name, groupsClaim: groups, requiredGroup: null, mappings: [ { external: watch, group: <g_id>, role: operator } ] }, hasClientSecret: true, redirectUris: [ https://localhost:7443/sso, https://port-of-kaldvik.internal:7443/sso, https://kaldvik-1.port-of-kaldvik.internal:7443/sso ] }
  - run: holdfast sso unmap watch --json
    exit: 0
    output:
      - { version: 3, config: { issuer: https://localhost:<port>, clientId: holdfast, ca: <certificates>, label: Site account, scopes: openid profile, nameClaim: preferred_username, displayNameClaim: name, groupsClaim: groups, requiredGroup: null, mappings: [] }, hasClientSecret: true, redirectUris: [ https://localhost:7443/sso, https://port-of-kaldvik.internal:7443/sso, https://kaldvik-1.port-of-kaldvik.internal:7443/sso ] }
  - run: holdfast person link sigrid --provider sso --yes --json
    exit: 0
    output:
      - { linked: [ { personId: <p_id>, personName: sigrid, personDisplayName: sigrid, name: sigrid, displayName: null, subject: null, revoked: { pagers: 0, devices: 0, factors: 0, recoveryCodes: 0 } } ], refused: [] }
confirm a held sync:
  - run: holdfast directory set --user-filter '(uid=kari)' --bind-password-file bind-password
    exit: 0
  - run: holdfast directory sync --dry-run --json
    exit: 0
    output:
      - { directoryUsers: 1, mappings: [], hold: { suspensions: 3, accounts: 3, confirmation: <string> }, counts: { create: 0, update: 0, suspend: 3, reactivate: 0, skip: 0 }, changes: [ { kind: suspend, name: anna, displayName: a.berg, cause: removed }, { kind: suspend, name: luis, displayName: luis, cause: removed }, { kind: suspend, name: sigrid, displayName: sigrid, cause: removed } ] }
  - run: 'holdfast directory sync --confirm "$(last .hold.confirmation)" --json # holdfast directory sync --confirm 3f9a61c07b2e'
    exit: 0
    output:
      - { directoryUsers: 1, mappings: [], hold: null, counts: { create: 0, update: 0, suspend: 3, reactivate: 0, skip: 0 }, changes: [ { kind: suspend, name: anna, displayName: a.berg, cause: removed }, { kind: suspend, name: luis, displayName: luis, cause: removed }, { kind: suspend, name: sigrid, displayName: sigrid, cause: removed } ], outcome: applied, durationMs: <number> }
chat import:
  - run: holdfast import mattermost export.zip --dry-run --json
    exit: 0
    output:
      - { id: <n_id>.<i_id>, format: mattermost, fileName: export.zip, size: 954, uploadedBytes: 954, hasUpload: true, state: planned, dryRun: true, matchPeople: false, source: "", by: ingrid, createdAt: <now>, finishedAt: <now>, progress: null, counts: { people: { added: 2, existing: 0 }, channels: { added: 1, existing: 0 }, directConversations: { added: 0, existing: 0 }, memberships: { added: 2, existing: 0 }, messages: { added: 3, existing: 0 }, reactions: { added: 1, existing: 0 }, pins: { added: 1, existing: 0 }, files: { added: 1, existing: 0 } }, messages: { total: 3, added: 3, existing: 0, skipped: 0, reasons: [] }, reportCounts: { skipped: 1, changed: 0 }, warnings: [], error: null, node: kaldvik-1 }
  - run: holdfast import report --csv > report.csv && csv_rows < report.csv | jq -c 'map_values(type)'
    exit: 0
    output:
      - { level: string, line: string, item: string, reason: string }
  - run: holdfast import mattermost export.zip --json
    exit: 0
    output:
      - { id: <n_id>.<i_id>, format: mattermost, fileName: export.zip, size: 954, uploadedBytes: 954, hasUpload: false, state: done, dryRun: false, matchPeople: false, source: "", by: ingrid, createdAt: <now>, finishedAt: <now>, progress: null, counts: { people: { added: 2, existing: 0 }, channels: { added: 1, existing: 0 }, directConversations: { added: 0, existing: 0 }, memberships: { added: 2, existing: 0 }, messages: { added: 3, existing: 0 }, reactions: { added: 1, existing: 0 }, pins: { added: 1, existing: 0 }, files: { added: 1, existing: 0 } }, messages: { total: 3, added: 3, existing: 0, skipped: 0, reasons: [] }, reportCounts: { skipped: 1, changed: 0 }, warnings: [], error: null, node: kaldvik-1 }
  - run: holdfast import list --json | jq -c 'select(.fileName == "export.zip")'
    exit: 0
    output:
      - { id: <n_id>.<i_id>, format: mattermost, fileName: export.zip, size: 954, uploadedBytes: 954, hasUpload: false, state: done, dryRun: false, matchPeople: false, source: "", by: ingrid, createdAt: <now>, finishedAt: <now>, progress: null, counts: { people: { added: 2, existing: 0 }, channels: { added: 1, existing: 0 }, directConversations: { added: 0, existing: 0 }, memberships: { added: 2, existing: 0 }, messages: { added: 3, existing: 0 }, reactions: { added: 1, existing: 0 }, pins: { added: 1, existing: 0 }, files: { added: 1, existing: 0 } }, messages: { total: 3, added: 3, existing: 0, skipped: 0, reasons: [] }, reportCounts: { skipped: 1, changed: 0 }, warnings: [], error: null, node: kaldvik-1 }
  - run: holdfast channel join cranes --json && messages cranes
    exit: 0
    output:
      - { id: <c_id>, name: cranes, topic: Lifts and repairs, head: 4, floor: 1, kind: open, archived: false, myRole: member, title: cranes, lastAt: <now-27710h>, retentionDays: null, fileRetentionDays: null, memberCount: 3, joined: true, createdAt: <now> }
      - { channel: <c_id>, seq: 1, id: mm-s4QksXSY04R-917bTlHgDV, from: <p_id>, at: <now-27710h>, kind: text, body: Crane two is **idle** today, data: { format: markdown, imported: true }, reactions: [ { emoji: 👀, people: [ <p_id> ] } ], thread: { replies: 1, lastSeq: 3, lastAt: <now-27710h>, threadOnly: null }, fromName: tora.vik, priority: normal }
      - { channel: <c_id>, seq: 2, id: mm-b9BEnn_fsAC9-rR6TQzXZp, from: <p_id>, at: <now-27710h>, kind: reaction, body: reacted with 👀 to message 1, target: 1, data: { emoji: 👀, imported: true }, fromName: ivo.lind, priority: normal }
      - { channel: <c_id>, seq: 3, id: mm-eCnxPo5XhvaozCLIUtyamZ, from: <p_id>, at: <now-27710h>, kind: text, body: Thanks @tora.vik, target: 1, data: { format: markdown, imported: true }, fromName: ivo.lind, priority: normal }
      - { channel: <c_id>, seq: 4, id: mm--dzUSi2OLo1keMitJWYnK1, from: <p_id>, at: <now-27710h>, kind: text, body: The lift plan, files: [ { id: <f_id>, name: Løfteplan.txt, size: 2, type: text/plain } ], data: { format: markdown, imported: true }, fromName: ivo.lind, priority: normal }
