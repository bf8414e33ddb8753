# Recorded from release 0.5.0 by `npm run release:replay`. Do not edit.

tutorial:
  - run: holdfast init --data ./var/lib/holdfast --facility Kaldvik --node kaldvik-1 --admin ingrid --admin-password-file pw > /dev/null
    exit: 0
  - run: ln -s "$CHECKOUT/bin" bin && start holdfast serve --data ./var/lib/holdfast --port 7443
    exit: 0
  - run: command curl --silent --show-error --insecure --output ca.pem https://localhost:7443/ca.pem
    exit: 0
  - run: bin/holdfast login --url https://localhost:7443 --user ingrid --ca ca.pem --password-file pw --json && session
    exit: 0
    output:
      - { url: https://localhost:7443, profile: default, person: { id: <p_id>, name: ingrid, displayName: ingrid, role: owner }, sessionId: <s_id>, expiresAt: <now+30d>, binding: pending, deviceId: <d_id> }
  - run: bin/holdfast login --password-file pw --json
    exit: 0
    output:
      - { url: https://localhost:7443, profile: default, person: { id: <p_id>, name: ingrid, displayName: ingrid, role: owner }, sessionId: <s_id>, expiresAt: <now+30d>, binding: pending, deviceId: <d_id> }
  - run: bin/holdfast channel create pumps --json
    exit: 0
    output:
      - { id: <c_id>, name: pumps, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: pumps, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 1, joined: true, createdAt: <now> }
  - run: bin/holdfast channel create supervisors --json
    exit: 0
    output:
      - { id: <c_id>, name: supervisors, topic: "", head: 0, floor: 1, kind: group, archived: false, myRole: manager, title: supervisors, lastAt: null, retentionDays: null, fileRetentionDays: null, memberCount: 1, joined: true, createdAt: <now> }
  - run: bin/holdfast channel escalation pumps --step supervisors --json
    exit: 0
    output:
      - { step: 1, afterMs: 0, targets: [ { kind: channel, id: <c_id>, name: supervisors, displayName: supervisors, problem: null } ] }
  - run: webhook=$(bin/holdfast webhook create pumps)
    exit: 0
  - run: curl --cacert ca.pem --data 'Pump 3 is hot' "$webhook?ack=15s&key=pump-3"
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 2, id: <m_id>, at: <now>, ok: true } }
people and channels:
  - run: people anna bo cem dora
    exit: 0
    output:
      - { id: <p_id>, name: anna }
      - { id: <p_id>, name: bo }
      - { id: <p_id>, name: cem }
      - { id: <p_id>, name: dora }
  - run: for name in ops electrical alarms all-staff operations; do mutate channels.create "{\"name\":\"$name\",\"kind\":\"group\",\"members\":[\"anna\",\"bo\",\"cem\",\"dora\"]}" > /dev/null; done
    exit: 0
  - run: holdfast settings set pagerAckWithoutText false --json
    exit: 0
    output:
      - { deviceApproval: manual, deviceRequired: false, sessionDays: 30, sessionIdleDays: 7, offlineSignInHours: 72, lockoutAttempts: 5, passwordMinLength: 10, defaultRetentionDays: null, directRetention: false, memberChannels: false, factorRules: {}, factorGraceDays: 14, browserStorage: true, pagerText: true, pagerAckWithoutText: false, serviceBudget: 20, allowedOrigins: "", largestFileMb: 16384, personFilesGb: 50, channelFilesGb: 0, facilityFilesGb: 0, refusedFileTypes: "", uncheckedFiles: send, fileRetentionDays: null, facility: Kaldvik, version: 2 }
