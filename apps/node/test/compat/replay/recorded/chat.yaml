# Recorded from release 0.5.0 by `npm run release:replay`. Do not edit.

first start:
  - run: facility --syslog-port 5514 && people anna ann bo haakon && servers
    exit: 0
    output:
      - { id: <p_id>, name: anna }
      - { id: <p_id>, name: ann }
      - { id: <p_id>, name: bo }
      - { id: <p_id>, name: haakon }
  - run: holdfast login --url https://localhost:7443 --user anna --password-file pw --ca ca.pem --no-device --profile anna --json
    exit: 0
    output:
      - { url: https://localhost:7443, profile: anna, person: { id: <p_id>, name: anna, displayName: Anna, role: member }, sessionId: <s_id>, expiresAt: <now+30d>, binding: none, deviceId: null }
people file:
  - run: cp manual/import-people-2.csv people.csv
    exit: 0
  - run: holdfast person import people.csv --dry-run --json && accounts sigrid
    exit: 0
    output:
      - { added: [ { line: 2, name: sigrid, displayName: Sigrid Nygård, role: member, password: null } ], refused: [], skipped: [], passwords: null, dryRun: true }
  - run: holdfast person import people.csv --json && accounts sigrid
    exit: 0
    output:
      - { added: [ { name: sigrid, password: <string> } ], refused: [], skipped: [], passwords: people-passwords.csv }
      - { name: sigrid, displayName: Sigrid Nygård, role: member, kind: person, status: active }
channels:
  - run: holdfast channel create traffic --kind group --members sigrid --json
    exit: 0
    output:
      - { id: <c_id>, name: traffic, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: traffic, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 2, joined: true, createdAt: <now> }
  - run: holdfast channel create alarms --kind group --members sigrid,haakon --json
    exit: 0
    output:
      - { id: <c_id>, name: alarms, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: alarms, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 3, joined: true, createdAt: <now> }
  - run: holdfast channel create ops --members anna,bo --json
    exit: 0
    output:
      - { id: <c_id>, name: ops, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: ops, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 3, joined: true, createdAt: <now> }
  - run: for name in supervisors all-staff; do mutate channels.create "{\"name\":\"$name\",\"kind\":\"group\"}"; done
    exit: 0
    output:
      - { id: <c_id>, name: supervisors, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: supervisors, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 1, joined: true, createdAt: <now> }
      - { id: <c_id>, name: all-staff, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: all-staff, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 1, joined: true, createdAt: <now> }
  - run: fill traffic 1 && follow 1 holdfast tail traffic --json
    exit: 0
    output:
      - { channel: <c_id>, seq: 1, id: traffic-1, from: <p_id>, at: <now>, kind: text, body: Message 1, fromName: ingrid }
  - run: holdfast channel notify ops mentions --json
    exit: 0
    output:
      - { channel: <c_id>, level: mentions }
  - run: holdfast channel notify ops --json
    exit: 0
    output:
      - { channel: <c_id>, level: mentions }
  - run: holdfast channel escalation ops --step @anna,@bo --step 10m:supervisors --json
    exit: 0
    output:
      - { step: 1, afterMs: 0, targets: [ { kind: person, id: <p_id>, name: anna, displayName: Anna, problem: null }, { kind: person, id: <p_id>, name: bo, displayName: Bo, problem: null } ] }
      - { step: 2, afterMs: 600000, targets: [ { kind: channel, id: <c_id>, name: supervisors, displayName: supervisors, problem: null } ] }
  - run: holdfast channel template add all-staff "Evacuation" "Go to your assembly point." --require-ack 10m --json
    exit: 0
    output:
      - { name: Evacuation, text: Go to your assembly point., ack: { withinMs: 600000, from: all }, priority: urgent }
messages:
  - run: fill ops 17 && printf 'an image' > gate.jpg
    exit: 0
  - run: holdfast send ops '@ingrid the pump leaks' --file gate.jpg --require-ack 10m --profile anna --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 18, at: <now>, duplicate: false }
  - run: holdfast mentions --unread --json
    exit: 0
    output:
      - { channel: <c_id>, seq: 18, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: "@ingrid the pump leaks", priority: urgent, files: [ { id: <f_id>, name: gate.jpg, size: 8, type: image/jpeg } ], data: { ack: { withinMs: 600000, from: all }, mentions: { people: [ <p_id> ], names: { ingrid: <p_id> } } }, channelTitle: ops, fromName: Anna, unread: true, text: "@ingrid the pump leaks" }
  - run: holdfast mentions --json
    exit: 0
    output:
      - { channel: <c_id>, seq: 18, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: "@ingrid the pump leaks", priority: urgent, files: [ { id: <f_id>, name: gate.jpg, size: 8, type: image/jpeg } ], data: { ack: { withinMs: 600000, from: all }, mentions: { people: [ <p_id> ], names: { ingrid: <p_id> } } }, channelTitle: ops, fromName: Anna, unread: true, text: "@ingrid the pump leaks" }
  - run: holdfast react ops 18 thumbsup --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 19, at: <now>, duplicate: false }
  - run: holdfast reactions ops 18 --json
    exit: 0
    output:
      - { emoji: 👍, count: 1, people: [ ingrid ] }
  - run: holdfast send ops "On my way" --reply 18 --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 20, at: <now>, duplicate: false }
  - run: holdfast thread ops 18 --json
    exit: 0
    output:
      - { channel: <c_id>, seq: 18, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: "@ingrid the pump leaks", priority: urgent, files: [ { id: <f_id>, name: gate.jpg, size: 8, type: image/jpeg } ], data: { ack: { withinMs: 600000, from: all }, mentions: { people: [ <p_id> ], names: { ingrid: <p_id> } } }, reactions: [ { emoji: 👍, people: [ <p_id> ] } ], fromName: anna }
      - { channel: <c_id>, seq: 20, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: On my way, target: 18, data: { mentions: { repliedTo: <p_id> } }, fromName: ingrid }
  - run: holdfast send ops --markdown '**Pump 3** is hot' --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 21, at: <now>, duplicate: false }
  - run: holdfast send ops "Gas leak at berth 4" --require-ack 10m --ack-from any --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 22, at: <now>, duplicate: false }
  - run: eventually 'length > 0' holdfast search 'pump from:@anna has:file after:2026-03-01' --json
    exit: 0
    output:
      - { channel: <c_id>, seq: 18, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: "@ingrid the pump leaks", priority: urgent, files: [ { id: <f_id>, name: gate.jpg, size: 8, type: image/jpeg } ], data: { ack: { withinMs: 600000, from: all }, mentions: { people: [ <p_id> ], names: { ingrid: <p_id> } } }, snippet: "@ingrid the ⁨pump⁩ leaks\ngate.jpg", channelTitle: ops, fromName: Anna }
  - run: holdfast send @ann,@bo "Gate 3 at 14:00?" --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 1, at: <now>, duplicate: false }
  - run: follow 1 holdfast tail @ann,@bo --json
    exit: 0
    output:
      - { channel: <c_id>, seq: 1, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: Gate 3 at 14:00?, fromName: ingrid }
