# Recorded from release 0.5.0 by `npm run release:replay`. Do not edit.

first start:
  - run: facility && people anna ben dora
    exit: 0
    output:
      - { id: <p_id>, name: anna }
      - { id: <p_id>, name: ben }
      - { id: <p_id>, name: dora }
  - run: for name in ops electrical supervisors; do mutate channels.create "{\"name\":\"$name\",\"kind\":\"group\",\"members\":[\"anna\",\"ben\",\"dora\"]}" > /dev/null; done
    exit: 0
  - run: mutate alarmPolicy.set '{"channel":"ops","steps":[{"channels":["supervisors"]}]}' > /dev/null
    exit: 0
  - run: TOKEN=$(mutate tokens.create '{"name":"ups","channels":["ops"],"can":["post"]}' | jq -er .token)
    exit: 0
shelving:
  - run: fill ops 16 && curl -d 'On battery' "https://$NODE:7443/hooks/ops/$TOKEN?ack=1h&key=battery"
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 17, id: <m_id>, at: <now>, ok: true } }
  - run: holdfast shelve ops 17 --for 2h --reason "Sensor is defective" --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, channelName: ops, alarmKey: battery, reason: Sensor is defective, at: <now>, until: <now+2h>, canEnd: true, source: { id: <p_id>, name: ups, displayName: ups }, by: ingrid, shelved: true, remainingMs: <number>, openAlarms: 1 }
  - run: holdfast silence list --json
    exit: 0
    output:
      - { id: <ulid>, channel: <c_id>, channelName: ops, alarmKey: battery, reason: Sensor is defective, at: <now>, until: <now+2h>, canEnd: true, source: { id: <p_id>, name: ups, displayName: ups }, by: ingrid, shelved: true, remainingMs: <number>, openAlarms: 1 }