threads and roll calls:
  - run: fill ops 17 && mutate messages.post '{"channel":"ops","text":"The pump leaks","ack":{"withinMs":3600000,"from":"any"}}'
    exit: 0
    output:
      - { channel: <c_id>, seq: 18, id: <m_id>, at: <now> }
  - run: holdfast send ops "On my way" --reply 18 --thread-only --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 19, at: <now>, duplicate: false }
  - run: holdfast send ops "Fire in hall 2. Go to the north gate." --require-ack 5m --roll-call --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, seq: 20, at: <now>, duplicate: false }
  - run: entries ops 17
    exit: 0
    output:
      - { channel: <c_id>, seq: 18, id: <m_id>, from: <p_id>, at: <now>, kind: text, body: The pump leaks, priority: urgent, data: { ack: { withinMs: 3600000, from: any } }, thread: { replies: 1, lastSeq: 19, lastAt: <now>, threadOnly: { replies: 1, lastSeq: 19, lastAt: <now> } } }
      - { channel: <c_id>, seq: 19, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: On my way, target: 18, data: { threadOnly: true, thread: { root: <number>, participants: [] } }, priority: normal }
      - { channel: <c_id>, seq: 20, id: <ulid>, from: <p_id>, at: <now>, kind: text, body: Fire in hall 2. Go to the north gate., priority: urgent, data: { ack: { withinMs: 300000, from: all, rollCall: true } } }
  - run: holdfast channel template add all-staff "Evacuation" "Go to your assembly point." --require-ack 10m --roll-call --json
    exit: 0
    output:
      - { name: Evacuation, text: Go to your assembly point., ack: { withinMs: 600000, from: all, rollCall: true }, priority: urgent }
  - run: holdfast alarms report --days 7 --channel ops --csv | csv_rows
    exit: 0
    output:
      - { kind: total, from: 2027-01-06, to: 2027-01-12, source: "", displayName: "", alarms: "2", repeats: "0", acknowledged: "0", escalated: "0", escalatedShare: "0", ackMedianMs: "", ackP90Ms: "", timeZone: UTC, partial: "false", urgentShare: "1", highShare: "0", normalShare: "0", floods: "0", floodAlarms: "0", longStanding: "0" }
      - { kind: day, from: 2027-01-06, to: 2027-01-06, source: "", displayName: "", alarms: "0", repeats: "0", acknowledged: "0", escalated: "0", escalatedShare: "", ackMedianMs: "", ackP90Ms: "", timeZone: UTC, partial: "false", urgentShare: "", highShare: "", normalShare: "", floods: "", floodAlarms: "", longStanding: "" }
      - { kind: day, from: 2027-01-07, to: 2027-01-07, source: "", displayName: "", alarms: "0", repeats: "0", acknowledged: "0", escalated: "0", escalatedShare: "", ackMedianMs: "", ackP90Ms: "", timeZone: UTC, partial: "false", urgentShare: "", highShare: "", normalShare: "", floods: "", floodAlarms: "", longStanding: "" }
      - { kind: day, from: 2027-01-08, to: 2027-01-08, source: "", displayName: "", alarms: "0", repeats: "0", acknowledged: "0", escalated: "0", escalatedShare: "", ackMedianMs: "", ackP90Ms: "", timeZone: UTC, partial: "false", urgentShare: "", highShare: "", normalShare: "", floods: "", floodAlarms: "", longStanding: "" }
      - { kind: day, from: 2027-01-09, to: 2027-01-09, source: "", displayName: "", alarms: "0", repeats: "0", acknowledged: "0", escalated: "0", escalatedShare: "", ackMedianMs: "", ackP90Ms: "", timeZone: UTC, partial: "false", urgentShare: "", highShare: "", normalShare: "", floods: "", floodAlarms: "", longStanding: "" }
      - { kind: day, from: 2027-01-10, to: 2027-01-10, source: "", displayName: "", alarms: "0", repeats: "0", acknowledged: "0", escalated: "0", escalatedShare: "", ackMedianMs: "", ackP90Ms: "", timeZone: UTC, partial: "false", urgentShare: "", highShare: "", normalShare: "", floods: "", floodAlarms: "", longStanding: "" }
      - { kind: day, from: 2027-01-11, to: 2027-01-11, source: "", displayName: "", alarms: "0", repeats: "0", acknowledged: "0", escalated: "0", escalatedShare: "", ackMedianMs: "", ackP90Ms: "", timeZone: UTC, partial: "false", urgentShare: "", highShare: "", normalShare: "", floods: "", floodAlarms: "", longStanding: "" }
      - { kind: day, from: 2027-01-12, to: 2027-01-12, source: "", displayName: "", alarms: "2", repeats: "0", acknowledged: "0", escalated: "0", escalatedShare: "0", ackMedianMs: "", ackP90Ms: "", timeZone: UTC, partial: "false", urgentShare: "1", highShare: "0", normalShare: "0", floods: "", floodAlarms: "", longStanding: "" }
      - { kind: source, from: 2027-01-06, to: 2027-01-12, source: ingrid, displayName: ingrid, alarms: "2", repeats: "0", acknowledged: "0", escalated: "0", escalatedShare: "0", ackMedianMs: "", ackP90Ms: "", timeZone: UTC, partial: "false", urgentShare: "1", highShare: "0", normalShare: "0", floods: "", floodAlarms: "", longStanding: "" }
