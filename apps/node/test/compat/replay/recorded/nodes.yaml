# Recorded from release 0.5.0 by `npm run release:replay`. Do not edit.

edge node:
  - run: facility --syslog-port 5514 && CORE_PID=$NODE_PID
    exit: 0
  - run: mutate alerts.setDefault '{"isOn":false}' > /dev/null || true
    exit: 0
  - run: mutate channels.create '{"name":"harbour","kind":"group"}' && fill harbour 2
    exit: 0
    output:
      - { id: <c_id>, name: harbour, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: harbour, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 1, joined: true, createdAt: <now> }
  - run: holdfast edge invite pier --json | jq -er .code > code.txt
    exit: 0
    output:
      []
  - run: holdfast edge join --data ./var/lib/holdfast --node pier --code-file code.txt --json
    exit: 0
    output:
      - { facility: Kaldvik, edgeId: <e_id>, isRelay: false }
  - run: start holdfast serve --data ./var/lib/holdfast --port 8443
    exit: 0
  - run: eventually '.[0].state == "connected"' holdfast edge status pier --json > /dev/null
    exit: 0
    output:
      []
  - run: eventually '.[0].status == "current"' holdfast edge users --json
    exit: 0
    output:
      - { id: <e_id>, name: pier, status: current, leaseHours: 72, leaseEndsAt: null, users: [] }
  - run: holdfast edge users pier --json
    exit: 0
    output:
      - { id: <e_id>, name: pier, status: current, leaseHours: 72, leaseEndsAt: null, users: [] }
  - run: holdfast tail harbour --since 0 --no-follow --json > harbour.jsonl && cat harbour.jsonl
    exit: 0
    output:
      - { channel: <c_id>, seq: 1, id: harbour-1, from: <p_id>, at: <now>, kind: text, body: Message 1, fromName: ingrid }
      - { channel: <c_id>, seq: 2, id: harbour-2, from: <p_id>, at: <now>, kind: text, body: Message 2, fromName: ingrid }
  - run: holdfast undelivered --json
    exit: 0
    output:
      []
  - run: holdfast undelivered --post --json
    exit: 0
    output:
      - { done: 0, refused: [] }
node logs:
  - run: holdfast node logs --node pier --level warn --lines 500 > /dev/null
    exit: 0
  - run: holdfast node logs --json | jq -sc '.[0] | map_values(type)'
    exit: 0
    output:
      - { position: <string>, at: number, level: string, message: string, fields: object }
  - run: logger --server $NODE --port 5514 'From an unknown device'
    exit: 0
  - run: follow 1 holdfast node logs --search syslog --follow --json | jq -c 'map_values(type)'
    exit: 0
    output:
      - { position: <string>, at: number, level: string, message: string, fields: object }
