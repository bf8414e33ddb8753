# Recorded from release 0.5.0 by `npm run release:replay`. Do not edit.

first start:
  - run: holdfast init --data ./srv/holdfast --facility Kaldvik --node tower-1 --admin ingrid --admin-password-file pw --json
    exit: 0
    output:
      - { nodeId: <n_id>, host: tower-1.kaldvik.internal, caFingerprint: <fingerprint>, recoveryCodes: [ <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code>, <code> ] }
  - run: echo metrics-token-of-the-replay-test > metrics-token
    exit: 0
  - run: "start holdfast serve --data ./srv/holdfast --metrics-token-file metrics-token --syslog-port 5514 --snmp-port 1162 --smtp-port 2525 --mqtt-port 1883 # holdfast serve … --syslog-port 5514 --snmp-port 1162 --smtp-port 2525 --mqtt-port 1883"
    exit: 0
  - run: holdfast login --url https://tower-1.kaldvik.internal:7443 --user ingrid --password-file pw --ca ca.pem --json && session
    exit: 0
    output:
      - { url: https://tower-1.kaldvik.internal:7443, profile: default, person: { id: <p_id>, name: ingrid, displayName: ingrid, role: owner }, sessionId: <s_id>, expiresAt: <now+30d>, binding: pending, deviceId: <d_id> }
  - run: for name in traffic alarms ops; do mutate channels.create "{\"name\":\"$name\",\"kind\":\"group\"}"; done
    exit: 0
    output:
      - { id: <c_id>, name: traffic, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: traffic, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 1, joined: true, createdAt: <now> }
      - { id: <c_id>, name: alarms, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: alarms, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 1, joined: true, createdAt: <now> }
      - { id: <c_id>, name: ops, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: ops, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 1, joined: true, createdAt: <now> }
tokens:
  - run: holdfast token create gate-4 --channels traffic,alarms --can read,post --json
    exit: 0
    output:
      - { token: <string>, program: { id: <p_id>, name: gate-4, displayName: gate-4, status: active, can: [ read, post ], networks: [], channels: [ { id: <c_id>, name: traffic }, { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] } }
  - run: holdfast token create wall-2 --channels alarms --can read --from 10.0.1.0/24 --expires 1y --json
    exit: 0
    output:
      - { token: <string>, program: { id: <p_id>, name: wall-2, displayName: wall-2, status: active, can: [ read ], networks: [ 10.0.1.0/24 ], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: <now+365d>, usedAt: <any> } ] } }
  - run: holdfast token create ups-2 --channels alarms --can post,device --from 10.0.1.7 --json
    exit: 0
    output:
      - { token: <string>, program: { id: <p_id>, name: ups-2, displayName: ups-2, status: active, can: [ post, device ], networks: [ 10.0.1.7 ], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] } }
  - run: holdfast token list --json
    exit: 0
    output:
      - { id: <p_id>, name: gate-4, displayName: gate-4, status: active, can: [ read, post ], networks: [], channels: [ { id: <c_id>, name: traffic }, { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] }
      - { id: <p_id>, name: ups-2, displayName: ups-2, status: active, can: [ post, device ], networks: [ 10.0.1.7 ], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] }
      - { id: <p_id>, name: wall-2, displayName: wall-2, status: active, can: [ read ], networks: [ 10.0.1.0/24 ], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: <now+365d>, usedAt: <any> } ] }
  - run: holdfast token rotate gate-4 --overlap 7d --json
    exit: 0
    output:
      - { token: <string>, program: { id: <p_id>, name: gate-4, displayName: gate-4, status: active, can: [ read, post ], networks: [], channels: [ { id: <c_id>, name: traffic }, { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> }, { id: <t_id>, createdAt: <now>, expiresAt: <now+7d>, usedAt: <any> } ] } }
  - run: holdfast token revoke gate-4 --json
    exit: 0
    output:
      - { id: <p_id>, name: gate-4, displayName: gate-4, status: active, can: [ read, post ], networks: [], channels: [ { id: <c_id>, name: traffic }, { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [] }
webhook:
  - run: holdfast webhook create alarms --json
    exit: 0
    output:
      - { url: https://tower-1.kaldvik.internal:7443/hooks/<c_id>/<token>, urls: [ https://tower-1.kaldvik.internal:7443/hooks/<c_id>/<token> ], program: { id: <p_id>, name: alarms-webhook, displayName: alarms-webhook, status: active, can: [ post ], networks: [], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] } }
  - run: URL=$(last .url)
    exit: 0
  - run: curl --cacert ca.pem -d 'Pump 3 is hot' $URL
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 1, id: <m_id>, at: <now>, ok: true } }
  - run: curl --cacert ca.pem -d 'Pump 3 is hot' "$URL?priority=urgent&id=pump3-1714" --retry 10 --retry-all-errors
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 2, id: pump3-1714, at: <now>, ok: true } }
  - run: curl --cacert ca.pem -d 'Pump 3 is hot' "$URL?priority=urgent&id=pump3-1714"
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 2, id: pump3-1714, at: <now>, duplicate: true, ok: true } }
  - run: "curl --cacert ca.pem -H 'Content-Type: application/json' -d '{\"text\": \"Gate 4 is open\", \"priority\": \"high\"}' $URL"
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 3, id: <m_id>, at: <now>, ok: true } }
  - run: timeout 90 sh manual/alarm.sh "Pump 3 is hot" $URL
    exit: 0
    output:
      - { channel: <c_id>, seq: 4, id: <generated>, at: <now>, ok: true }
  - run: messages alarms
    exit: 0
    output:
      - { channel: <c_id>, seq: 1, id: <m_id>, from: <p_id>, at: <now>, kind: text, body: Pump 3 is hot, fromName: alarms-webhook, priority: normal }
      - { channel: <c_id>, seq: 2, id: pump3-1714, from: <p_id>, at: <now>, kind: text, body: Pump 3 is hot, priority: urgent, fromName: alarms-webhook }
      - { channel: <c_id>, seq: 3, id: <m_id>, from: <p_id>, at: <now>, kind: text, body: Gate 4 is open, priority: high, fromName: alarms-webhook }
      - { channel: <c_id>, seq: 4, id: <generated>, from: <p_id>, at: <now>, kind: text, body: Pump 3 is hot, priority: urgent, fromName: alarms-webhook }