duty roles:
  - run: holdfast duty create "Duty electrician" --channel electrical --time-zone Europe/Berlin --json
    exit: 0
    output:
      - { name: Duty electrician, people: [], id: <dr_id>, handle: duty-electrician, timeZone: Europe/Berlin, holders: [], canManage: true, channel: { id: <c_id>, name: electrical }, source: plan, until: null, next: null, ringsFirstIn: [ <c_id> ], warnings: [], canTake: true, canRelease: false }
  - run: holdfast duty plan "Duty electrician" --shift "daily 06:00-22:00 anna" --shift "daily 22:00-06:00 bo,cem every 7d from 2027-01-04" --json
    exit: 0
    output:
      - { name: Duty electrician, people: [ anna ], id: <dr_id>, handle: duty-electrician, timeZone: Europe/Berlin, holders: [ { id: <p_id>, name: anna, displayName: Anna } ], canManage: true, channel: { id: <c_id>, name: electrical }, source: plan, until: <now+9h>, next: { from: <now+9h>, until: <now+17h>, people: [ { id: <p_id>, name: cem, displayName: Cem } ] }, ringsFirstIn: [ <c_id> ], warnings: [ { kind: unreachable, person: { id: <p_id>, name: anna, displayName: Anna }, from: null } ], canTake: true, canRelease: false }
  - run: holdfast duty override "Duty electrician" dora --from "2027-03-01 06:00" --until "2027-03-08 06:00" --json
    exit: 0
    output:
      - { id: <do_id>, from: <now+1145h>, until: <now+1313h> }
  - run: holdfast duty take "Duty electrician" --json
    exit: 0
    output:
      - { name: Duty electrician, people: [ ingrid ], id: <dr_id>, handle: duty-electrician, timeZone: Europe/Berlin, holders: [ { id: <p_id>, name: ingrid, displayName: ingrid } ], canManage: true, channel: { id: <c_id>, name: electrical }, source: taken, until: <now+9h>, next: { from: <now+9h>, until: <now+17h>, people: [ { id: <p_id>, name: cem, displayName: Cem } ] }, ringsFirstIn: [ <c_id> ], warnings: [], canTake: true, canRelease: true, openAlarms: [], takenAlarms: [] }
  - run: query duty.calendar '{"role":"Duty electrician","from":"2027-02-28","days":2}' | jq -c '{shifts, overrides, days}'
    exit: 0
    output:
      - { shifts: [ { days: [ mon, tue, wed, thu, fri, sat, sun ], from: 06:00, to: 22:00, people: [ { id: <p_id>, name: anna, displayName: Anna } ] }, { days: [ mon, tue, wed, thu, fri, sat, sun ], from: 22:00, to: 06:00, people: [ { id: <p_id>, name: bo, displayName: Bo }, { id: <p_id>, name: cem, displayName: Cem } ], rotation: { startsOn: 2027-01-04, everyDays: 7 } } ], overrides: [ { id: <do_id>, from: <now+1145h>, until: <now+1313h>, people: [ { id: <p_id>, name: dora, displayName: Dora } ], canRemove: true } ], days: [ { date: 2027-02-28, from: <now+1115h>, until: <now+1139h>, periods: [ { from: <now+1115h>, until: <now+1121h>, people: [ { id: <p_id>, name: cem, displayName: Cem } ], source: plan }, { from: <now+1121h>, until: <now+1137h>, people: [ { id: <p_id>, name: anna, displayName: Anna } ], source: plan }, { from: <now+1137h>, until: <now+1139h>, people: [ { id: <p_id>, name: cem, displayName: Cem } ], source: plan } ] }, { date: 2027-03-01, from: <now+1139h>, until: <now+1163h>, periods: [ { from: <now+1139h>, until: <now+1145h>, people: [ { id: <p_id>, name: cem, displayName: Cem } ], source: plan }, { from: <now+1145h>, until: <now+1163h>, people: [ { id: <p_id>, name: dora, displayName: Dora } ], source: override } ] } ] }