client protocol:
  - run: frames ops manual/client-protocol-21.json manual/client-protocol-22.json manual/client-protocol-23.json manual/client-protocol-24.json manual/client-protocol-25.json manual/client-protocol-35.json | jq -c 'select(.t != "ready")'
    exit: 0
    output:
      - { t: hello, protocol: 1, node: <n_id>, nodeName: kaldvik-1, facility: Kaldvik, nonce: <string>, version: <version>, queries: true, at: <now> }
      - { t: ack, id: p-1, channel: <c_id>, seq: 18, at: <now> }
      - { t: ack, id: r-1, channel: <c_id>, seq: 23, at: <now> }
      - { t: ack, id: a-1, channel: <c_id>, seq: 18, at: <now> }
      - { t: ack, id: a-2, channel: <c_id>, seq: 18, at: <now> }
      - { t: ack, id: a-3, channel: <c_id>, seq: 18, at: <now> }
      - { t: ack, id: n-1, channel: <c_id>, seq: 18, at: <now> }
  - run: messages ops 17
    exit: 0
    output:
      - { channel: <c_id>, seq: 18, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: "@ingrid the pump leaks", priority: urgent, files: [ { id: <f_id>, name: gate.jpg, size: 8, type: image/jpeg } ], data: { ack: { withinMs: 600000, from: all }, mentions: { people: [ <p_id> ], names: { ingrid: <p_id> } } }, reactions: [ { emoji: 👍, people: [ <p_id> ] } ], thread: { replies: 1, lastSeq: 20, lastAt: <now>, threadOnly: null }, fromName: anna }
      - { channel: <c_id>, seq: 19, id: <ulid>, from: <p_id>, at: <now>, kind: reaction, body: reacted with 👍 to message 18, target: 18, data: { emoji: 👍 }, fromName: ingrid, priority: normal }
      - { channel: <c_id>, seq: 20, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: On my way, target: 18, data: { mentions: { repliedTo: <p_id> } }, fromName: ingrid, priority: normal }
      - { channel: <c_id>, seq: 21, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: "**Pump 3** is hot", data: { format: markdown }, fromName: ingrid, priority: normal }
      - { channel: <c_id>, seq: 22, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: Gas leak at berth 4, priority: urgent, data: { ack: { withinMs: 600000, from: any } }, fromName: ingrid }
      - { channel: <c_id>, seq: 23, id: r-1, from: <p_id>, at: <now>, kind: reaction, body: reacted with 👍 to message 18, target: 18, data: { emoji: 👍 }, fromName: ingrid, priority: normal }
  - run: holdfast alarms ops --all --json
    exit: 0
    output:
      - { channel: <c_id>, from: <p_id>, id: <ulid>, seq: 22, at: <now>, ack: { withinMs: 600000, from: any }, step: 0, grouped: 0, text: Gas leak at berth 4, remainingMs: <number>, recipients: 2, acknowledged: 0, state: ringing, revision: <ulid>, channelName: ops, senderName: ingrid, priority: urgent, takenBy: null, closed: null, mine: null, canManage: true, actions: [ escalate, remind, cancel ] }
      - { channel: <c_id>, from: <p_id>, id: <ulid>, seq: 18, at: <now>, ack: { withinMs: 600000, from: all }, step: 0, grouped: 0, text: "@ingrid the pump leaks", remainingMs: <number>, recipients: 2, acknowledged: 1, state: ended, revision: <ulid>, channelName: ops, senderName: Anna, priority: urgent, takenBy: { person: <p_id>, displayName: ingrid, at: <now> }, closed: { reason: cancelled, at: <now>, by: { person: <p_id>, displayName: ingrid, at: <now> } }, mine: acknowledged, canManage: true, actions: [] }
