## tutorial
holdfast init --data ./var/lib/holdfast --facility Kaldvik --node kaldvik-1 --admin ingrid --admin-password-file pw > /dev/null
ln -s "$CHECKOUT/bin" bin && start holdfast serve --data ./var/lib/holdfast --port 7443
command curl --silent --show-error --insecure --output ca.pem https://localhost:7443/ca.pem
bin/holdfast login --url https://localhost:7443 --user ingrid --ca ca.pem --password-file pw --json && session
bin/holdfast login --password-file pw --json
bin/holdfast channel create pumps --json
bin/holdfast channel create supervisors --json
bin/holdfast channel escalation pumps --step supervisors --json
webhook=$(bin/holdfast webhook create pumps)
curl --cacert ca.pem --data 'Pump 3 is hot' "$webhook?ack=15s&key=pump-3"

## people and channels
people anna bo cem dora
for name in ops electrical alarms all-staff operations; do mutate channels.create "{\"name\":\"$name\",\"kind\":\"group\",\"members\":[\"anna\",\"bo\",\"cem\",\"dora\"]}" > /dev/null; done
holdfast settings set pagerAckWithoutText false --json

## threads and roll calls
fill ops 17 && mutate messages.post '{"channel":"ops","text":"The pump leaks","ack":{"withinMs":3600000,"from":"any"}}'
holdfast send ops "On my way" --reply 18 --thread-only --json
holdfast send ops "Fire in hall 2. Go to the north gate." --require-ack 5m --roll-call --json
entries ops 17
holdfast channel template add all-staff "Evacuation" "Go to your assembly point." --require-ack 10m --roll-call --json
holdfast alarms report --days 7 --channel ops --csv | csv_rows

## duty roles
holdfast duty create "Duty electrician" --channel electrical --time-zone Europe/Berlin --json
holdfast duty plan "Duty electrician" --shift "daily 06:00-22:00 anna" --shift "daily 22:00-06:00 bo,cem every 7d from 2027-01-04" --json
holdfast duty override "Duty electrician" dora --from "2027-03-01 06:00" --until "2027-03-08 06:00" --json
holdfast duty take "Duty electrician" --json
query duty.calendar '{"role":"Duty electrician","from":"2027-02-28","days":2}' | jq -c '{shifts, overrides, days}'

## client protocol
ROLE=$(mutate duty.create '{"name":"Duty manager","channel":"ops","timeZone":"UTC"}' | jq -er .id)
sed -i "s/dr_[0-9a-z]*/$ROLE/" manual/client-protocol-31.json manual/client-protocol-32.json
SESSION=$(SESSION='' mutate auth.login "{\"name\":\"anna\",\"password\":\"$(< pw)\"}" | jq -er .token) frames ops <(echo '{"t":"acknowledge","channel":"CHANNEL","id":"a-1","seq":18}') > /dev/null
frames ops manual/client-protocol-26.json manual/client-protocol-30.json manual/client-protocol-31.json manual/client-protocol-32.json manual/client-protocol-33.json manual/client-protocol-34.json | jq -c 'select(.t != "ready") | del(.message)'
query alarms.list '{"channel":"ops","seqs":[18]}'

## escalation
holdfast channel escalation ops --step @anna,%duty-manager --step 10m:supervisors --repeat 2 --repeat-after 15m --json
holdfast channel escalation ops --clear-within 30m --json

## maintenance
TOKEN=$(mutate tokens.create '{"name":"pump-2","channels":["ops"],"can":["post"]}' | jq -er .token)
holdfast silence add ops --source pump-2 --for 2h --reason "Seal change" --json
SESSION=$TOKEN mutate messages.post '{"channel":"ops","text":"No pressure","ack":{"withinMs":600000,"from":"any"}}'
eventually '.[0].silences[0].openAlarms == 1' query silences.list