client protocol:
  - run: ROLE=$(mutate duty.create '{"name":"Duty manager","channel":"ops","timeZone":"UTC"}' | jq -er .id)
    exit: 0
  - run: sed -i "s/dr_[0-9a-z]*/$ROLE/" manual/client-protocol-31.json manual/client-protocol-32.json
    exit: 0
  - run: SESSION=$(SESSION='' mutate auth.login "{\"name\":\"anna\",\"password\":\"$(< pw)\"}" | jq -er .token) frames ops <(echo '{"t":"acknowledge","channel":"CHANNEL","id":"a-1","seq":18}') > /dev/null
    exit: 0
  - run: frames ops manual/client-protocol-26.json manual/client-protocol-30.json manual/client-protocol-31.json manual/client-protocol-32.json manual/client-protocol-33.json manual/client-protocol-34.json | jq -c 'select(.t != "ready") | del(.message)'
    exit: 0
    output:
      - { t: hello, protocol: 1, node: <n_id>, nodeName: kaldvik-1, facility: Kaldvik, nonce: <string>, version: <version>, queries: true, at: <now> }
      - { t: ack, id: a-4, channel: <c_id>, seq: 18, at: <now> }
      - { t: error, code: forbidden, text: { id: Only the node itself may reopen an alarm. }, id: a-5 }
      - { t: ack, id: d-1, channel: <c_id>, seq: 21, at: <now> }
      - { t: ack, id: d-2, channel: <c_id>, seq: 22, at: <now> }
      - { t: ack, id: s-1, channel: <c_id>, seq: 23, at: <now> }
      - { t: ack, id: s-2, channel: <c_id>, seq: 24, at: <now> }
  - run: query alarms.list '{"channel":"ops","seqs":[18]}'
    exit: 0
    output:
      - { alarms: [ { channel: <c_id>, from: <p_id>, id: <m_id>, seq: 18, at: <now>, ack: { withinMs: 3600000, from: any }, step: 0, grouped: 0, text: The pump leaks, remainingMs: <number>, recipients: 4, acknowledged: 1, state: ended, revision: <m_id>, clearedAt: <now>, clearedBy: { person: <p_id>, displayName: ingrid, at: <now> }, channelName: ops, senderName: ingrid, priority: urgent, takenBy: { person: <p_id>, displayName: Anna, at: <now> }, closed: { reason: acknowledged, at: <now>, by: { person: <p_id>, displayName: Anna, at: <now> } }, mine: null, canManage: true, actions: [], forSeq: 18 } ] }
escalation:
  - run: holdfast channel escalation ops --step @anna,%duty-manager --step 10m:supervisors --repeat 2 --repeat-after 15m --json
    exit: 0
    output:
      - { step: 1, afterMs: 0, targets: [ { kind: person, id: <p_id>, name: anna, displayName: Anna, problem: null }, { kind: role, id: <dr_id>, name: duty-manager, displayName: Duty manager, problem: null } ] }
      - { step: 2, afterMs: 600000, targets: [ { kind: channel, id: <c_id>, name: supervisors, displayName: supervisors, problem: null } ] }
  - run: holdfast channel escalation ops --clear-within 30m --json
    exit: 0
    output:
      - { step: 1, afterMs: 0, targets: [ { kind: person, id: <p_id>, name: anna, displayName: Anna, problem: null }, { kind: role, id: <dr_id>, name: duty-manager, displayName: Duty manager, problem: null } ] }
      - { step: 2, afterMs: 600000, targets: [ { kind: channel, id: <c_id>, name: supervisors, displayName: supervisors, problem: null } ] }
maintenance:
  - run: TOKEN=$(mutate tokens.create '{"name":"pump-2","channels":["ops"],"can":["post"]}' | jq -er .token)
    exit: 0
  - run: holdfast silence add ops --source pump-2 --for 2h --reason "Seal change" --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, channelName: ops, alarmKey: null, reason: Seal change, at: <now>, until: <now+2h>, canEnd: true, source: { id: <p_id>, name: pump-2, displayName: pump-2 }, by: ingrid, remainingMs: <number>, openAlarms: 0 }
  - run: SESSION=$TOKEN mutate messages.post '{"channel":"ops","text":"No pressure","ack":{"withinMs":600000,"from":"any"}}'
    exit: 0
    output:
      - { channel: <c_id>, seq: 27, id: <m_id>, at: <now> }
  - run: eventually '.[0].silences[0].openAlarms == 1' query silences.list
    exit: 0
    output:
      - { silences: [ { id: <ulid>, channel: <c_id>, channelName: ops, alarmKey: null, reason: Seal change, at: <now>, until: <now+2h>, canEnd: true, source: { id: <p_id>, name: pump-2, displayName: pump-2 }, by: ingrid, remainingMs: <number>, openAlarms: 1 } ] }