form with other fields:
  - run: hook fields
    exit: 0
  - run: curl -d 'station=7&level=+3.2&text=HIGH' $URL
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 1, id: <m_id>, at: <now>, ok: true } }
  - run: messages fields
    exit: 0
    output:
      - { channel: <c_id>, seq: 1, id: <m_id>, from: <p_id>, at: <now>, kind: text, body: "HIGH\nstation: 7\nlevel: +3.2", fromName: fields-webhook, priority: normal }
PRTG:
  - run: hook prtg
    exit: 0
  - run: sed 's/%device/pump-3/; s/%name/Ping/; s/%status/Down/; s/%message/Timeout/; s/%sensorid/2044/' manual/presets-1.text | tr -d '\n' | curl --data-binary @- $URL
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 1, id: <m_id>, at: <now>, ok: true } }
  - run: entries prtg 0
    exit: 0
    output:
      - { channel: <c_id>, seq: 1, id: <m_id>, from: <p_id>, at: <now>, kind: text, body: device=pump-3&sensor=Ping&status=Down&message=Timeout&sensorid=2044, priority: normal }
export to a file:
  - run: holdfast export --channel alarms --out ex.csv > /dev/null && first_bytes ex.csv
    exit: 0
    output:
      - " 73 65 71"
  - run: sed '1s/^\xef\xbb\xbf//' ex.csv | csv_rows
    exit: 0
    output:
      - { seq: "1", at: ISO <now>, from: alarms-webhook, text: Pump 3 is hot, priority: normal, answers: "", files: "", lostNode: "" }
      - { seq: "2", at: ISO <now>, from: alarms-webhook, text: Pump 3 is hot, priority: urgent, answers: "", files: "", lostNode: "" }
      - { seq: "3", at: ISO <now>, from: alarms-webhook, text: Gate 4 is open, priority: high, answers: "", files: "", lostNode: "" }
      - { seq: "4", at: ISO <now>, from: alarms-webhook, text: Pump 3 is hot, priority: urgent, answers: "", files: "", lostNode: "" }
