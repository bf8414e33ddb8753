# Recorded from release 0.5.0 by `npm run release:replay`. Do not edit.

first start:
  - run: HOLDFAST_PUBLIC_NAMES+=,kaldvik-1
    exit: 0
  - run: holdfast init --data ./srv/holdfast --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --admin-password-file pw --json
    exit: 0
    output:
      - { nodeId: <n_id>, host: kaldvik-1.port-of-kaldvik.internal, caFingerprint: <fingerprint>, recoveryCodes: [ <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code> ] }
  - run: start holdfast serve --data ./srv/holdfast --port 7443
    exit: 0
  - run: holdfast login --url https://kaldvik-1:7443 --user ingrid --password-file pw --ca ca.pem --json
    exit: 0
    output:
      - { url: https://kaldvik-1:7443, profile: default, person: { id: <p_id>, name: ingrid, displayName: ingrid, role: owner }, sessionId: <s_id>, expiresAt: <now+30d>, binding: pending, deviceId: <d_id> }
  - run: session && people haakon viktor claire luis intern anna
    exit: 0
    output:
      - { id: <p_id>, name: haakon }
      - { id: <p_id>, name: viktor }
      - { id: <p_id>, name: claire }
      - { id: <p_id>, name: luis }
      - { id: <p_id>, name: intern }
      - { id: <p_id>, name: anna }
first messages:
  - run: holdfast person add sigrid --role member --json
    exit: 0
    output:
      - { id: <p_id>, name: sigrid, displayName: sigrid, role: member, kind: person, isProgram: false, status: active, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any> }
  - run: holdfast channel create traffic --kind group --members sigrid,haakon --json
    exit: 0
    output:
      - { id: <c_id>, name: traffic, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: traffic, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 3, joined: true, createdAt: <now> }
  - run: fill traffic 100
    exit: 0
  - run: holdfast send traffic "Aurelia Star abeam the fairway buoy" --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 101, at: <now>, duplicate: false }
  - run: holdfast send @sigrid "Do you have a moment?" --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 1, at: <now>, duplicate: false }
  - run: follow 1 holdfast tail traffic --since 100 --json
    exit: 0
    output:
      - { channel: <c_id>, seq: 101, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: Aurelia Star abeam the fairway buoy, fromName: ingrid }
  - run: messages @sigrid
    exit: 0
    output:
      - { channel: <c_id>, seq: 1, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: Do you have a moment?, fromName: ingrid, priority: normal }
  - run: eventually 'length == 0' holdfast who --json
    exit: 0
    output:
      []
  - run: holdfast device list --json
    exit: 0
    output:
      - { id: <d_id>, personId: <p_id>, personName: ingrid, personRole: owner, name: holdfast on kaldvik-1, platform: <string>, site: main, status: pending, thumbprint: <string>, serial: null, tags: [], expiresAt: null, enrolledAt: <now>, decidedAt: null, decidedBy: null, lastSeenAt: <any>, personDisplayName: ingrid, offlineAlertMinutes: null, presence: <any>, approvalCode: <string>, lastConnection: null, isSoleApprover: true }
  - run: holdfast audit verify --json
    exit: 0
    output:
      - { ok: true, events: <number>, segments: 1, head: <hex>, checkpoints: <number>, against: null, faults: [], tookMs: <number> }
  - run: holdfast doctor --data ./srv/holdfast --json | jq -sc 'INDEX(.check) | del(.["open files"], .discovery)'
    exit: 0
    output:
      - { clock: { check: clock, level: ok, found: <string>, mend: null }, port 7443/tcp: { check: port 7443/tcp, level: ok, found: <string>, mend: null }, data folder: { check: data folder, level: ok, found: <string>, mend: null }, keys: { check: keys, level: ok, found: <string>, mend: null }, disk: { check: disk, level: ok, found: <string>, mend: null }, lock: { check: lock, level: ok, found: <string>, mend: null }, CA certificate: { check: CA certificate, level: ok, found: <string>, mend: null }, node's certificate: { check: node's certificate, level: ok, found: <string>, mend: null }, cluster.db: { check: cluster.db, level: ok, found: <string>, mend: null }, node.db: { check: node.db, level: ok, found: <string>, mend: null }, node: { check: node, level: ok, found: <string>, mend: null } }