## heartbeats
holdfast token create backup --channels ops --can post --expect-every 25h --json
TOKEN=$(last .token) && holdfast token heartbeat backup --expect-every 8d --json
backup.sh() { :; }
backup.sh && curl -fsS --retry 5 --cacert ca.pem https://$NODE:7443/api/v1/heartbeat/$TOKEN
eventually 'any(.[0][]; .heartbeat.state == "healthy")' query tokens.list | jq -c '.[] | select(.name == "backup").heartbeat'
backup.sh() { echo 'Disk 2 is full' && false; }
log=$(backup.sh 2>&1); curl -fsS --retry 5 --cacert ca.pem --data-raw "$log" https://$NODE:7443/api/v1/heartbeat/$TOKEN/$?
eventually 'any(.[0].alarms[]; .text | contains("Disk 2"))' query alarms.list '{"channel":"ops"}' | jq -c '.alarms[0] | {ack, priority, senderName, state}'

## equipment
holdfast node set syslogPort 5514 --json
holdfast node set snmpPort 1162 --node kaldvik-1 --json
holdfast token create ups-2 --channels alarms --can post,device --from 10.0.1.7 --require-ack 10m --min-priority high --json
(NODE=10.0.1.7; snmptrap -Ci -v2c -c any $NODE:1162 '' 1.3.6.1.2.1.33.2.1;)
(NODE=10.0.1.7; snmptrap -Ci -v2c -c any $NODE:1162 '' 1.3.6.1.2.1.33.2.4 1.3.6.1.2.1.33.1.6.2.1.2.1 o 1.3.6.1.2.1.33.1.6.3.2;)
follow 2 holdfast tail alarms --json
query alarms.list '{"channel":"alarms","state":"all"}'

## escalation of the tutorial
eventually '.[0].alarms != []' query alarms.list '{"channel":"supervisors"}'
bin/holdfast alarms --json | jq -c 'select(.channelName == "pumps")'
bin/holdfast ack pumps 2 --json
bin/holdfast faults --json | jq -c 'select(.channelName == "pumps")'
curl --cacert ca.pem --data 'Pump 3 has cooled down' "$webhook?clear=true&key=pump-3"
bin/holdfast alarms pumps --all --json
bin/holdfast alarms timeline pumps 2 --json | timeline_steps

## SDK examples
command curl --cacert ca.pem -O https://$NODE:7443/sdk/holdfast-client.tgz
npm install ./holdfast-client.tgz > /dev/null
mutate tokens.create '{"name":"bot","channels":["alarms"],"can":["read","post"]}' | jq -er .token > token
background node manual/bot.js https://node1:7443 && retry grep -q 'is in alarms' $LOG
mutate messages.post '{"channel":"alarms","text":"ping Node"}'
eventually 'last.body == "pong Node"' entries alarms 2 && stop
mutate duty.remove '{"role":"Duty electrician"}' > /dev/null && rm -f bot.state
{ sed "s/token: .*/user: { name: 'ingrid', password: '$(< pw)' },/" manual/sdk-2.ts; cat manual/sdk-5.ts; echo 'process.exit()'; } > duty.mts && node duty.mts
query alarmPolicy.get '{"channel":"pumps"}'
query duty.calendar '{"role":"Duty electrician","from":"2027-01-16","days":2}' | jq -c '{shifts, days}'

## site certificate
holdfast certificate request chat.example.org --out chat.csr --json | jq -c '.csr |= type'
site_pki chat.csr
holdfast certificate import --cert chat.cer --chain issuing.cer --json
holdfast certificate import --cert fullchain.pem --key key.pem --json
holdfast certificate import --pfx wildcard.pfx --name chat.example.org --json
curl --cacert root.pem --resolve chat.example.org:7443:127.0.0.1 https://chat.example.org:7443/ca.pem

## recovery
holdfast security disk-keys --mark-saved --json
holdfast recovery-codes owner ingrid --data ./var/lib/holdfast --port 7443 --json

## notification rule
holdfast alert-rule set "On call" --channel operations --require-ack 10m --json
holdfast alert-rule test "On call" --json
query alarms.list '{"channel":"operations"}' | jq -c '.alarms[-1] | {ack, priority, senderName, recipients}'