SDK addresses:
  - run: for version in 0.2.0 0.3.0 0.4.0 $VERSION; do for type in js tgz; do integrity https://node1:7443/sdk/holdfast-client-$version.$type; done; done
    exit: 0
    output:
      - SmulRojAJVH4NrgN+uMhk8aAbFWdcphtqGpidmlhe2j7Xdl2igkeqJ+IxZ5/OI55nsS9ytmGshR25N7XA6xs8A==
      - KNaLEx/8fPzLk/cN8Rf6GeZi+2fg22tpnPfWZWhR8zq76DRuMbXlW947egcn6v6wZU9peecznogw3GCsmmr4DA==
      - ZAGwRh0+2/2M8xA1vmVkAbdhBFB1GdDN89OR1u9h0Q1LrY1NH9rPL/4j49W6ef8FQY/Iqoy2ePIjd5dPu98xcw==
      - gldeHCohAAzmcn7yDN5fVPXbPigqBWEKVsaKKw9zKnH8WJPUNm7APpbU58Sf18SWTWEGcX5J1Pa6ccdrKtY30g==
      - umz8qeicSoUXrt23tKlH89umtPoMaQCuL0NayLgJlwcZtuU0S2XTH8SUn3OquXDHYvZAZIiEB15ij6656moKiA==
      - qCFmxMS7+hHyGAL9/w+QHw3RAuPC10Kx7dmzwHi5CxylI/vHGXKLIJOtbfzpTgRehXwrQrJpCicjijPQKpDySQ==
      - 4i9Ob9zrGrF70tu/QOO411XI7y++BOCvf5lpNo+lc55bb0aCvQ/+O4A6n9AtIq2S506+OQZQltyIMkdY3jB94w==
      - KPcio3AQF/UZ9gnErGcjmoJdtwO89+VhYyY2kN5W1kpSp7YqsjW+PdUMDXbkVuc9+xpOgBpp62acgDVFjqh70A==
  - run: npm install --cafile ca.pem https://$NODE:7443/sdk/holdfast-client-$VERSION.tgz > /dev/null
    exit: 0
SDK of the release:
  - run: holdfast token create bot --channels alarms --can read,post --json
    exit: 0
    output:
      - { token: <string>, program: { id: <p_id>, name: bot, displayName: bot, status: active, can: [ read, post ], networks: [], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] } }
  - run: last .token > token && printf 'an image' > gate.jpg
    exit: 0
  - run: cat manual/sdk-2.ts manual/sdk-3.ts > sdk.mts && background node sdk.mts
    exit: 0
  - run: follow 3 holdfast tail alarms --since 4 --json
    exit: 0
    output:
      - { channel: <c_id>, seq: 5, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: The bot is online., priority: high, fromName: bot }
      - { channel: <c_id>, seq: 6, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: Somebody is at gate 4, priority: urgent, fromName: bot }
      - { channel: <c_id>, seq: 7, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: gate.jpg, target: 6, files: [ { id: <f_id>, name: gate.jpg, size: 8, type: image/jpeg } ], fromName: bot }
  - run: holdfast send alarms 'status?' --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 8, at: <now>, duplicate: false }
  - run: follow 1 holdfast tail alarms --since 8 --json && stop
    exit: 0
    output:
      - { channel: <c_id>, seq: 9, id: <c_id>.8.1, from: <p_id>, at: <now>, kind: text, body: All pumps are running., target: 8, data: { mentions: { repliedTo: <p_id> } }, fromName: bot }
bots:
  - run: curl https://node1:7443/sdk/holdfast.py && cp body manual/holdfast.py
    exit: 0
    output:
      - { status: 200 }
  - run: holdfast token create ponger --channels ops --can read,post --json
    exit: 0
    output:
      - { token: <string>, program: { id: <p_id>, name: ponger, displayName: ponger, status: active, can: [ read, post ], networks: [], channels: [ { id: <c_id>, name: ops } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] } }
  - run: last .token > token && rm -f bot.state bot.json
    exit: 0
  - run: holdfast send ops 'ping Python' --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 1, at: <now>, duplicate: false }
  - run: background python3 manual/bot.py https://node1:7443
    exit: 0
  - run: follow 1 holdfast tail ops --since 1 --json && stop
    exit: 0
    output:
      - { channel: <c_id>, seq: 2, id: <c_id>.1.1, from: <p_id>, at: <now>, kind: text, body: "pong Python, ingrid", target: 1, data: { mentions: { repliedTo: <p_id> } }, fromName: ponger }
  - run: background node manual/bot.js https://node1:7443 && retry grep -q 'is in ops' $LOG
    exit: 0
  - run: holdfast send ops 'ping Node' --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 3, at: <now>, duplicate: false }
  - run: follow 1 holdfast tail ops --since 3 --json && stop
    exit: 0
    output:
      - { channel: <c_id>, seq: 4, id: <c_id>.3.1, from: <p_id>, at: <now>, kind: text, body: pong Node, target: 3, data: { mentions: { repliedTo: <p_id> } }, fromName: ponger }