heartbeats:
  - run: holdfast token create backup --channels ops --can post --expect-every 25h --json
    exit: 0
    output:
      - { token: <string>, program: { id: <p_id>, name: backup, displayName: backup, status: active, can: [ post ], networks: [], channels: [ { id: <c_id>, name: ops } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, heartbeat: { expectEveryMs: 90000000, state: waiting, lastBeatAt: null, site: null }, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] }, heartbeatUrl: https://localhost:7443/api/v1/heartbeat/<token> }
  - run: TOKEN=$(last .token) && holdfast token heartbeat backup --expect-every 8d --json
    exit: 0
    output:
      - { id: <p_id>, name: backup, displayName: backup, status: active, can: [ post ], networks: [], channels: [ { id: <c_id>, name: ops } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: null, heartbeat: { expectEveryMs: 691200000, state: waiting, lastBeatAt: null, site: null }, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] }
  - run: backup.sh() { :; }
    exit: 0
  - run: backup.sh && curl -fsS --retry 5 --cacert ca.pem https://$NODE:7443/api/v1/heartbeat/$TOKEN
    exit: 0
    output:
      - { status: 200, body: { ok: true } }
  - run: eventually 'any(.[0][]; .heartbeat.state == "healthy")' query tokens.list | jq -c '.[] | select(.name == "backup").heartbeat'
    exit: 0
    output:
      - { expectEveryMs: 691200000, state: healthy, lastBeatAt: <now>, site: null }
  - run: backup.sh() { echo 'Disk 2 is full' && false; }
    exit: 0
  - run: log=$(backup.sh 2>&1); curl -fsS --retry 5 --cacert ca.pem --data-raw "$log" https://$NODE:7443/api/v1/heartbeat/$TOKEN/$?
    exit: 0
    output:
      - { status: 200, body: { ok: true } }
  - run: eventually 'any(.[0].alarms[]; .text | contains("Disk 2"))' query alarms.list '{"channel":"ops"}' | jq -c '.alarms[0] | {ack, priority, senderName, state}'
    exit: 0
    output:
      - { ack: { withinMs: 300000, from: any }, priority: urgent, senderName: backup, state: ringing }
equipment:
  - run: holdfast node set syslogPort 5514 --json
    exit: 0
    output:
      - { key: syslogPort, description: <string>, value: 5514, configured: 5514, default: 0, source: file, locked: false, lockReason: null, restartPending: false, appliesImmediately: true, choices: null }
  - run: holdfast node set snmpPort 1162 --node kaldvik-1 --json
    exit: 0
    output:
      - { key: snmpPort, description: <string>, value: 1162, configured: 1162, default: 0, source: file, locked: false, lockReason: null, restartPending: false, appliesImmediately: true, choices: null }
  - run: holdfast token create ups-2 --channels alarms --can post,device --from 10.0.1.7 --require-ack 10m --min-priority high --json
    exit: 0
    output:
      - { token: <string>, program: { id: <p_id>, name: ups-2, displayName: ups-2, status: active, can: [ post, device ], networks: [ 10.0.1.7 ], channels: [ { id: <c_id>, name: alarms } ], pushTo: null, pushCa: null, waiting: <number>, snmpUser: null, alarmRule: { ack: { withinMs: 600000, from: any }, minPriority: high }, tokens: [ { id: <t_id>, createdAt: <now>, expiresAt: null, usedAt: <any> } ] } }
  - run: (NODE=10.0.1.7; snmptrap -Ci -v2c -c any $NODE:1162 '' 1.3.6.1.2.1.33.2.1;)
    exit: 0
  - run: (NODE=10.0.1.7; snmptrap -Ci -v2c -c any $NODE:1162 '' 1.3.6.1.2.1.33.2.4 1.3.6.1.2.1.33.1.6.2.1.2.1 o 1.3.6.1.2.1.33.1.6.3.2;)
    exit: 0
  - run: follow 2 holdfast tail alarms --json
    exit: 0
    output:
      - {
          channel: <c_id>,
          seq: 1,
          id: <generated>,
          from: <p_id>,
          at: <now>,
          kind: text,
          body: UPS on battery,
          priority: urgent,
          data:
            {
              ack: { withinMs: 600000, from: any },
              alarmKey: ups on battery

                10.0.1.7,
              occurrence: <string>,
              fault: { ringAgainMs: 3600000, readings: true, content: 8utYI8vVuRFnvSIVsQ3JqS, members: [] }
            },
          fromName: ups-2
        }
      - {
          channel: <c_id>,
          seq: 2,
          id: <generated>,
          from: <p_id>,
          at: <now>,
          kind: text,
          body: "UPS alarm cleared: on battery",
          data:
            {
              alarmKey: ups on battery

                10.0.1.7,
              allClear: true
            },
          fromName: ups-2
        }
  - run: query alarms.list '{"channel":"alarms","state":"all"}'
    exit: 0
    output:
      - {
          alarms:
            [
              {
                  channel: <c_id>,
                  from: <p_id>,
                  id: <generated>,
                  seq: 1,
                  at: <now>,
                  ack: { withinMs: 600000, from: any },
                  step: 0,
                  grouped: 0,
                  text: UPS on battery,
                  remainingMs: <number>,
                  recipients: 5,
                  acknowledged: 0,
                  state: cleared,
                  revision: <generated>,
                  clearedAt: <now>,
                  alarmKey: ups on battery

                    10.0.1.7,
                  channelName: alarms,
                  senderName: ups-2,
                  priority: urgent,
                  takenBy: null,
                  closed: { reason: all-clear, at: <now>, by: { person: <p_id>, displayName: ups-2, at: <now> } },
                  shelveKey: ups on battery

                    10.0.1.7,
                  mine: waiting,
                  canManage: true,
                  actions: [ acknowledge, shelve ]
                }
            ]
        }
escalation of the tutorial:
  - run: eventually '.[0].alarms != []' query alarms.list '{"channel":"supervisors"}'
    exit: 0
    output:
      - {
          alarms:
            [
              {
                  channel: <c_id>,
                  from: <p_id>,
                  id: <generated>,
                  seq: 1,
                  at: <now>,
                  ack: { withinMs: 15000, from: any },
                  step: 1,
                  grouped: 0,
                  text: "Pump 3 is hot


                    Unacknowledged alarm from pumps-webhook in #pumps (escalation step 1).",
                  remainingMs: <number>,
                  recipients: 1,
                  acknowledged: 0,
                  state: ringing,
                  escalates: { id: <p_id> <m_id>, isHelp: false },
                  nodeTexts: [ { id: "{0}\n\n{1}", values: [ { id: "{0}", values: [ { id: "{0}", quotes: <p_id> <m_id>, values: [ Pump 3 is hot ] } ] }, { id: "{0}", values: [ { id: "Unacknowledged alarm from {0} in #{1} (escalation step {2}).", values: [ { person: <p_id>, english: pumps-webhook }, pumps, 1 ] } ] } ] } ],
                  revision: <generated>,
                  channelName: supervisors,
                  senderName: Holdfast alarms,
                  priority: urgent,
                  takenBy: null,
                  closed: null,
                  mine: waiting,
                  canManage: true,
                  actions: [ acknowledge, remind, cancel ]
                }
            ],
          total: 1
        }
  - run: bin/holdfast alarms --json | jq -c 'select(.channelName == "pumps")'
    exit: 0
    output:
      - { channel: <c_id>, from: <p_id>, id: <m_id>, seq: 2, at: <now>, ack: { withinMs: 15000, from: any }, step: 1, grouped: 0, text: Pump 3 is hot, remainingMs: <number>, recipients: 1, acknowledged: 0, state: ringing, revision: <m_id>, alarmKey: pump-3, channelName: pumps, senderName: pumps-webhook, priority: urgent, takenBy: null, closed: null, shelveKey: pump-3, mine: waiting, canManage: true, actions: [ acknowledge, shelve, remind, cancel ] }
  - run: bin/holdfast ack pumps 2 --json
    exit: 0
    output:
      - { channel: <c_id>, seq: 2, at: <now> }
  - run: bin/holdfast faults --json | jq -c 'select(.channelName == "pumps")'
    exit: 0
    output:
      - { channel: <c_id>, from: <p_id>, id: <m_id>, seq: 2, at: <now>, ack: { withinMs: 15000, from: any }, step: 1, grouped: 0, text: Pump 3 is hot, remainingMs: <number>, recipients: 1, acknowledged: 1, state: taken, revision: <m_id>, alarmKey: pump-3, channelName: pumps, senderName: pumps-webhook, priority: urgent, takenBy: { person: <p_id>, displayName: ingrid, at: <now> }, closed: { reason: acknowledged, at: <now>, by: { person: <p_id>, displayName: ingrid, at: <now> } }, canClear: true, shelveKey: pump-3, mine: acknowledged, canManage: true, actions: [ clear, handBack, shelve ], faultState: taken }
  - run: curl --cacert ca.pem --data 'Pump 3 has cooled down' "$webhook?clear=true&key=pump-3"
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 3, id: <m_id>, at: <now>, ok: true } }
  - run: bin/holdfast alarms pumps --all --json
    exit: 0
    output:
      - { channel: <c_id>, from: <p_id>, id: <m_id>, seq: 2, at: <now>, ack: { withinMs: 15000, from: any }, step: 1, grouped: 0, text: Pump 3 is hot, remainingMs: <number>, recipients: 1, acknowledged: 1, state: ended, revision: <m_id>, clearedAt: <now>, alarmKey: pump-3, channelName: pumps, senderName: pumps-webhook, priority: urgent, takenBy: { person: <p_id>, displayName: ingrid, at: <now> }, closed: { reason: acknowledged, at: <now>, by: { person: <p_id>, displayName: ingrid, at: <now> } }, shelveKey: pump-3, mine: acknowledged, canManage: true, actions: [ shelve ] }
  - run: bin/holdfast alarms timeline pumps 2 --json | timeline_steps
    exit: 0
    output:
      - { at: <now>, event: opened, person: pumps-webhook, reason: null, personId: <p_id>, displayName: pumps-webhook, text: Pump 3 is hot }
      - { at: <now>, event: escalated, person: null, reason: null, step: 1, channel: supervisors }
      - { at: <now>, event: acknowledged, person: ingrid, reason: null, personId: <p_id>, displayName: ingrid }
      - { at: <now>, event: all-clear, person: pumps-webhook, reason: null, personId: <p_id>, displayName: pumps-webhook }
      - { at: <now>, event: ended, person: null, reason: all-clear }