client protocol:
  - run: mutate channels.create '{"name":"ops","kind":"group"}' && fill ops 17
    exit: 0
    output:
      - { id: <c_id>, name: ops, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: ops, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 1, joined: true, createdAt: <now> }
  - run: frames ops manual/client-protocol-7.json manual/client-protocol-12.json manual/client-protocol-14.json manual/client-protocol-1.json manual/client-protocol-20.json manual/client-protocol-40.json manual/client-protocol-46.json manual/client-protocol-49.json manual/client-protocol-54.json
    exit: 0
    output:
      - { t: hello, protocol: 1, node: <n_id>, nodeName: kaldvik-1, facility: Port of Kaldvik, nonce: <string>, version: <version>, queries: true, at: <now> }
      - { t: ready, person: { id: <p_id>, name: ingrid, displayName: ingrid, role: owner, groups: [] }, session: <s_id>, device: null, channels: [ { id: <c_id>, name: traffic, topic: "", head: 101, floor: 1, kind: group, archived: false, myRole: manager, delivered: 101, read: 101, unread: 0, mayPost: true, mayPin: true }, { id: <c_id>, name: null, topic: "", head: 1, floor: 1, kind: direct, archived: false, myRole: member, delivered: 1, read: 1, unread: 0, mayPost: true, mayPin: true, peer: { id: <p_id>, name: sigrid, displayName: sigrid } }, { id: <c_id>, name: ops, topic: "", head: 17, floor: 1, kind: group, archived: false, myRole: manager, delivered: 17, read: 17, unread: 0, mayPost: true, mayPin: true } ], at: <now>, quorum: true, branch: <string> }
      - { t: page, channel: <c_id>, entries: [ { channel: <c_id>, seq: 16, id: ops-16, from: <p_id>, at: <now>, kind: text, body: Message 16 }, { channel: <c_id>, seq: 17, id: ops-17, from: <p_id>, at: <now>, kind: text, body: Message 17 } ], floor: 1, head: 17, more: false }
      - { t: synced, id: 1 }
      - { t: page, channel: <c_id>, id: 7, entries: [ { channel: <c_id>, seq: 16, id: ops-16, from: <p_id>, at: <now>, kind: text, body: Message 16 }, { channel: <c_id>, seq: 17, id: ops-17, from: <p_id>, at: <now>, kind: text, body: Message 17 } ], floor: 1, head: 17, more: false }
      - { t: ack, id: <ulid>, channel: <c_id>, seq: 18, at: <now> }
      - { t: ack, id: d-1, channel: <c_id>, seq: 20, at: <now> }
      - { t: ack, id: e-1, channel: <c_id>, seq: 19, at: <now> }
      - { t: pong, id: 1 }
  - run: messages ops 15
    exit: 0
    output:
      - { channel: <c_id>, seq: 16, id: ops-16, from: <p_id>, at: <now>, kind: text, body: "", revision: 20, deleted: true, fromName: ingrid, priority: normal }
      - { channel: <c_id>, seq: 17, id: ops-17, from: <p_id>, at: <now>, kind: text, body: Message 17, fromName: ingrid, priority: normal }
      - { channel: <c_id>, seq: 18, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: Gate 5 is open, revision: 19, fromName: ingrid, priority: normal }
      - { channel: <c_id>, seq: 19, id: e-1, from: <p_id>, at: <now>, kind: edit, body: Gate 5 is open, target: 18, fromName: ingrid, priority: normal }
      - { channel: <c_id>, seq: 20, id: d-1, from: <p_id>, at: <now>, kind: delete, body: "", target: 16, fromName: ingrid, priority: normal }
  - run: frames ops <(echo '{"t":"auth","token":"","probes":true}') manual/client-protocol-45.json manual/client-protocol-51.json manual/client-protocol-53.json manual/client-protocol-54.json | jq -c 'select(.t != "ready")'
    exit: 0
    output:
      - { t: hello, protocol: 1, node: <n_id>, nodeName: kaldvik-1, facility: Port of Kaldvik, nonce: <string>, version: <version>, queries: true, at: <now> }
      - { t: result, id: 1, at: <now>, version: 0nF0kkZ5sDswca5I, data: [ offline ] }
      - { t: pong, id: 1 }