device input:
  - run: holdfast token create ups-2 --channels alarms --can post,device --from 10.0.1.7 --json
    exit: 0
    output:
      - { token: <string>, program: { id: <p_id>, name: ups-2, displayName: ups-2, status: active, can: [ post, device ], networks: [ 10.0.1.7 ], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] } }
  - run: holdfast token alarm-rule ups-2 --require-ack 10m --min-priority high --json
    exit: 0
    output:
      - { id: <p_id>, name: ups-2, displayName: ups-2, status: active, can: [ post, device ], networks: [ 10.0.1.7 ], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: { ack: { withinMs: 600000, from: any }, minPriority: high }, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] }
  - run: (NODE=10.0.1.7; logger --server $NODE --port 5514 --rfc5424 -p user.err 'On battery';)
    exit: 0
  - run: follow 1 holdfast tail alarms --since 0 --json
    exit: 0
    output:
      - {
          channel: <c_id>,
          seq: 1,
          id: <generated>,
          from: <p_id>,
          at: <now>,
          kind: text,
          body: "kaldvik-1 root: On battery",
          priority: urgent,
          data:
            {
              ack: { withinMs: 600000, from: any },
              alarmKey: "10.0.1.7 kaldvik-1

                kaldvik-1 root: On battery",
              occurrence: <string>,
              fault: { event: true, content: nbcGZBOyFneNm1n-2ZQmEX, members: [] }
            },
          fromName: ups-2
        }
  - run: holdfast token alarm-rule ups-2 --remove --json
    exit: 0
    output:
      - { id: <p_id>, name: ups-2, displayName: ups-2, status: active, can: [ post, device ], networks: [ 10.0.1.7 ], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] }
  - run: holdfast token snmp-user ups-2 monitor --auth sha-256 --priv aes --auth-password-file pw --priv-password-file pw --json
    exit: 0
    output:
      - { id: <p_id>, name: ups-2, displayName: ups-2, status: active, can: [ post, device ], networks: [ 10.0.1.7 ], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: { name: monitor, auth: sha-256, priv: aes }, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] }