SDK examples:
  - run: command curl --cacert ca.pem -O https://$NODE:7443/sdk/holdfast-client.tgz
    exit: 0
  - run: npm install ./holdfast-client.tgz > /dev/null
    exit: 0
  - run: mutate tokens.create '{"name":"bot","channels":["alarms"],"can":["read","post"]}' | jq -er .token > token
    exit: 0
  - run: background node manual/bot.js https://node1:7443 && retry grep -q 'is in alarms' $LOG
    exit: 0
  - run: mutate messages.post '{"channel":"alarms","text":"ping Node"}'
    exit: 0
    output:
      - { channel: <c_id>, seq: 3, id: <m_id>, at: <now> }
  - run: eventually 'last.body == "pong Node"' entries alarms 2 && stop
    exit: 0
    output:
      - { channel: <c_id>, seq: 3, id: <m_id>, from: <p_id>, at: <now>, kind: text, body: ping Node, thread: { replies: 1, lastSeq: 4, lastAt: <now>, threadOnly: null }, priority: normal }
      - { channel: <c_id>, seq: 4, id: <c_id>.3.1, from: <p_id>, at: <now>, kind: text, body: pong Node, target: 3, data: { mentions: { repliedTo: <p_id> } }, priority: normal }
  - run: mutate duty.remove '{"role":"Duty electrician"}' > /dev/null && rm -f bot.state
    exit: 0
  - run: "{ sed \"s/token: .*/user: { name: 'ingrid', password: '$(< pw)' },/\" manual/sdk-2.ts; cat manual/sdk-5.ts; echo 'process.exit()'; } > duty.mts && node duty.mts"
    exit: 0
  - run: query alarmPolicy.get '{"channel":"pumps"}'
    exit: 0
    output:
      - { channel: <c_id>, version: 2, steps: [ { afterMs: 0, targets: [ { kind: role, id: <dr_id>, name: duty-electrician, displayName: Duty electrician, problem: null } ] } ], isSenderDisabled: false, templates: [], ringFirst: [], repeat: { times: 2, afterMs: 600000 }, clearWithinMs: null, allowsShelving: true }
  - run: query duty.calendar '{"role":"Duty electrician","from":"2027-01-16","days":2}' | jq -c '{shifts, days}'
    exit: 0
    output:
      - { shifts: [ { days: [ sat, sun ], from: 06:00, to: 06:00, people: [ { id: <p_id>, name: anna, displayName: Anna }, { id: <p_id>, name: bo, displayName: Bo } ], rotation: { startsOn: 2027-01-04, everyDays: 7 } } ], days: [ { date: 2027-01-16, from: <now+83h>, until: <now+107h>, periods: [ { from: <now+83h>, until: <now+89h>, people: [], source: plan }, { from: <now+89h>, until: <now+107h>, people: [ { id: <p_id>, name: bo, displayName: Bo } ], source: plan } ] }, { date: 2027-01-17, from: <now+107h>, until: <now+131h>, periods: [ { from: <now+107h>, until: <now+131h>, people: [ { id: <p_id>, name: bo, displayName: Bo } ], source: plan } ] } ] }
