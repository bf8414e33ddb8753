## first start
facility --syslog-port 5514 && people anna ann bo haakon && servers
holdfast login --url https://localhost:7443 --user anna --password-file pw --ca ca.pem --no-device --profile anna --json

## people file
cp manual/import-people-2.csv people.csv
holdfast person import people.csv --dry-run --json && accounts sigrid
holdfast person import people.csv --json && accounts sigrid

## channels
holdfast channel create traffic --kind group --members sigrid --json
holdfast channel create alarms --kind group --members sigrid,haakon --json
holdfast channel create ops --members anna,bo --json
for name in supervisors all-staff; do mutate channels.create "{\"name\":\"$name\",\"kind\":\"group\"}"; done
fill traffic 1 && follow 1 holdfast tail traffic --json
holdfast channel notify ops mentions --json
holdfast channel notify ops --json
holdfast channel escalation ops --step @anna,@bo --step 10m:supervisors --json
holdfast channel template add all-staff "Evacuation" "Go to your assembly point." --require-ack 10m --json

## messages
fill ops 17 && printf 'an image' > gate.jpg
holdfast send ops '@ingrid the pump leaks' --file gate.jpg --require-ack 10m --profile anna --json
holdfast mentions --unread --json
holdfast mentions --json
holdfast react ops 18 thumbsup --json
holdfast reactions ops 18 --json
holdfast send ops "On my way" --reply 18 --json
holdfast thread ops 18 --json
holdfast send ops --markdown '**Pump 3** is hot' --json
holdfast send ops "Gas leak at berth 4" --require-ack 10m --ack-from any --json
eventually 'length > 0' holdfast search 'pump from:@anna has:file after:2026-03-01' --json
holdfast send @ann,@bo "Gate 3 at 14:00?" --json
follow 1 holdfast tail @ann,@bo --json

## client protocol
frames ops manual/client-protocol-21.json manual/client-protocol-22.json manual/client-protocol-23.json manual/client-protocol-24.json manual/client-protocol-25.json manual/client-protocol-35.json | jq -c 'select(.t != "ready")'
messages ops 17
holdfast alarms ops --all --json

## device input
holdfast token create ups-2 --channels alarms --can post,device --from 10.0.1.7 --json
holdfast token alarm-rule ups-2 --require-ack 10m --min-priority high --json
(NODE=10.0.1.7; logger --server $NODE --port 5514 --rfc5424 -p user.err 'On battery';)
follow 1 holdfast tail alarms --since 0 --json
holdfast token alarm-rule ups-2 --remove --json
holdfast token snmp-user ups-2 monitor --auth sha-256 --priv aes --auth-password-file pw --priv-password-file pw --json

## alarms by webhook
URL=$(holdfast webhook create alarms --json | jq -er .url)
curl --cacert ca.pem -d 'Pump 3 is hot' "$URL?ack=10m&key=pump-3"
curl --cacert ca.pem -d 'Pump 3 has cooled down' "$URL?clear=true&key=pump-3"
messages alarms 1
holdfast export --channel alarms --from 2026-03-01 --format csv | csv_rows

## ntfy and outgoing webhooks
holdfast webhook push alarms https://pager.internal/alarms --ca-file site-ca.pem --json
TOKEN=$(holdfast token create backup-job --channels alarms --can post --json | jq -er .token)
curl --cacert ca.pem -H "Authorization: Bearer $TOKEN" -H 'Title: Backup failed' -H 'Priority: high' -d 'Disk 2 is full' https://$NODE:7443/alarms
eventually 'length == 1' cat pushed.jsonl | jq -c 'del(.headers["content-length"])'
cp site-ca.pem new-ca.pem && holdfast webhook trust alarms-push --ca-file new-ca.pem --json

## tokens
holdfast token create wall-2 --channels alarms --can read > /dev/null
holdfast token rotate wall-2 --overlap 7d --json
holdfast token revoke wall-2 --json

## SDK examples
command curl --cacert ca.pem -O https://$NODE:7443/sdk/holdfast-client.tgz
npm install ./holdfast-client.tgz > /dev/null
holdfast token create bot --channels alarms --can read,post --json | jq -er .token > token
{ cat manual/sdk-2.ts manual/sdk-3.ts <(echo {) manual/sdk-4.ts; echo 'console.log(JSON.stringify(waiting)); process.exit() }'; } > sdk.mts && node sdk.mts | jq -c 'map(del(.site))'
curl https://node1:7443/sdk/holdfast.py && cp body manual/holdfast.py && background python3 manual/sdk-7.python
follow 7 holdfast tail alarms --since 4 --json && stop

## audit log
holdfast audit checkpoint --new > /dev/null && holdfast audit checkpoint > checkpoint.txt
holdfast audit verify --against checkpoint.txt --json
holdfast audit verify --against https://$NODE:7443 --json
holdfast audit export --format csv --action person. --from 2026-03-01 --out audit.csv > /dev/null && first_bytes audit.csv
sed '1s/^\xef\xbb\xbf//' audit.csv | csv_rows | jq -sc '.[0] | .seq |= type | .detail |= fromjson'

## audit forwarding
holdfast audit forward set logs.example.internal:6514 --ca site-ca.pem --start beginning --json
eventually '.[0].backlog == 0' holdfast audit forward show --json
grep -aoP '<\d+>1 \S+ \K\S+ holdfast - audit \[\S+ seq="1" action="\S+"' forwarded.log | text
holdfast audit forward test --json
holdfast audit forward remove --json
