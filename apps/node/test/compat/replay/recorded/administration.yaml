# Recorded from release 0.5.0 by `npm run release:replay`. Do not edit.

first start:
  - run: facility && people anna claire
    exit: 0
    output:
      - { id: <p_id>, name: anna }
      - { id: <p_id>, name: claire }
  - run: for name in harbour pumps; do mutate channels.create "{\"name\":\"$name\",\"kind\":\"group\"}"; done
    exit: 0
    output:
      - { id: <c_id>, name: harbour, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: harbour, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 1, joined: true, createdAt: <now> }
      - { id: <c_id>, name: pumps, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: pumps, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 1, joined: true, createdAt: <now> }
  - run: holdfast group create crew --members anna --json
    exit: 0
    output:
      - { id: <g_id>, name: crew, description: <string>, createdAt: <now>, members: [ { id: <p_id>, name: anna, displayName: Anna } ] }
grants:
  - run: holdfast grant create set-role anna operator --days 30 --json
    exit: 0
    output:
      - { grant: { id: <gr_id>, action: people.setRole, title: <string>, createdBy: ingrid, createdAt: <now>, expiresAt: <now+30d>, uses: 1, used: 0, usedAt: null, invitations: 0 }, code: <code> }
  - run: last .code > code.txt
    exit: 0
  - run: holdfast grant use --code-file code.txt --json && accounts anna
    exit: 0
    output:
      - { id: <p_id>, name: anna, displayName: Anna, role: operator, kind: person, isProgram: false, status: active, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any> }
      - { name: anna, displayName: Anna, role: operator, kind: person, status: active }
  - run: holdfast grant create gateway --uses 1000 --days 366 --json
    exit: 0
    output:
      - { grant: { id: <gr_id>, action: edges.invite, title: <string>, createdBy: ingrid, createdAt: <now>, expiresAt: <now+366d>, uses: 1000, used: 0, usedAt: null, invitations: 0 }, code: <code> }
  - run: "holdfast grant list --json | jq -c '{grant: .}'"
    exit: 0
    output:
      - { grant: { id: <gr_id>, action: edges.invite, title: <string>, createdBy: ingrid, createdAt: <now>, expiresAt: <now+366d>, uses: 1000, used: 0, usedAt: null, invitations: 0 } }
      - { grant: { id: <gr_id>, action: people.setRole, title: <string>, createdBy: ingrid, createdAt: <now>, expiresAt: <now+30d>, uses: 1, used: 1, usedAt: <now>, invitations: 0 } }
  - run: ID=$(last '.grant | select(.uses == 1000).id') && holdfast grant revoke $ID --json
    exit: 0
    output:
      - { id: <gr_id>, revoked: true }