alarms by webhook:
  - run: URL=$(holdfast webhook create alarms --json | jq -er .url)
    exit: 0
    output:
      []
  - run: curl --cacert ca.pem -d 'Pump 3 is hot' "$URL?ack=10m&key=pump-3"
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 2, id: <m_id>, at: <now>, ok: true } }
  - run: curl --cacert ca.pem -d 'Pump 3 has cooled down' "$URL?clear=true&key=pump-3"
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 3, id: <m_id>, at: <now>, ok: true } }
  - run: messages alarms 1
    exit: 0
    output:
      - { channel: <c_id>, seq: 2, id: <m_id>, from: <p_id>, at: <now>, kind: text, body: Pump 3 is hot, priority: urgent, data: { ack: { withinMs: 600000, from: any }, alarmKey: pump-3 }, fromName: alarms-webhook }
      - { channel: <c_id>, seq: 3, id: <m_id>, from: <p_id>, at: <now>, kind: text, body: Pump 3 has cooled down, data: { alarmKey: pump-3, allClear: true }, fromName: alarms-webhook, priority: normal }
  - run: holdfast export --channel alarms --from 2026-03-01 --format csv | csv_rows
    exit: 0
    output:
      - { seq: "1", at: ISO <now>, from: ups-2, text: "kaldvik-1 root: On battery", priority: urgent, answers: "", files: "", lostNode: "" }
      - { seq: "2", at: ISO <now>, from: alarms-webhook, text: Pump 3 is hot, priority: urgent, answers: "", files: "", lostNode: "" }
      - { seq: "3", at: ISO <now>, from: alarms-webhook, text: Pump 3 has cooled down, priority: normal, answers: "", files: "", lostNode: "" }