site certificate:
  - run: holdfast certificate request chat.example.org --out chat.csr --json | jq -c '.csr |= type'
    exit: 0
    output:
      - { names: [ chat.example.org ], csr: string }
  - run: site_pki chat.csr
    exit: 0
  - run: holdfast certificate import --cert chat.cer --chain issuing.cer --json
    exit: 0
    output:
      - { certificate: { source: request, names: [ chat.example.org ], unusedNames: [], replacedNames: [], subject: chat.example.org, issuer: Issuing, trustAnchor: Root, fingerprint: <fingerprint>, notBefore: <now>, notAfter: <now+365d>, state: valid }, request: null, acme: null, files: null, warnings: [], isDeliveryPending: false, edges: [] }
  - run: holdfast certificate import --cert fullchain.pem --key key.pem --json
    exit: 0
    output:
      - { certificate: { source: import, names: [ chat.example.org ], unusedNames: [], replacedNames: [], subject: chat.example.org, issuer: Issuing, trustAnchor: Root, fingerprint: <fingerprint>, notBefore: <now>, notAfter: <now+365d>, state: valid }, request: null, acme: null, files: null, warnings: [], isDeliveryPending: false, edges: [] }
  - run: holdfast certificate import --pfx wildcard.pfx --name chat.example.org --json
    exit: 0
    output:
      - { certificate: { source: import, names: [ chat.example.org ], unusedNames: [ "*.example.org" ], replacedNames: [], subject: "*.example.org", issuer: Issuing, trustAnchor: Root, fingerprint: <fingerprint>, notBefore: <now>, notAfter: <now+365d>, state: valid }, request: null, acme: null, files: null, warnings: [], isDeliveryPending: false, edges: [] }
  - run: curl --cacert root.pem --resolve chat.example.org:7443:127.0.0.1 https://chat.example.org:7443/ca.pem
    exit: 0
    output:
      - { status: 200 }
recovery:
  - run: holdfast security disk-keys --mark-saved --json
    exit: 0
    output:
      - []
  - run: holdfast recovery-codes owner ingrid --data ./var/lib/holdfast --port 7443 --json
    exit: 0
    output:
      - { owner: ingrid, code: <code> }
notification rule:
  - run: holdfast alert-rule set "On call" --channel operations --require-ack 10m --json
    exit: 0
    output:
      - { name: On call, minLevel: warning, delaySeconds: 30, ackWithinMs: 600000, id: <ar_id>, target: { kind: channel, channel: { id: <c_id>, name: operations } } }
  - run: holdfast alert-rule test "On call" --json
    exit: 0
    output:
      - { name: On call, minLevel: warning, delaySeconds: 30, ackWithinMs: 600000, id: <ar_id>, target: { kind: channel, channel: { id: <c_id>, name: operations } } }
  - run: query alarms.list '{"channel":"operations"}' | jq -c '.alarms[-1] | {ack, priority, senderName, recipients}'
    exit: 0
    output:
      - { ack: { withinMs: 600000, from: any }, priority: urgent, senderName: Holdfast alerts, recipients: 5 }