confirm a password reset:
  - run: holdfast person add sven --role security --password-file pw
    exit: 0
  - run: XDG_CONFIG_HOME=$PWD/sven holdfast login --url https://localhost:7443 --user sven --password-file pw --ca ca.pem --no-device
    exit: 0
  - run: holdfast login --url https://localhost:7443 --user claire --password-file pw --ca ca.pem --no-device --profile claire
    exit: 0
  - run: holdfast person set-password claire --password-file pw --json
    exit: 0
    output:
      - { id: <p_id>, mustChange: true }
  - run: echo 'seven ships at anchor' > new-pw && holdfast login --url https://localhost:7443 --user claire --password-file pw --new-password-file new-pw --ca ca.pem --profile claire --json
    exit: 0
    output:
      - { url: https://localhost:7443, profile: claire, person: { id: <p_id>, name: claire, displayName: Claire, role: member }, sessionId: <s_id>, expiresAt: <now+30d>, binding: pending, deviceId: <d_id> }
  - run: XDG_CONFIG_HOME=$PWD/sven holdfast person confirm claire --yes --json
    exit: 0
    output:
      - { id: <p_id>, name: claire, displayName: Claire, role: member, kind: person, isProgram: false, status: active, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any>, pastClosedAt: null, updatedAt: <now>, groups: [], channels: [], devices: [ { id: <d_id>, personId: <p_id>, personName: claire, personRole: member, name: holdfast on kaldvik-1, platform: <string>, site: main, status: pending, thumbprint: <string>, serial: null, tags: [], expiresAt: null, enrolledAt: <now>, decidedAt: null, decidedBy: null, lastSeenAt: <any>, personDisplayName: Claire, offlineAlertMinutes: null, certificate: null, presence: <any>, approvalCode: <string>, lastConnection: null } ], sessions: [ { id: <s_id>, personId: <p_id>, personName: claire, deviceId: <d_id>, deviceName: holdfast on kaldvik-1, userAgent: holdfast-cli/<version>, remote: 127.0.0.1, createdAt: <now>, expiresAt: <now+7d>, current: false } ] }
personnel sync:
  - run: cp pw hr.password && holdfast person add hr --service --role helpdesk --password-file hr.password --json
    exit: 0
    output:
      - { id: <p_id>, name: hr, displayName: hr, role: helpdesk, kind: service, isProgram: false, status: active, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any> }
  - run: XDG_CONFIG_HOME=$PWD/hr python3 manual/hr-sync.py https://node1:7443 people.csv
    exit: 0
  - run: accounts
    exit: 0
    output:
      - { name: anna, displayName: Anna, role: operator, kind: person, status: active }
      - { name: claire, displayName: Claire, role: member, kind: person, status: suspended }
      - { name: hr, displayName: hr, role: helpdesk, kind: service, status: active }
      - { name: ingrid, displayName: ingrid, role: owner, kind: person, status: active }
      - { name: new-ola, displayName: Ola Ås, role: member, kind: person, status: active }
      - { name: new-tor, displayName: "Berg, Tor", role: member, kind: person, status: active }
      - { name: sven, displayName: sven, role: security, kind: person, status: active }
people file with a status column:
  - run: holdfast person import manual/import-people-3.csv --json
    exit: 0
    output:
      - { added: [ { name: sigrid, password: <string> } ], refused: [], skipped: [ { line: 3, why: <string> } ], passwords: manual/import-people-3-passwords.csv }
  - run: accounts sigrid && accounts viktor
    exit: 0
    output:
      - { name: sigrid, displayName: Sigrid Nygård, role: member, kind: person, status: active }
column names of other systems:
  - run: holdfast person import account-column.csv --json && accounts 'Anna Berg'
    exit: 0
    output:
      - { added: [ { name: aberg, password: <string> } ], refused: [], skipped: [], passwords: account-column-passwords.csv }
      - { name: aberg, displayName: Anna Berg, role: member, kind: person, status: active }
  - run: holdfast person import rolle.csv --json && accounts kroth && accounts lwolf
    exit: 0
    output:
      - { added: [ { name: kroth, password: <string> }, { name: lwolf, password: <string> } ], refused: [], skipped: [], passwords: rolle-passwords.csv }
      - { name: kroth, displayName: Kai Roth, role: member, kind: person, status: active }
      - { name: lwolf, displayName: Lea Wolf, role: member, kind: person, status: active }
setup file:
  - run: mkdir setup && (cd setup && OWNER=ingrid && holdfast setup-file --facility "Port of Kaldvik" --admin $OWNER --admin-password-file ../pw > /dev/null) && jq -c keys setup/setup.json
    exit: 0
    output:
      - [ backupKey, backupSigningKey, facility, joinKey, owner, password ]
DNS records:
  - run: holdfast discovery dns | grep -v '^;' | text
    exit: 0
    output:
      - $ORIGIN kaldvik.internal.
      - $TTL 300
      - "@ IN SOA localhost. root.localhost. 1 3600 600 86400 300"
      - "@ IN NS localhost."
  - run: holdfast discovery dns --format dnsmasq | grep -v '^#' | text
    exit: 0
    output:
      - local=/kaldvik.internal/
  - run: holdfast discovery dns --format windows | grep -v '^#' | text
    exit: 0
    output:
      - Add-DnsServerPrimaryZone -Name 'kaldvik.internal' -ZoneFile 'kaldvik.internal.dns'
invite edge nodes:
  - run: holdfast edge invite gate --relay --json
    exit: 0
    output:
      - { id: <e_id>, code: <code>, expiresAt: <now+1d> }
  - run: holdfast edge invite pier --channels harbour,pumps --days 30 --json
    exit: 0
    output:
      - { id: <e_id>, code: <code>, expiresAt: <now+1d>, cost: { channels: 2, firstBytes: <number>, dayBytes: <number> } }
  - run: holdfast edge invite pier --groups crew --days 30 --json
    exit: 0
    output:
      - { id: <e_id>, code: <code>, expiresAt: <now+1d>, cost: { channels: 0, firstBytes: <number>, dayBytes: <number> } }
  - run: holdfast edge invite pier --json
    exit: 0
    output:
      - { id: <e_id>, code: <code>, expiresAt: <now+1d>, cost: { channels: 2, firstBytes: <number>, dayBytes: <number> } }
join an edge node:
  - run: last .code > code.txt && CORE_PID=$NODE_PID && mkdir pier
    exit: 0
  - run: env -C pier holdfast edge join --data ./srv/holdfast --node pier --code-file ../code.txt --json
    exit: 0
    output:
      - { facility: Kaldvik, edgeId: <e_id>, isRelay: false }
  - run: start env -C pier HOLDFAST_PORT=8443 holdfast serve --data ./srv/holdfast
    exit: 0
  - run: eventually '.[0].state == "connected"' holdfast edge status pier --json
    exit: 0
    output:
      - { id: <e_id>, name: pier, days: null, createdBy: ingrid, createdAt: <now>, expiresAt: <now+1d>, joinedAt: <now>, version: <version>, remote: 127.0.0.1, isRelay: false, isGateway: false, line: { kbits: null, hourlyKb: { text: null, marks: null, files: null } }, state: connected, sent: { urgent: <number>, text: <number>, marks: <number>, files: <number> }, channels: null, groups: null, node: kaldvik-1, since: <now>, trustedAt: <now>, cost: { channels: 2, firstBytes: <number>, dayBytes: <number> } }
  - run: holdfast edge line pier --speed 64 --json
    exit: 0
    output:
      - { kbits: 64, hourlyKb: { text: null, marks: null, files: null } }
  - run: holdfast edge line pier --files 5000 --marks 100 --json
    exit: 0
    output:
      - { kbits: 64, hourlyKb: { text: null, marks: 100, files: 5000 } }
courier:
  - run: ln -s ../media pier/media
    exit: 0
  - run: "env -C pier holdfast courier export ./media/stick/pier --data ./srv/holdfast --port 8443 --json # holdfast courier export /media/stick/pier --data /srv/holdfast"
    exit: 0
    output:
      - { entries: 0 }
  - run: holdfast courier import ./media/stick/pier --data ./srv/holdfast --json
    exit: 0
    output:
      - { isHome: true, entries: 0, refused: 0 }
  - run: env -C pier holdfast courier import ./media/stick/pier --data ./srv/holdfast --port 8443 --json
    exit: 0
    output:
      - { isHome: false, entries: 0, refused: 0 }
remove an edge node:
  - run: stop
    exit: 0
  - run: holdfast edge remove pier --yes --json
    exit: 0
    output:
      - { id: <e_id>, removed: true }
  - run: holdfast edge remove pier --lost --yes --json
    exit: 0
    output:
      - { id: <e_id>, removed: true, marked: 0 }
  - run: holdfast edge remove pier --lost --since 2026-11-20T18:00 --yes --json
    exit: 0
    output:
      - { id: <e_id>, removed: true, marked: 0 }
  - run: holdfast edge list --removed --json
    exit: 0
    output:
      - { id: <e_id>, name: pier, removedAt: <now>, trustedAt: <now>, lostAt: <now-1266h> }
  - run: holdfast edge remove pier --since none --yes --json
    exit: 0
    output:
      - { id: <e_id>, removed: true, marked: 0 }
unpack a backup:
  - run: holdfast backup key create --out holdfast-recovery.key && holdfast backup create && FILE=$(ls srv/holdfast/backups/*.hfbackup | tail -n 1)
    exit: 0
  - run: bytes=$(grep -a -m 1 '^sha256 ' $FILE | cut -d ' ' -f 3 | sed 's/^0*//')
    exit: 0
  - run: head -c "$bytes" $FILE | tail -n +3 | age -d -i holdfast-recovery.key | zstd -d | tar -x && ls cluster.db | text
    exit: 0
    output:
      - cluster.db
replace the CA:
  - run: holdfast ca replace --domain harbour.internal --permit chat.example.org --days 90 --json
    exit: 0
    output:
      - { fingerprint: <fingerprint>, domain: harbour.internal, publicNames: [ chat.example.org, node1, node2 ], former: { endsAt: <now+90d>, laggards: <any>, others: 0 } }
  - run: holdfast ca status --json
    exit: 0
    output:
      - { fingerprint: <fingerprint>, domain: harbour.internal, publicNames: [ chat.example.org, node1, node2 ], former: { endsAt: <now+90d>, laggards: <any>, others: 0 } }
  - run: holdfast ca end 30 --json
    exit: 0
    output:
      - { fingerprint: <fingerprint>, domain: harbour.internal, publicNames: [ chat.example.org, node1, node2 ], former: { endsAt: <now+30d>, laggards: <any>, others: 0 } }
require second factors:
  - run: holdfast settings set factorRules '{"owner":"passkey","security":"passkey","helpdesk":"factor"}' --json
    exit: 0
    output:
      - { deviceApproval: manual, deviceRequired: false, sessionDays: 30, sessionIdleDays: 7, offlineSignInHours: 72, lockoutAttempts: 5, passwordMinLength: 10, defaultRetentionDays: null, directRetention: false, memberChannels: false, factorRules: { owner: passkey, security: passkey, helpdesk: factor }, factorGraceDays: 14, browserStorage: true, pagerText: true, pagerAckWithoutText: true, serviceBudget: 20, allowedOrigins: "", largestFileMb: 16384, personFilesGb: 50, channelFilesGb: 0, facilityFilesGb: 0, refusedFileTypes: "", uncheckedFiles: send, fileRetentionDays: null, facility: Kaldvik, version: 2 }
recover the owner:
  - run: stop $CORE_PID && mv srv/holdfast var/lib/ && start holdfast serve --data ./var/lib/holdfast --port 443
    exit: 0
  - run: holdfast recovery-codes owner ingrid --data ./var/lib/holdfast --port 443 --json
    exit: 0
    output:
      - { owner: ingrid, code: <code> }