list of faults:
  - run: curl -d 'Fan stopped' "https://$NODE:7443/hooks/ops/$TOKEN?ack=1h&key=fan&priority=urgent"
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 19, id: <m_id>, at: <now>, ok: true } }
  - run: holdfast ack ops 19 --json
    exit: 0
    output:
      - { channel: <c_id>, seq: 19, at: <now> }
  - run: holdfast alarms --taken --json
    exit: 0
    output:
      - { channel: <c_id>, from: <p_id>, id: <m_id>, seq: 19, at: <now>, ack: { withinMs: 3600000, from: any }, step: 0, grouped: 0, text: Fan stopped, remainingMs: <number>, recipients: 4, acknowledged: 1, state: taken, revision: <m_id>, alarmKey: fan, channelName: ops, senderName: ups, priority: urgent, takenBy: { person: <p_id>, displayName: ingrid, at: <now> }, closed: { reason: acknowledged, at: <now>, by: { person: <p_id>, displayName: ingrid, at: <now> } }, canClear: true, shelveKey: fan, mine: acknowledged, canManage: true, actions: [ clear, handBack, shelve ] }
  - run: holdfast faults --json
    exit: 0
    output:
      - { channel: <c_id>, from: <p_id>, id: <m_id>, seq: 19, at: <now>, ack: { withinMs: 3600000, from: any }, step: 0, grouped: 0, text: Fan stopped, remainingMs: <number>, recipients: 4, acknowledged: 1, state: taken, revision: <m_id>, alarmKey: fan, channelName: ops, senderName: ups, priority: urgent, takenBy: { person: <p_id>, displayName: ingrid, at: <now> }, closed: { reason: acknowledged, at: <now>, by: { person: <p_id>, displayName: ingrid, at: <now> } }, canClear: true, shelveKey: fan, mine: acknowledged, canManage: true, actions: [ clear, handBack, shelve ], faultState: taken }
      - { channel: <c_id>, from: <p_id>, id: <m_id>, seq: 17, at: <now>, ack: { withinMs: 3600000, from: any }, step: 0, grouped: 0, text: On battery, remainingMs: <number>, recipients: 4, acknowledged: 0, state: ringing, revision: <m_id>, alarmKey: battery, channelName: ops, senderName: ups, priority: urgent, takenBy: null, closed: null, silencedUntil: <now+2h>, standby: true, shelveKey: battery, mine: waiting, canManage: true, actions: [ acknowledge, cancel ], faultState: silenced, silence: { id: <ulid>, by: ingrid, reason: Sensor is defective, until: <now+2h>, shelved: true } }
  - run: holdfast faults ops --state taken --priority urgent --json
    exit: 0
    output:
      - { channel: <c_id>, from: <p_id>, id: <m_id>, seq: 19, at: <now>, ack: { withinMs: 3600000, from: any }, step: 0, grouped: 0, text: Fan stopped, remainingMs: <number>, recipients: 4, acknowledged: 1, state: taken, revision: <m_id>, alarmKey: fan, channelName: ops, senderName: ups, priority: urgent, takenBy: { person: <p_id>, displayName: ingrid, at: <now> }, closed: { reason: acknowledged, at: <now>, by: { person: <p_id>, displayName: ingrid, at: <now> } }, canClear: true, shelveKey: fan, mine: acknowledged, canManage: true, actions: [ clear, handBack, shelve ], faultState: taken }
  - run: curl -d 'Low battery' "https://$NODE:7443/hooks/ops/$TOKEN?ack=1h&key=low" && holdfast ack ops 20 > /dev/null
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 20, id: <m_id>, at: <now>, ok: true } }
  - run: curl -d 'Battery is charged' "https://$NODE:7443/hooks/ops/$TOKEN?clear=true&key=low"
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 21, id: <m_id>, at: <now>, ok: true } }
  - run: holdfast faults --state ended --source ups --search battery --limit 500 --json
    exit: 0
    output:
      - { channel: <c_id>, from: <p_id>, id: <m_id>, seq: 20, at: <now>, ack: { withinMs: 3600000, from: any }, step: 0, grouped: 0, text: Low battery, remainingMs: <number>, recipients: 4, acknowledged: 1, state: ended, revision: <m_id>, clearedAt: <now>, alarmKey: low, channelName: ops, senderName: ups, priority: urgent, takenBy: { person: <p_id>, displayName: ingrid, at: <now> }, closed: { reason: acknowledged, at: <now>, by: { person: <p_id>, displayName: ingrid, at: <now> } }, shelveKey: low, mine: acknowledged, canManage: true, actions: [ shelve ], faultState: ended }
  - run: "holdfast alarms timeline ops 20 --person ben --json | timeline_steps # holdfast alarms timeline ops 42 --person ben"
    exit: 0
    output:
      - { at: <now>, event: opened, person: ups, reason: null, personId: <p_id>, displayName: ups, text: Low battery }
      - { at: <now>, event: all-clear, person: ups, reason: null, personId: <p_id>, displayName: ups }
      - { at: <now>, event: ended, person: null, reason: all-clear }