people:
  - run: holdfast person suspend viktor --json
    exit: 0
    output:
      - { id: <p_id>, name: viktor, displayName: Viktor, role: member, kind: person, isProgram: false, status: suspended, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any>, pastClosedAt: null, updatedAt: <now>, groups: [], channels: [], devices: [], sessions: [] }
  - run: holdfast person resume viktor --json
    exit: 0
    output:
      - { id: <p_id>, name: viktor, displayName: Viktor, role: member, kind: person, isProgram: false, status: active, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any>, pastClosedAt: null, updatedAt: <now>, groups: [], channels: [], devices: [], sessions: [] }
  - run: holdfast person unlock viktor --json
    exit: 0
    output:
      - { id: <p_id>, name: viktor, displayName: Viktor, role: member, kind: person, isProgram: false, status: active, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any>, pastClosedAt: null, updatedAt: <now>, groups: [], channels: [], devices: [], sessions: [] }
  - run: holdfast person set-password claire --password-file pw --json
    exit: 0
    output:
      - { id: <p_id>, mustChange: true }
  - run: holdfast person set-role luis helpdesk --json
    exit: 0
    output:
      - { id: <p_id>, name: luis, displayName: Luis, role: helpdesk, kind: person, isProgram: false, status: active, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any> }
  - run: holdfast person erase intern --yes --json
    exit: 0
    output:
      - { id: <p_id>, status: erased }
  - run: accounts
    exit: 0
    output:
      - { name: anna, displayName: Anna, role: member, kind: person, status: active }
      - { name: claire, displayName: Claire, role: member, kind: person, status: active }
      - { name: haakon, displayName: Haakon, role: member, kind: person, status: active }
      - { name: ingrid, displayName: ingrid, role: owner, kind: person, status: active }
      - { name: luis, displayName: Luis, role: helpdesk, kind: person, status: active }
      - { name: sigrid, displayName: sigrid, role: member, kind: person, status: active }
      - { name: viktor, displayName: Viktor, role: member, kind: person, status: active }