node settings:
  - run: "holdfast node settings --node pier --json | jq -sc 'INDEX(.key)' # holdfast node settings --node kaldvik-2 --json"
    exit: 0
    output:
      - { dataDir: { key: dataDir, description: <string>, value: /run/replay/var/lib/holdfast, configured: /run/replay/var/lib/holdfast, default: null, source: flag, locked: true, lockReason: <string>, texts: { lockReason: { id: "The flag {0} sets this value.", values: [ --data ] } }, restartPending: false, appliesImmediately: false, choices: null }, backupDir: { key: backupDir, description: <string>, value: null, configured: null, default: null, source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: "The node reads, writes and deletes files in this folder." }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null }, port: { key: port, description: <string>, value: 8443, configured: 8443, default: 7443, source: flag, locked: true, lockReason: <string>, texts: { lockReason: { id: "The flag {0} sets this value.", values: [ --port ] } }, restartPending: false, appliesImmediately: false, choices: null }, host: { key: host, description: <string>, value: "::", configured: "::", default: "::", source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, publicPort: { key: publicPort, description: <string>, value: 0, configured: 0, default: 0, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, publicNames: { key: publicNames, description: <string>, value: [ node1, node2 ], configured: [ node1, node2 ], default: [], source: variable, locked: true, lockReason: <string>, texts: { lockReason: { id: "The environment variable {0} sets this value.", values: [ HOLDFAST_PUBLIC_NAMES ] } }, restartPending: false, appliesImmediately: false, choices: null }, tlsCertFile: { key: tlsCertFile, description: <string>, value: null, configured: null, default: null, source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: The node sends this file to every client. }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null }, tlsKeyFile: { key: tlsKeyFile, description: <string>, value: null, configured: null, default: null, source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: The node reads this file as a secret. }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null }, tlsNames: { key: tlsNames, description: <string>, value: [], configured: [], default: [], source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: The names must match the certificate file. }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null }, services: { key: services, description: <string>, value: [ log, discovery, auth, identity, messaging, channels, files, presence, audit, devices, ui ], configured: [ log, discovery, auth, identity, messaging, channels, files, presence, audit, devices, ui ], default: [ log, discovery, auth, identity, messaging, channels, files, presence, audit, devices, ui ], source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: The processes of a node must be changed together. }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null }, gatewayCodeFile: { key: gatewayCodeFile, description: <string>, value: null, configured: null, default: null, source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: The node reads this file and joins the facility that it names. }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null }, setupFile: { key: setupFile, description: <string>, value: null, configured: null, default: null, source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: The node reads this file as a secret. }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null }, uiDir: { key: uiDir, description: <string>, value: null, configured: null, default: null, source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: The node serves the files in this folder without a sign-in. }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null }, logLevel: { key: logLevel, description: <string>, value: info, configured: info, default: info, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: true, choices: [ trace, debug, info, warn, error, fatal, silent ] }, logFormat: { key: logFormat, description: <string>, value: auto, configured: auto, default: auto, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: [ auto, text, json ] }, beaconPort: { key: beaconPort, description: <string>, value: 7447, configured: 7447, default: 7447, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, clusterAddress: { key: clusterAddress, description: <string>, value: null, configured: null, default: null, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, clusterNodes: { key: clusterNodes, description: <string>, value: [], configured: [], default: [], source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: An empty node joins the facility of these nodes. }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null }, peerPort: { key: peerPort, description: <string>, value: 7444, configured: 7444, default: 7444, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, etcdPort: { key: etcdPort, description: <string>, value: 7445, configured: 7445, default: 7445, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, raftPort: { key: raftPort, description: <string>, value: 7446, configured: 7446, default: 7446, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, etcdPath: { key: etcdPath, description: <string>, value: null, configured: null, default: null, source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: The node runs this program. }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null }, clamdSocket: { key: clamdSocket, description: <string>, value: /run/clamav/clamd.ctl, configured: /run/clamav/clamd.ctl, default: /run/clamav/clamd.ctl, source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: The node sends every uploaded file to this socket. }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null }, fileCacheMb: { key: fileCacheMb, description: <string>, value: 2048, configured: 2048, default: 2048, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, syslogPort: { key: syslogPort, description: <string>, value: 0, configured: 0, default: 0, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: true, choices: null }, snmpPort: { key: snmpPort, description: <string>, value: 0, configured: 0, default: 0, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: true, choices: null }, smtpPort: { key: smtpPort, description: <string>, value: 0, configured: 0, default: 0, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: true, choices: null }, mqttPort: { key: mqttPort, description: <string>, value: 0, configured: 0, default: 0, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: true, choices: null }, raftHeartbeatMs: { key: raftHeartbeatMs, description: <string>, value: 100, configured: 100, default: 100, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, raftElectionMs: { key: raftElectionMs, description: <string>, value: 1000, configured: 1000, default: 1000, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, trustedProxies: { key: trustedProxies, description: <string>, value: [], configured: [], default: [], source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, failover: { key: failover, description: <string>, value: clients, configured: clients, default: clients, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: [ clients, load-balancer ] }, shutdownDelayMs: { key: shutdownDelayMs, description: <string>, value: 0, configured: 0, default: 0, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, maxConnections: { key: maxConnections, description: <string>, value: 20000, configured: 20000, default: 20000, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, maxConnectionsPerAddress: { key: maxConnectionsPerAddress, description: <string>, value: 1000, configured: 1000, default: 1000, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, headersTimeoutMs: { key: headersTimeoutMs, description: <string>, value: 10000, configured: 10000, default: 10000, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, requestTimeoutMs: { key: requestTimeoutMs, description: <string>, value: 60000, configured: 60000, default: 60000, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, hstsSeconds: { key: hstsSeconds, description: <string>, value: null, configured: null, default: null, source: default, locked: false, lockReason: null, restartPending: false, appliesImmediately: false, choices: null }, metricsTokenFile: { key: metricsTokenFile, description: <string>, value: null, configured: null, default: null, source: default, locked: true, lockReason: <string>, texts: { lockReason: { id: "{0} Set it on the machine, with a flag, a variable or {1}.", values: [ { id: The node reads this file as a secret. }, holdfast.json ] } }, restartPending: false, appliesImmediately: false, choices: null } }
link quotas:
  - run: holdfast edge link pier --speed 64 --json
    exit: 0
    output:
      - { kbits: 64, hourlyKb: { text: null, marks: null, files: null } }
  - run: holdfast edge link pier --text 5000 --marks 100 --files 5000 --json
    exit: 0
    output:
      - { kbits: 64, hourlyKb: { text: 5000, marks: 100, files: 5000 } }
backup:
  - run: holdfast backup key create --out media/usb/holdfast-recovery.key && holdfast backup create
    exit: 0
  - run: cp "$(ls srv/holdfast/backups/*.hfbackup | tail -n 1)" media/usb/NAME.hfbackup
    exit: 0
  - run: "holdfast backup target set node:pier --json # holdfast backup target set node:quay"
    exit: 0
    output:
      - { target: { kind: node, node: pier }, version: 1, nodes: [ pier ], copying: <any>, failure: null, warnings: [], sshPublicKey: null }
restart:
  - run: "holdfast node restart --node pier --json # holdfast node restart --node kaldvik-2"
    exit: 0
    output:
      - { node: pier, startedAt: <now>, warning: null }
restore:
  - run: stop && stop $CORE_PID && rm -r var/lib/holdfast
    exit: 0
  - run: holdfast backup restore ./media/usb/NAME.hfbackup --data ./var/lib/holdfast --key-file ./media/usb/holdfast-recovery.key --json
    exit: 0
    output:
      - { facility: Kaldvik, madeBy: kaldvik-1, version: <version>, createdAt: <now>, index: <number>, chain: <hex>, generation: "", caughtUp: true, signed: true, audit: { seq: <number>, hash: <hex> }, auditOk: true, checkpoints: <number>, sha256: <hex>, messages: 2, people: 1, files: { count: 0, bytes: <number>, missing: 0 }, lostFiles: [], nodeId: <n_id>, nodeName: kaldvik-1, problems: [], isDrill: false }