alarm actions in the client protocol:
  - run: mutate channels.create '{"name":"hall","kind":"group","members":["anna","ben"]}' > /dev/null && fill hall 17
    exit: 0
  - run: mutate alarmPolicy.set '{"channel":"hall","steps":[{"channels":["supervisors"]}]}' > /dev/null
    exit: 0
  - run: mutate messages.post '{"channel":"hall","text":"The pump leaks","ack":{"withinMs":3600000,"from":"any"}}'
    exit: 0
    output:
      - { channel: <c_id>, seq: 19, id: <m_id>, at: <now> }
  - run: SEQ=$(last .seq) && sed -i "s/\"seq\":18/\"seq\":$SEQ/" manual/client-protocol-2[378].json
    exit: 0
  - run: SESSION=$(SESSION='' mutate auth.login "{\"name\":\"anna\",\"password\":\"$(< pw)\"}" | jq -er .token) frames hall manual/client-protocol-23.json manual/client-protocol-27.json manual/client-protocol-28.json | jq -c 'select(.t != "ready")'
    exit: 0
    output:
      - { t: hello, protocol: 1, node: <n_id>, nodeName: kaldvik-1, facility: Kaldvik, nonce: <string>, version: <version>, queries: true, at: <now> }
      - { t: ack, id: a-1, channel: <c_id>, seq: 19, at: <now> }
      - { t: ack, id: a-6, channel: <c_id>, seq: 19, at: <now> }
      - { t: ack, id: a-7, channel: <c_id>, seq: 19, at: <now> }
  - run: eventually '.[0].alarms[0].step == 1' query alarms.list '{"channel":"hall"}'
    exit: 0
    output:
      - { alarms: [ { channel: <c_id>, from: <p_id>, id: <m_id>, seq: 19, at: <now>, ack: { withinMs: 3600000, from: any }, step: 1, grouped: 0, text: The pump leaks, remainingMs: <number>, recipients: 2, acknowledged: 0, state: ringing, revision: <generated>, reopened: true, handedBackBy: { person: <p_id>, displayName: Anna, at: <now> }, escalatedBy: { person: <p_id>, displayName: Anna, at: <now> }, channelName: hall, senderName: ingrid, priority: urgent, takenBy: null, closed: null, canClear: true, mine: null, canManage: true, actions: [ clear, remind, cancel ] } ], total: 1 }
  - run: SEQ=$(mutate messages.post '{"channel":"hall","text":"Leave the hall","ack":{"withinMs":3600000,"from":"all","rollCall":true}}' | jq -er .seq)
    exit: 0
  - run: sed -i "s/\"seq\":18/\"seq\":$SEQ/; s/p_[0-9a-z]*/$(query people.list '{"text":"ben"}' | jq -er '.rows[0].id')/" manual/client-protocol-29.json
    exit: 0
  - run: frames hall manual/client-protocol-29.json | jq -c 'select(.t != "ready")'
    exit: 0
    output:
      - { t: hello, protocol: 1, node: <n_id>, nodeName: kaldvik-1, facility: Kaldvik, nonce: <string>, version: <version>, queries: true, at: <now> }
      - { t: ack, id: a-8, channel: <c_id>, seq: 20, at: <now> }
  - run: query alarms.recipients "{\"channel\":\"hall\",\"seq\":$SEQ}" | jq -c '.recipients[] | {person, acknowledged, seenSafeBy}'
    exit: 0
    output:
      - { person: anna, acknowledged: false, seenSafeBy: null }
      - { person: ben, acknowledged: true, seenSafeBy: ingrid }
source rules:
  - run: TOKEN=$(mutate tokens.create '{"name":"boiler","channels":["electrical"],"can":["post"]}' | jq -er .token)
    exit: 0
  - run: "curl -d 'Boiler 1: burner lockout' https://$NODE:7443/hooks/electrical/$TOKEN"
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 1, id: <m_id>, at: <now>, ok: true } }
  - run: holdfast equipment inputs boiler --json
    exit: 0
    output:
      - { id: <i_id>, at: <now>, node: kaldvik-1, protocol: webhook, address: 127.0.0.1, text: "Boiler 1: burner lockout", fields: { Boiler 1: burner lockout }, severity: normal, outcome: post, rule: { origin: default }, priority: normal, key: null }
  - run: holdfast equipment rule add boiler --contains "burner lockout" --do ring --key burner --json
    exit: 0
    output:
      - { origin: source, position: <number>, when: { contains: [ burner lockout ] }, do: ring, key: burner }
  - run: holdfast equipment rule add boiler --contains "burner running" --do clear --key burner --json
    exit: 0
    output:
      - { origin: source, position: <number>, when: { contains: [ burner running ] }, do: clear, key: burner }
  - run: holdfast equipment rule list boiler --json
    exit: 0
    output:
      - { origin: source, position: <number>, when: { contains: [ burner lockout ] }, do: ring, key: burner }
      - { origin: source, position: <number>, when: { contains: [ burner running ] }, do: clear, key: burner }
      - { origin: format, presets: [ grafana-legacy, uptime-kuma, ups-mib, link-traps ] }
      - { origin: sender, do: clear }
      - { origin: sender, do: ring }
      - { origin: default, when: { minSeverity: normal }, do: post }
      - { origin: default, when: {}, do: ignore }
  - run: "for text in 'burner lockout' 'burner running'; do curl -d \"Boiler 1: $text\" https://$NODE:7443/hooks/electrical/$TOKEN; done"
    exit: 0
    output:
      - { status: 200, body: { channel: <c_id>, seq: 2, id: <m_id>, at: <now>, ok: true } }
      - { status: 200, body: { channel: <c_id>, seq: 3, id: <m_id>, at: <now>, ok: true } }
  - run: query alarms.list '{"channel":"electrical","state":"all"}'
    exit: 0
    output:
      - { alarms: [ { channel: <c_id>, from: <p_id>, id: <m_id>, seq: 2, at: <now>, ack: { withinMs: 300000, from: any }, step: 0, grouped: 0, text: "Boiler 1: burner lockout", remainingMs: <number>, recipients: 4, acknowledged: 0, state: cleared, revision: <m_id>, clearedAt: <now>, alarmKey: burner, channelName: electrical, senderName: boiler, priority: normal, takenBy: null, closed: { reason: all-clear, at: <now>, by: { person: <p_id>, displayName: boiler, at: <now> } }, shelveKey: burner, mine: waiting, canManage: true, actions: [ acknowledge, shelve ] } ] }