devices:
  - run: holdfast login --url https://localhost:7443 --user haakon --password-file pw --ca ca.pem --profile haakon --json
    exit: 0
    output:
      - { url: https://localhost:7443, profile: haakon, person: { id: <p_id>, name: haakon, displayName: Haakon, role: member }, sessionId: <s_id>, expiresAt: <now+30d>, binding: pending, deviceId: <d_id> }
  - run: holdfast device list --status pending --json
    exit: 0
    output:
      - { id: <d_id>, personId: <p_id>, personName: haakon, personRole: member, name: holdfast on kaldvik-1, platform: <string>, site: main, status: pending, thumbprint: <string>, serial: null, tags: [], expiresAt: null, enrolledAt: <now>, decidedAt: null, decidedBy: null, lastSeenAt: <any>, personDisplayName: Haakon, offlineAlertMinutes: null, presence: <any>, approvalCode: <string>, lastConnection: null }
      - { id: <d_id>, personId: <p_id>, personName: ingrid, personRole: owner, name: holdfast on kaldvik-1, platform: <string>, site: main, status: pending, thumbprint: <string>, serial: null, tags: [], expiresAt: null, enrolledAt: <now>, decidedAt: null, decidedBy: null, lastSeenAt: <any>, personDisplayName: ingrid, offlineAlertMinutes: null, presence: <any>, approvalCode: <string>, lastConnection: null, isSoleApprover: true }
  - run: ID=$(last 'select(.personName | ascii_downcase == "haakon").id')
    exit: 0
  - run: "holdfast device approve $ID --json # holdfast device approve d_0mwtg51wza2cp9yreldd"
    exit: 0
    output:
      - { id: <d_id>, personId: <p_id>, personName: haakon, personRole: member, name: holdfast on kaldvik-1, platform: <string>, site: main, status: approved, thumbprint: <string>, serial: <hex>, tags: [], expiresAt: <now+365d>, enrolledAt: <now>, decidedAt: <now>, decidedBy: ingrid, lastSeenAt: <any>, personDisplayName: Haakon, offlineAlertMinutes: null, certificate: <certificates>, presence: <any>, approvalCode: <string>, lastConnection: null }
  - run: "holdfast device revoke $ID --json # holdfast device revoke d_0mwtg51wza2cp9yreldd"
    exit: 0
    output:
      - { id: <d_id>, personId: <p_id>, personName: haakon, personRole: member, name: holdfast on kaldvik-1, platform: <string>, site: main, status: revoked, thumbprint: <string>, serial: <hex>, tags: [], expiresAt: <now+365d>, enrolledAt: <now>, decidedAt: <now>, decidedBy: ingrid, lastSeenAt: <any>, personDisplayName: Haakon, offlineAlertMinutes: null, certificate: <certificates>, presence: <any>, approvalCode: <string>, lastConnection: null }
status:
  - run: holdfast status --json
    exit: 0
    output:
      - { facility: Port of Kaldvik, nodeId: <n_id>, nodeName: kaldvik-1, version: <version>, mode: single, caFingerprint: <fingerprint>, startedAt: <now>, now: <now>, people: 7, devices: { approved: 0, pending: 1, offline: 0, offlineWatched: 0 }, channels: 2, messages: 122, files: { count: 0, bytes: <number> }, dataBytes: <number>, diskFreeBytes: <number>, diskTotalBytes: 17179869184, diskEncryption: <any>, logIndex: <number>, stateChain: <hex>, auditEvents: <number>, auditHead: <hex>, searchLag: <number>, addresses: [ https://kaldvik-1.port-of-kaldvik.internal:7443, https://10.0.1.7:7443 ], certificateExpiresAt: <now+460d>, alerts: <any>, pace: { ackMs: <any>, stages: <any>, members: <any>, slow: <any> }, sample: { at: <any>, messagesPerSecond: <any>, deliveriesPerSecond: <any>, commandsPerSecond: <any>, connections: <any>, peopleOnline: <any>, ackP50Ms: <any>, ackP99Ms: <any>, rssBytes: <any>, cpuPercent: <any>, eventLoopP99Ms: <any>, logIndex: <any> }, history: <any>, backups: { settings: { recipient: null, signed: false, schedule: { kind: off }, nodes: leader, keep: 7, stick: false, files: true, version: 0 }, isDrill: false, folder: /run/replay/srv/holdfast/backups, running: null, failure: null, last: [], stickLabel: null, outside: null, lastCopy: null, nextAt: null, testing: null, proven: null, failedTest: null, incompleteTest: null, isKeyTested: false }, disconnected: [] }
retention of direct conversations:
  - run: holdfast settings preview-direct-retention 90 --json
    exit: 0
    output:
      - { messages: 0, conversations: 0 }
  - run: holdfast settings set defaultRetentionDays 90 --json
    exit: 0
    output:
      - { deviceApproval: manual, deviceRequired: false, sessionDays: 30, sessionIdleDays: 7, offlineSignInHours: 72, lockoutAttempts: 5, passwordMinLength: 10, defaultRetentionDays: 90, directRetention: false, memberChannels: false, factorRules: {}, factorGraceDays: 14, browserStorage: true, pagerText: true, pagerAckWithoutText: true, serviceBudget: 20, allowedOrigins: "", largestFileMb: 16384, personFilesGb: 50, channelFilesGb: 0, facilityFilesGb: 0, refusedFileTypes: "", uncheckedFiles: send, fileRetentionDays: null, facility: Port of Kaldvik, version: 2 }
  - run: holdfast settings set directRetention true --json
    exit: 0
    output:
      - { deviceApproval: manual, deviceRequired: false, sessionDays: 30, sessionIdleDays: 7, offlineSignInHours: 72, lockoutAttempts: 5, passwordMinLength: 10, defaultRetentionDays: 90, directRetention: true, memberChannels: false, factorRules: {}, factorGraceDays: 14, browserStorage: true, pagerText: true, pagerAckWithoutText: true, serviceBudget: 20, allowedOrigins: "", largestFileMb: 16384, personFilesGb: 50, channelFilesGb: 0, facilityFilesGb: 0, refusedFileTypes: "", uncheckedFiles: send, fileRetentionDays: null, facility: Port of Kaldvik, version: 3 }
audit proofs:
  - run: holdfast audit checkpoint --new --json
    exit: 0
    output:
      - { newest: { size: <number>, root: <string>, at: <now>, note: <string>, signatures: [ { node: <n_id>, name: kaldvik-1, isMaker: true, at: null } ] }, nodes: [ { id: <n_id>, name: kaldvik-1, key: holdfast/<hex>/<n_id>+<key> } ], disputes: [], consistency: null }
  - run: holdfast audit checkpoint > checkpoint-2026-03-01.txt
    exit: 0
  - run: holdfast audit verify --against checkpoint-2026-03-01.txt --json
    exit: 0
    output:
      - { ok: true, events: <number>, segments: 1, head: <hex>, checkpoints: <number>, against: { size: <number>, signedBy: [ kaldvik-1 ] }, faults: [], tookMs: <number> }
  - run: holdfast audit verify --against https://node2:7443 --json
    exit: 0
    output:
      - { ok: true, events: <number>, segments: 1, head: <hex>, checkpoints: <number>, against: { size: <number>, signedBy: [ kaldvik-1 ] }, faults: [], tookMs: <number> }
  - run: holdfast audit keys > keys.txt
    exit: 0
  - run: "holdfast audit prove 1 --out event-4711.json # holdfast audit prove 4711 --out event-4711.json"
    exit: 0
  - run: holdfast audit check-proof event-4711.json --keys keys.txt --json | jq -c '.size |= type'
    exit: 0
    output:
      - { ok: true, trusted: true, event: { seq: 1, at: <now>, actor: system, actorName: system, action: facility.created, target: <n_id>, outcome: done, remote: "", detail: { facility: Port of Kaldvik, node: kaldvik-1, caFingerprint: <fingerprint>, owner: ingrid } }, size: number, origin: holdfast/<hex>/audit, sha256: <hex>, signedBy: [ holdfast/<hex>/<n_id> ] }
backup:
  - run: holdfast backup key create --out ./media/usb/holdfast-recovery.key --json && cp media/usb/*.key .
    exit: 0
    output:
      - { recipient: <key>, file: ./media/usb/holdfast-recovery.key }
  - run: holdfast backup schedule 02:30 --keep 14 --json
    exit: 0
    output:
      - { recipient: <key>, signed: true, schedule: { kind: daily, at: 02:30 }, nodes: leader, keep: 14, stick: false, files: true, version: 2 }
  - run: holdfast backup schedule --files off --json
    exit: 0
    output:
      - { recipient: <key>, signed: true, schedule: { kind: daily, at: 02:30 }, nodes: leader, keep: 14, stick: false, files: false, version: 3 }
  - run: holdfast backup create --json && cp srv/holdfast/backups/*.hfbackup "${FILE:=copy.hfbackup}"
    exit: 0
    output:
      - { file: port-of-kaldvik-kaldvik-1-<time>.hfbackup, bytes: <number>, facility: Port of Kaldvik, nodeName: kaldvik-1, version: <version>, createdAt: <now>, index: <number>, recipient: <key>, signed: true, sha256: <hex>, files: null, provenAt: null, failedTest: null, problem: null, folder: /run/replay/srv/holdfast/backups }
  - run: holdfast backup list --json
    exit: 0
    output:
      - { file: port-of-kaldvik-kaldvik-1-<time>.hfbackup, bytes: <number>, facility: Port of Kaldvik, nodeName: kaldvik-1, version: <version>, createdAt: <now>, index: <number>, recipient: <key>, signed: true, sha256: <hex>, files: null, provenAt: null, failedTest: null, problem: null }
  - run: holdfast backup status --json
    exit: 0
    output:
      - { settings: { recipient: <key>, signed: true, schedule: { kind: daily, at: 02:30 }, nodes: leader, keep: 14, stick: false, files: false, version: 3 }, isDrill: false, folder: /run/replay/srv/holdfast/backups, running: null, failure: null, last: [ { node: <n_id>, nodeName: kaldvik-1, file: port-of-kaldvik-kaldvik-1-<time>.hfbackup, bytes: <number>, index: <number>, sha256: <hex>, at: <now> } ], stickLabel: null, outside: null, lastCopy: null, nextAt: <now+15h>, testing: null, proven: null, failedTest: null, incompleteTest: null, isKeyTested: false }
  - run: holdfast backup verify $FILE --json
    exit: 0
    output:
      - { proven: false, facility: Port of Kaldvik, node: { id: <n_id>, name: kaldvik-1 }, version: <version>, createdAt: <now>, index: <number>, recipient: <key>, signed: true, files: null, bytes: <number>, sha256: <hex>, problems: [] }
  - run: holdfast backup verify $FILE --key-file holdfast-recovery.key --json
    exit: 0
    output:
      - { proven: true, recorded: true, tookMs: <number>, facility: Port of Kaldvik, madeBy: kaldvik-1, version: <version>, createdAt: <now>, index: <number>, chain: <hex>, generation: "", caughtUp: true, signed: true, audit: { seq: <number>, hash: <hex> }, auditOk: true, checkpoints: <number>, sha256: <hex>, messages: 122, people: 8, files: { count: 0, bytes: <number>, missing: 0 }, lostFiles: [], nodeId: <n_id>, nodeName: kaldvik-1, problems: [] }
backup copies:
  - run: holdfast backup target ssh-key --json | jq -c 'map_values(type)'
    exit: 0
    output:
      - { publicKey: string }
  - run: holdfast backup schedule --stick on --json
    exit: 0
    output:
      - { recipient: <key>, signed: true, schedule: { kind: daily, at: 02:30 }, nodes: leader, keep: 14, stick: true, files: false, version: 4 }
restore:
  - run: stop $NODE_PID && rm -r srv/holdfast
    exit: 0
  - run: holdfast backup restore $FILE --data ./srv/holdfast --key-file holdfast-recovery.key --json
    exit: 0
    output:
      - { facility: Port of Kaldvik, madeBy: kaldvik-1, version: <version>, createdAt: <now>, index: <number>, chain: <hex>, generation: "", caughtUp: true, signed: true, audit: { seq: <number>, hash: <hex> }, auditOk: true, checkpoints: <number>, sha256: <hex>, messages: 122, people: 8, files: { count: 0, bytes: <number>, missing: 0 }, lostFiles: [], nodeId: <n_id>, nodeName: kaldvik-1, problems: [], isDrill: false }
  - run: start holdfast serve --data ./srv/holdfast
    exit: 0
  - run: holdfast login --url https://localhost:7443 --user ingrid --password-file pw --ca ca.pem --json
    exit: 0
    output:
      - { url: https://localhost:7443, profile: default, person: { id: <p_id>, name: ingrid, displayName: ingrid, role: owner }, sessionId: <s_id>, expiresAt: <now+30d>, binding: pending, deviceId: <d_id> }
  - run: messages traffic 100
    exit: 0
    output:
      - { channel: <c_id>, seq: 101, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: Aurelia Star abeam the fairway buoy, fromName: ingrid, priority: normal }