protocol client:
  - run: python3 manual/client.py login ingrid --node https://node1:7443 --ca ca.pem < pw
    exit: 0
  - run: python3 manual/client.py --json send traffic "Gate 4 is open"
    exit: 0
    output:
      - { t: ack, id: <hex>-<hex>, channel: <c_id>, seq: 1, at: <now> }
sign-in by HTTP:
  - run: curl --json @manual/client-protocol-8.json https://node1:7443/trpc/auth.login
    exit: 0
    output:
      - { status: 401, body: { error: { message: <string>, code: -32001, data: { code: UNAUTHORIZED, httpStatus: 401, path: auth.login, holdfast: wrong-credentials, retryAfterMs: null } } } }
  - run: jq -r .password manual/client-protocol-8.json > ward.password && holdfast person add ward-display --service --password-file ward.password --json
    exit: 0
    output:
      - { id: <p_id>, name: ward-display, displayName: ward-display, role: member, kind: service, isProgram: false, status: active, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any> }
  - run: curl --json @manual/client-protocol-8.json https://node1:7443/trpc/auth.login
    exit: 0
    output:
      - { status: 200, body: { result: { data: { sessionId: <s_id>, person: { id: <p_id>, name: ward-display, displayName: ward-display, role: member }, mustChange: false, deviceId: null, deviceStatus: null, expiresAt: <now+30d>, token: <string> } } } }