cover and next shift:
  - run: mutate duty.create '{"name":"Duty electrician","channel":"electrical","timeZone":"UTC"}' > /dev/null
    exit: 0
  - run: mutate duty.update '{"role":"Duty electrician","shifts":[{"days":["mon","tue","wed","thu","fri"],"from":"18:00","to":"06:00","people":["anna"]}]}' > /dev/null
    exit: 0
  - run: holdfast duty override "Duty electrician" dora --replaces anna --from "2027-03-01 06:00" --until "2027-03-08 06:00" --json
    exit: 0
    output:
      - { id: <do_id>, from: <now+1146h>, until: <now+1314h> }
  - run: holdfast duty history "Duty electrician" --from 2027-03-01 --days 31 --json
    exit: 0
    output:
      []
  - run: holdfast duty take "Duty electrician" --next-shift --json
    exit: 0
    output:
      - { name: Duty electrician, people: [ ingrid ], id: <dr_id>, handle: duty-electrician, timeZone: UTC, holders: [ { id: <p_id>, name: ingrid, displayName: ingrid } ], canManage: true, channel: { id: <c_id>, name: electrical }, source: taken, until: <now+18h>, next: { from: <now+30h>, until: <now+42h>, people: [ { id: <p_id>, name: anna, displayName: Anna } ] }, ringsFirstIn: [ <c_id> ], warnings: [ { kind: gap, from: <now+18h>, until: <now+30h> } ], canTake: true, canRelease: true, openAlarms: [], takenAlarms: [] }
  - run: holdfast duty shifts --json
    exit: 0
    output:
      - { role: { id: <dr_id>, name: Duty electrician, timeZone: UTC }, from: <now>, until: <now+18h> }
