## first start
facility && people anna ben dora
for name in ops electrical supervisors; do mutate channels.create "{\"name\":\"$name\",\"kind\":\"group\",\"members\":[\"anna\",\"ben\",\"dora\"]}" > /dev/null; done
mutate alarmPolicy.set '{"channel":"ops","steps":[{"channels":["supervisors"]}]}' > /dev/null
TOKEN=$(mutate tokens.create '{"name":"ups","channels":["ops"],"can":["post"]}' | jq -er .token)

## shelving
fill ops 16 && curl -d 'On battery' "https://$NODE:7443/hooks/ops/$TOKEN?ack=1h&key=battery"
holdfast shelve ops 17 --for 2h --reason "Sensor is defective" --json
holdfast silence list --json

## list of faults
curl -d 'Fan stopped' "https://$NODE:7443/hooks/ops/$TOKEN?ack=1h&key=fan&priority=urgent"
holdfast ack ops 19 --json
holdfast alarms --taken --json
holdfast faults --json
holdfast faults ops --state taken --priority urgent --json
curl -d 'Low battery' "https://$NODE:7443/hooks/ops/$TOKEN?ack=1h&key=low" && holdfast ack ops 20 > /dev/null
curl -d 'Battery is charged' "https://$NODE:7443/hooks/ops/$TOKEN?clear=true&key=low"
holdfast faults --state ended --source ups --search battery --limit 500 --json
holdfast alarms timeline ops 20 --person ben --json | timeline_steps # holdfast alarms timeline ops 42 --person ben

## alarm actions in the client protocol
mutate channels.create '{"name":"hall","kind":"group","members":["anna","ben"]}' > /dev/null && fill hall 17
mutate alarmPolicy.set '{"channel":"hall","steps":[{"channels":["supervisors"]}]}' > /dev/null
mutate messages.post '{"channel":"hall","text":"The pump leaks","ack":{"withinMs":3600000,"from":"any"}}'
SEQ=$(last .seq) && sed -i "s/\"seq\":18/\"seq\":$SEQ/" manual/client-protocol-2[378].json
SESSION=$(SESSION='' mutate auth.login "{\"name\":\"anna\",\"password\":\"$(< pw)\"}" | jq -er .token) frames hall manual/client-protocol-23.json manual/client-protocol-27.json manual/client-protocol-28.json | jq -c 'select(.t != "ready")'
eventually '.[0].alarms[0].step == 1' query alarms.list '{"channel":"hall"}'
SEQ=$(mutate messages.post '{"channel":"hall","text":"Leave the hall","ack":{"withinMs":3600000,"from":"all","rollCall":true}}' | jq -er .seq)
sed -i "s/\"seq\":18/\"seq\":$SEQ/; s/p_[0-9a-z]*/$(query people.list '{"text":"ben"}' | jq -er '.rows[0].id')/" manual/client-protocol-29.json
frames hall manual/client-protocol-29.json | jq -c 'select(.t != "ready")'
query alarms.recipients "{\"channel\":\"hall\",\"seq\":$SEQ}" | jq -c '.recipients[] | {person, acknowledged, seenSafeBy}'

## source rules
TOKEN=$(mutate tokens.create '{"name":"boiler","channels":["electrical"],"can":["post"]}' | jq -er .token)
curl -d 'Boiler 1: burner lockout' https://$NODE:7443/hooks/electrical/$TOKEN
holdfast equipment inputs boiler --json
holdfast equipment rule add boiler --contains "burner lockout" --do ring --key burner --json
holdfast equipment rule add boiler --contains "burner running" --do clear --key burner --json
holdfast equipment rule list boiler --json
for text in 'burner lockout' 'burner running'; do curl -d "Boiler 1: $text" https://$NODE:7443/hooks/electrical/$TOKEN; done
query alarms.list '{"channel":"electrical","state":"all"}'

## cover and next shift
mutate duty.create '{"name":"Duty electrician","channel":"electrical","timeZone":"UTC"}' > /dev/null
mutate duty.update '{"role":"Duty electrician","shifts":[{"days":["mon","tue","wed","thu","fri"],"from":"18:00","to":"06:00","people":["anna"]}]}' > /dev/null
holdfast duty override "Duty electrician" dora --replaces anna --from "2027-03-01 06:00" --until "2027-03-08 06:00" --json
holdfast duty history "Duty electrician" --from 2027-03-01 --days 31 --json
holdfast duty take "Duty electrician" --next-shift --json
holdfast duty shifts --json

## duty cycle
for crew in a:anna b:ben c:dora d:ingrid; do holdfast group create "crew-${crew%:*}" --members "${crew#*:}" > /dev/null; done
mutate duty.create '{"name":"Shift lead","channel":"ops","timeZone":"UTC"}' > /dev/null
holdfast duty plan "Shift lead" --template continental --crews crew-a,crew-b,crew-c,crew-d --starts-on 2027-01-04 --json
holdfast duty plan "Shift lead" --export > plan.csv && text < plan.csv
holdfast duty plan "Shift lead" --import plan.csv --dry-run --json
holdfast duty plan "Shift lead" --import plan.csv --json
holdfast duty plan "Shift lead" --gaps intended --json

## add a person
holdfast person add sigrid --display-name "Sigrid Nygård" --role member --password-file pw --json