metric series:
  - run: 'curl -H "Authorization: Bearer $(< metrics-token)" https://node1:7443/metrics && series < body'
    exit: 0
    output:
      - { status: 200 }
      - { holdfast_messages_total: true, holdfast_deliveries_total: true, holdfast_commands_total: true, holdfast_failed_batches_total: true, holdfast_log_index: true, holdfast_audit_events: true, holdfast_connections: true, holdfast_people_online: true, holdfast_event_loop_p99_seconds: true, holdfast_disk_free_bytes: true, holdfast_alerts: true, "holdfast_ack_seconds_bucket{le=0.001}": true, "holdfast_ack_seconds_bucket{le=0.0025}": true, "holdfast_ack_seconds_bucket{le=0.005}": true, "holdfast_ack_seconds_bucket{le=0.01}": true, "holdfast_ack_seconds_bucket{le=0.025}": true, "holdfast_ack_seconds_bucket{le=0.05}": true, "holdfast_ack_seconds_bucket{le=0.1}": true, "holdfast_ack_seconds_bucket{le=0.25}": true, "holdfast_ack_seconds_bucket{le=0.5}": true, "holdfast_ack_seconds_bucket{le=1}": true, "holdfast_ack_seconds_bucket{le=2.5}": true, "holdfast_ack_seconds_bucket{le=5}": true, "holdfast_ack_seconds_bucket{le=10}": true, "holdfast_ack_seconds_bucket{le=+Inf}": true, holdfast_ack_seconds_sum: true, holdfast_ack_seconds_count: true, "holdfast_stage_seconds_bucket{stage=wait,le=0.001}": true, "holdfast_stage_seconds_bucket{stage=wait,le=0.0025}": true, "holdfast_stage_seconds_bucket{stage=wait,le=0.005}": true, "holdfast_stage_seconds_bucket{stage=wait,le=0.01}": true, "holdfast_stage_seconds_bucket{stage=wait,le=0.025}": true, "holdfast_stage_seconds_bucket{stage=wait,le=0.05}": true, "holdfast_stage_seconds_bucket{stage=wait,le=0.1}": true, "holdfast_stage_seconds_bucket{stage=wait,le=0.25}": true, "holdfast_stage_seconds_bucket{stage=wait,le=0.5}": true, "holdfast_stage_seconds_bucket{stage=wait,le=1}": true, "holdfast_stage_seconds_bucket{stage=wait,le=2.5}": true, "holdfast_stage_seconds_bucket{stage=wait,le=5}": true, "holdfast_stage_seconds_bucket{stage=wait,le=10}": true, "holdfast_stage_seconds_bucket{stage=wait,le=+Inf}": true, "holdfast_stage_seconds_sum{stage=wait}": true, "holdfast_stage_seconds_count{stage=wait}": true, "holdfast_stage_seconds_bucket{stage=log,le=0.001}": true, "holdfast_stage_seconds_bucket{stage=log,le=0.0025}": true, "holdfast_stage_seconds_bucket{stage=log,le=0.005}": true, "holdfast_stage_seconds_bucket{stage=log,le=0.01}": true, "holdfast_stage_seconds_bucket{stage=log,le=0.025}": true, "holdfast_stage_seconds_bucket{stage=log,le=0.05}": true, "holdfast_stage_seconds_bucket{stage=log,le=0.1}": true, "holdfast_stage_seconds_bucket{stage=log,le=0.25}": true, "holdfast_stage_seconds_bucket{stage=log,le=0.5}": true, "holdfast_stage_seconds_bucket{stage=log,le=1}": true, "holdfast_stage_seconds_bucket{stage=log,le=2.5}": true, "holdfast_stage_seconds_bucket{stage=log,le=5}": true, "holdfast_stage_seconds_bucket{stage=log,le=10}": true, "holdfast_stage_seconds_bucket{stage=log,le=+Inf}": true, "holdfast_stage_seconds_sum{stage=log}": true, "holdfast_stage_seconds_count{stage=log}": true, "holdfast_stage_seconds_bucket{stage=apply,le=0.001}": true, "holdfast_stage_seconds_bucket{stage=apply,le=0.0025}": true, "holdfast_stage_seconds_bucket{stage=apply,le=0.005}": true, "holdfast_stage_seconds_bucket{stage=apply,le=0.01}": true, "holdfast_stage_seconds_bucket{stage=apply,le=0.025}": true, "holdfast_stage_seconds_bucket{stage=apply,le=0.05}": true, "holdfast_stage_seconds_bucket{stage=apply,le=0.1}": true, "holdfast_stage_seconds_bucket{stage=apply,le=0.25}": true, "holdfast_stage_seconds_bucket{stage=apply,le=0.5}": true, "holdfast_stage_seconds_bucket{stage=apply,le=1}": true, "holdfast_stage_seconds_bucket{stage=apply,le=2.5}": true, "holdfast_stage_seconds_bucket{stage=apply,le=5}": true, "holdfast_stage_seconds_bucket{stage=apply,le=10}": true, "holdfast_stage_seconds_bucket{stage=apply,le=+Inf}": true, "holdfast_stage_seconds_sum{stage=apply}": true, "holdfast_stage_seconds_count{stage=apply}": true, "holdfast_stage_seconds_bucket{stage=flush,le=0.001}": true, "holdfast_stage_seconds_bucket{stage=flush,le=0.0025}": true, "holdfast_stage_seconds_bucket{stage=flush,le=0.005}": true, "holdfast_stage_seconds_bucket{stage=flush,le=0.01}": true, "holdfast_stage_seconds_bucket{stage=flush,le=0.025}": true, "holdfast_stage_seconds_bucket{stage=flush,le=0.05}": true, "holdfast_stage_seconds_bucket{stage=flush,le=0.1}": true, "holdfast_stage_seconds_bucket{stage=flush,le=0.25}": true, "holdfast_stage_seconds_bucket{stage=flush,le=0.5}": true, "holdfast_stage_seconds_bucket{stage=flush,le=1}": true, "holdfast_stage_seconds_bucket{stage=flush,le=2.5}": true, "holdfast_stage_seconds_bucket{stage=flush,le=5}": true, "holdfast_stage_seconds_bucket{stage=flush,le=10}": true, "holdfast_stage_seconds_bucket{stage=flush,le=+Inf}": true, "holdfast_stage_seconds_sum{stage=flush}": true, "holdfast_stage_seconds_count{stage=flush}": true, "holdfast_budget_exceeded_total{budget=frames}": true, "holdfast_budget_exceeded_total{budget=steps}": true, "holdfast_budget_exceeded_total{budget=readBytes}": true, "holdfast_budget_exceeded_total{budget=searching}": true, "holdfast_budget_exceeded_total{budget=storedBytes}": true, "holdfast_budget_exceeded_total{budget=calls}": true, "holdfast_budget_exceeded_total{budget=alarms}": true, "holdfast_budget_exceeded_total{budget=requests}": true, "holdfast_budget_exceeded_total{budget=handshakes}": true, "holdfast_budget_exceeded_total{budget=allLineHour}": true, "holdfast_budget_exceeded_total{budget=lineCalls}": true, "holdfast_budget_exceeded_total{budget=openCalls}": true, "holdfast_budget_exceeded_total{budget=transfers}": true, "holdfast_budget_exceeded_total{budget=searches}": true, "holdfast_budget_exceeded_total{budget=heldBack}": true, "holdfast_budget_exceeded_total{budget=unreadBytes}": true, "holdfast_budget_exceeded_total{budget=receivedBytes}": true, "holdfast_budget_exceeded_total{budget=openBodyBytes}": true, "holdfast_budget_exceeded_total{budget=openFrames}": true, "holdfast_budget_exceeded_total{budget=allReceivedBytes}": true, "holdfast_budget_exceeded_total{budget=liveSockets}": true, "holdfast_budget_exceeded_total{budget=openConnections}": true, "holdfast_budget_exceeded_total{budget=signedInConnections}": true, "holdfast_budget_exceeded_total{budget=silentConnections}": true, "holdfast_budget_exceeded_total{budget=edgeLines}": true, "holdfast_budget_exceeded_total{budget=lineQuestions}": true, "holdfast_budget_exceeded_total{budget=allLineQuestions}": true, "holdfast_budget_exceeded_total{budget=setAside}": true, "holdfast_budget_exceeded_total{budget=proofs}": true, "holdfast_budget_exceeded_total{budget=lineHour}": true, "holdfast_budget_exceeded_total{budget=lineMessages}": true, "holdfast_budget_exceeded_total{budget=lineUrgent}": true, "holdfast_budget_exceeded_total{budget=linePast}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=unknown-sender}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=unauthenticated}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=too-many-connections}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=refused-envelope}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=malformed}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=too-large}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=empty}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=severity}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=repeat}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=rate-limit}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=not-stored}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=truncated}": true, "holdfast_alarms_dropped_total{protocol=syslog,reason=attachment}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=unknown-sender}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=unauthenticated}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=too-many-connections}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=refused-envelope}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=malformed}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=too-large}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=empty}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=severity}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=repeat}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=rate-limit}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=not-stored}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=truncated}": true, "holdfast_alarms_dropped_total{protocol=snmp,reason=attachment}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=unknown-sender}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=unauthenticated}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=too-many-connections}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=refused-envelope}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=malformed}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=too-large}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=empty}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=severity}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=repeat}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=rate-limit}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=not-stored}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=truncated}": true, "holdfast_alarms_dropped_total{protocol=smtp,reason=attachment}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=unknown-sender}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=unauthenticated}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=too-many-connections}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=refused-envelope}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=malformed}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=too-large}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=empty}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=severity}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=repeat}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=rate-limit}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=not-stored}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=truncated}": true, "holdfast_alarms_dropped_total{protocol=mqtt,reason=attachment}": true, "holdfast_job_failing{name=<job>}": true, "holdfast_job_last_success_timestamp_seconds{name=<job>}": true, holdfast_http_connections: true, holdfast_http_connections_refused_total: true, "holdfast_websockets{kind=client}": true, "holdfast_websockets{kind=trpc}": true, "holdfast_http_answers_total{status=1xx}": true, "holdfast_http_answers_total{status=2xx}": true, "holdfast_http_answers_total{status=3xx}": true, "holdfast_http_answers_total{status=4xx}": true, "holdfast_http_answers_total{status=5xx}": true }