duty cycle:
  - run: for crew in a:anna b:ben c:dora d:ingrid; do holdfast group create "crew-${crew%:*}" --members "${crew#*:}" > /dev/null; done
    exit: 0
  - run: mutate duty.create '{"name":"Shift lead","channel":"ops","timeZone":"UTC"}' > /dev/null
    exit: 0
  - run: holdfast duty plan "Shift lead" --template continental --crews crew-a,crew-b,crew-c,crew-d --starts-on 2027-01-04 --json
    exit: 0
    output:
      - { name: Shift lead, people: [ ben ], id: <dr_id>, handle: shift-lead, timeZone: UTC, holders: [ { id: <p_id>, name: ben, displayName: Ben } ], canManage: true, channel: { id: <c_id>, name: ops }, source: plan, until: <now+2h>, next: { from: <now+2h>, until: <now+10h>, people: [ { id: <p_id>, name: dora, displayName: Dora } ] }, ringsFirstIn: [ <c_id> ], warnings: [ { kind: unreachable, person: { id: <p_id>, name: ben, displayName: Ben }, from: null } ], canTake: true, canRelease: false }
  - run: holdfast duty plan "Shift lead" --export > plan.csv && text < plan.csv
    exit: 0
    output:
      - "Shift,From,To,2027-01-04,2027-01-05,2027-01-06,2027-01-07,2027-01-08,2027-01-09,2027-01-10,2027-01-11,2027-01-12,2027-01-13,2027-01-14,2027-01-15,2027-01-16,2027-01-17,2027-01-18,2027-01-19,2027-01-20,2027-01-21,2027-01-22,2027-01-23,2027-01-24,2027-01-25,2027-01-26,2027-01-27,2027-01-28,2027-01-29,2027-01-30,2027-01-31\r"
      - "Early,06:00,14:00,crew-a,crew-a,crew-d,crew-d,crew-d,crew-c,crew-c,crew-b,crew-b,crew-a,crew-a,crew-a,crew-d,crew-d,crew-c,crew-c,crew-b,crew-b,crew-b,crew-a,crew-a,crew-d,crew-d,crew-c,crew-c,crew-c,crew-b,crew-b\r"
      - "Late,14:00,22:00,crew-b,crew-b,crew-a,crew-a,crew-a,crew-d,crew-d,crew-c,crew-c,crew-b,crew-b,crew-b,crew-a,crew-a,crew-d,crew-d,crew-c,crew-c,crew-c,crew-b,crew-b,crew-a,crew-a,crew-d,crew-d,crew-d,crew-c,crew-c\r"
      - "Night,22:00,06:00,crew-c,crew-c,crew-b,crew-b,crew-b,crew-a,crew-a,crew-d,crew-d,crew-c,crew-c,crew-c,crew-b,crew-b,crew-a,crew-a,crew-d,crew-d,crew-d,crew-c,crew-c,crew-b,crew-b,crew-a,crew-a,crew-a,crew-d,crew-d\r"
  - run: holdfast duty plan "Shift lead" --import plan.csv --dry-run --json
    exit: 0
    output:
      - { version: 2, before: { holders: [ { id: <p_id>, name: ben, displayName: Ben } ], source: plan, until: <now+2h>, next: { from: <now+2h>, until: <now+10h>, people: [ { id: <p_id>, name: dora, displayName: Dora } ] } }, problems: [], after: { holders: [ { id: <p_id>, name: ben, displayName: Ben } ], source: plan, until: <now+2h>, next: { from: <now+2h>, until: <now+10h>, people: [ { id: <p_id>, name: dora, displayName: Dora } ] } }, firstChange: null, gap: null, notes: [] }
  - run: holdfast duty plan "Shift lead" --import plan.csv --json
    exit: 0
    output:
      - { name: Shift lead, people: [ ben ], id: <dr_id>, handle: shift-lead, timeZone: UTC, holders: [ { id: <p_id>, name: ben, displayName: Ben } ], canManage: true, channel: { id: <c_id>, name: ops }, source: plan, until: <now+2h>, next: { from: <now+2h>, until: <now+10h>, people: [ { id: <p_id>, name: dora, displayName: Dora } ] }, ringsFirstIn: [ <c_id> ], warnings: [ { kind: unreachable, person: { id: <p_id>, name: ben, displayName: Ben }, from: null } ], canTake: true, canRelease: false }
  - run: holdfast duty plan "Shift lead" --gaps intended --json
    exit: 0
    output:
      - { name: Shift lead, people: [ ben ], id: <dr_id>, handle: shift-lead, timeZone: UTC, holders: [ { id: <p_id>, name: ben, displayName: Ben } ], canManage: true, channel: { id: <c_id>, name: ops }, source: plan, until: <now+2h>, next: { from: <now+2h>, until: <now+10h>, people: [ { id: <p_id>, name: dora, displayName: Dora } ] }, ringsFirstIn: [ <c_id> ], warnings: [ { kind: unreachable, person: { id: <p_id>, name: ben, displayName: Ben }, from: null } ], canTake: true, canRelease: false }
add a person:
  - run: holdfast person add sigrid --display-name "Sigrid Nygård" --role member --password-file pw --json
    exit: 0
    output:
      - { id: <p_id>, name: sigrid, displayName: Sigrid Nygård, role: member, kind: person, isProgram: false, status: active, mustChange: false, factors: [], providers: [], factorResetBy: null, createdAt: <now>, lockedUntil: null, lastSeenAt: <any>, presence: <any> }