ntfy and outgoing webhooks:
  - run: holdfast webhook push alarms https://pager.internal/alarms --ca-file site-ca.pem --json
    exit: 0
    output:
      - { token: <string>, program: { id: <p_id>, name: alarms-push, displayName: alarms-push, status: active, can: [ read ], networks: [], channels: [ { id: <c_id>, name: alarms } ], pushTo: https://pager.internal, pushCa: <certificates>, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] } }
  - run: TOKEN=$(holdfast token create backup-job --channels alarms --can post --json | jq -er .token)
    exit: 0
    output:
      []
  - run: "curl --cacert ca.pem -H \"Authorization: Bearer $TOKEN\" -H 'Title: Backup failed' -H 'Priority: high' -d 'Disk 2 is full' https://$NODE:7443/alarms"
    exit: 0
    output:
      - { status: 200, body: { id: <hex>, time: <number>, event: message, topic: alarms, title: Backup failed, message: <string>, priority: 4 } }
  - run: eventually 'length == 1' cat pushed.jsonl | jq -c 'del(.headers["content-length"])'
    exit: 0
    output:
      - {
          method: POST,
          url: /alarms,
          headers: { content-type: application/json, idempotency-key: <c_id>-4-<hex>, holdfast-signature: "t=<time>,v1=<hex>", host: pager.internal, connection: keep-alive },
          body:
            {
              channel: { id: <c_id>, name: alarms },
              seq: 4,
              from: { id: <p_id>, name: backup-job },
              at: <now>,
              text: Backup failed

                Disk 2 is full,
              priority: high,
              entry:
                {
                  channel: <c_id>,
                  seq: 4,
                  id: <hex>,
                  from: <p_id>,
                  at: <now>,
                  kind: text,
                  body: Backup failed

                    Disk 2 is full,
                  priority: high
                }
            }
        }
  - run: cp site-ca.pem new-ca.pem && holdfast webhook trust alarms-push --ca-file new-ca.pem --json
    exit: 0
    output:
      - { id: <p_id>, name: alarms-push, displayName: alarms-push, status: active, can: [ read ], networks: [], channels: [ { id: <c_id>, name: alarms } ], pushTo: https://pager.internal, pushCa: <certificates>, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] }
tokens:
  - run: holdfast token create wall-2 --channels alarms --can read > /dev/null
    exit: 0
  - run: holdfast token rotate wall-2 --overlap 7d --json
    exit: 0
    output:
      - { token: <string>, program: { id: <p_id>, name: wall-2, displayName: wall-2, status: active, can: [ read ], networks: [], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> }, { id: <t_id>, createdAt: <now>, expiresAt: <now+7d>, usedAt: <any> } ] } }
  - run: holdfast token revoke wall-2 --json
    exit: 0
    output:
      - { id: <p_id>, name: wall-2, displayName: wall-2, status: active, can: [ read ], networks: [], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, tokens: [] }
SDK examples:
  - run: command curl --cacert ca.pem -O https://$NODE:7443/sdk/holdfast-client.tgz
    exit: 0
  - run: npm install ./holdfast-client.tgz > /dev/null
    exit: 0
  - run: holdfast token create bot --channels alarms --can read,post --json | jq -er .token > token
    exit: 0
    output:
      []
  - run: "{ cat manual/sdk-2.ts manual/sdk-3.ts <(echo {) manual/sdk-4.ts; echo 'console.log(JSON.stringify(waiting)); process.exit() }'; } > sdk.mts && node sdk.mts | jq -c 'map(del(.site))'"
    exit: 0
    output:
      - [ { person: haakon, personId: <p_id>, displayName: Haakon, received: false, read: false, acknowledged: false, reachable: null, unreachableReason: not-connected, acknowledgedAt: null }, { person: ingrid, personId: <p_id>, displayName: ingrid, received: false, read: false, acknowledged: false, reachable: null, unreachableReason: not-connected, acknowledgedAt: null }, { person: sigrid, personId: <p_id>, displayName: Sigrid Nygård, received: false, read: false, acknowledged: false, reachable: null, unreachableReason: not-connected, acknowledgedAt: null } ]
  - run: curl https://node1:7443/sdk/holdfast.py && cp body manual/holdfast.py && background python3 manual/sdk-7.python
    exit: 0
    output:
      - { status: 200 }
  - run: follow 7 holdfast tail alarms --since 4 --json && stop
    exit: 0
    output:
      - { channel: <c_id>, seq: 5, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: The bot is online., priority: high, fromName: bot }
      - { channel: <c_id>, seq: 6, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: Somebody is at gate 4, priority: urgent, thread: { replies: 1, lastSeq: 7, lastAt: <now>, threadOnly: null }, fromName: bot }
      - { channel: <c_id>, seq: 7, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: gate.jpg, target: 6, files: [ { id: <f_id>, name: gate.jpg, size: 8, type: image/jpeg } ], fromName: bot }
      - { channel: <c_id>, seq: 8, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: Pump 3 is hot, priority: urgent, data: { ack: { withinMs: 600000, from: any }, alarmKey: pump-3 }, fromName: bot }
      - { channel: <c_id>, seq: 9, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: Pump 3 has cooled down, data: { alarmKey: pump-3, allClear: true }, fromName: bot }
      - { channel: <c_id>, seq: 10, id: <hex>, from: <p_id>, at: <now>, kind: text, body: Pump 3 is hot, priority: urgent, fromName: bot }
      - { channel: <c_id>, seq: 11, id: <hex>, from: <p_id>, at: <now>, kind: text, body: Somebody is at gate 4, files: [ { id: <f_id>, name: gate.jpg, size: 8, type: image/jpeg } ], fromName: bot }
audit log:
  - run: holdfast audit checkpoint --new > /dev/null && holdfast audit checkpoint > checkpoint.txt
    exit: 0
  - run: holdfast audit verify --against checkpoint.txt --json
    exit: 0
    output:
      - { ok: true, events: <number>, segments: 1, head: <hex>, checkpoints: <number>, against: { size: <number>, signedBy: [ kaldvik-1 ] }, faults: [], tookMs: <number> }
  - run: holdfast audit verify --against https://$NODE:7443 --json
    exit: 0
    output:
      - { ok: true, events: <number>, segments: 1, head: <hex>, checkpoints: <number>, against: { size: <number>, signedBy: [ kaldvik-1 ] }, faults: [], tookMs: <number> }
  - run: holdfast audit export --format csv --action person. --from 2026-03-01 --out audit.csv > /dev/null && first_bytes audit.csv
    exit: 0
    output:
      - " ef bb bf"
  - run: sed '1s/^\xef\xbb\xbf//' audit.csv | csv_rows | jq -sc '.[0] | .seq |= type | .detail |= fromjson'
    exit: 0
    output:
      - { seq: string, time: ISO <now>, actor: <p_id>, actorName: ingrid, action: person.added, target: <p_id>, outcome: done, remote: 127.0.0.1, detail: { name: anna, displayName: Anna, role: member, kind: person }, hash: <hex> }
audit forwarding:
  - run: holdfast audit forward set logs.example.internal:6514 --ca site-ca.pem --start beginning --json
    exit: 0
    output:
      - { version: 1, server: { host: logs.example.internal, port: 6514, ca: <certificates> }, position: <number>, deliveredAt: <any>, failure: null, backlog: <number> }
  - run: eventually '.[0].backlog == 0' holdfast audit forward show --json
    exit: 0
    output:
      - { version: 1, server: { host: logs.example.internal, port: 6514, ca: <certificates> }, position: <number>, deliveredAt: <any>, failure: null, backlog: <number> }
  - run: grep -aoP '<\d+>1 \S+ \K\S+ holdfast - audit \[\S+ seq="1" action="\S+"' forwarded.log | text
    exit: 0
    output:
      - kaldvik-1 holdfast - audit [holdfast@32473 seq="1" action="facility.created"
  - run: holdfast audit forward test --json
    exit: 0
    output:
      - { node: kaldvik-1, problem: null }
  - run: holdfast audit forward remove --json
    exit: 0
    output:
      - { version: 2, server: null, position: <number>, backlog: <number>, deliveredAt: <any>, failure: null }
