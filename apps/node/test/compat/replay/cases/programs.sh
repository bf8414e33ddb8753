## first start
holdfast init --data ./srv/holdfast --facility Kaldvik --node tower-1 --admin ingrid --admin-password-file pw --json
echo metrics-token-of-the-replay-test > metrics-token
start holdfast serve --data ./srv/holdfast --metrics-token-file metrics-token --syslog-port 5514 --snmp-port 1162 --smtp-port 2525 --mqtt-port 1883 # holdfast serve … --syslog-port 5514 --snmp-port 1162 --smtp-port 2525 --mqtt-port 1883
holdfast login --url https://tower-1.kaldvik.internal:7443 --user ingrid --password-file pw --ca ca.pem --json && session
for name in traffic alarms ops; do mutate channels.create "{\"name\":\"$name\",\"kind\":\"group\"}"; done

## tokens
holdfast token create gate-4 --channels traffic,alarms --can read,post --json
holdfast token create wall-2 --channels alarms --can read --from 10.0.1.0/24 --expires 1y --json
holdfast token create ups-2 --channels alarms --can post,device --from 10.0.1.7 --json
holdfast token list --json
holdfast token rotate gate-4 --overlap 7d --json
holdfast token revoke gate-4 --json

## webhook
holdfast webhook create alarms --json
URL=$(last .url)
curl --cacert ca.pem -d 'Pump 3 is hot' $URL
curl --cacert ca.pem -d 'Pump 3 is hot' "$URL?priority=urgent&id=pump3-1714" --retry 10 --retry-all-errors
curl --cacert ca.pem -d 'Pump 3 is hot' "$URL?priority=urgent&id=pump3-1714"
curl --cacert ca.pem -H 'Content-Type: application/json' -d '{"text": "Gate 4 is open", "priority": "high"}' $URL
timeout 90 sh manual/alarm.sh "Pump 3 is hot" $URL
messages alarms

## form with other fields
hook fields
curl -d 'station=7&level=+3.2&text=HIGH' $URL
messages fields

## PRTG
hook prtg
sed 's/%device/pump-3/; s/%name/Ping/; s/%status/Down/; s/%message/Timeout/; s/%sensorid/2044/' manual/presets-1.text | tr -d '\n' | curl --data-binary @- $URL
entries prtg 0

## export to a file
holdfast export --channel alarms --out ex.csv > /dev/null && first_bytes ex.csv
sed '1s/^\xef\xbb\xbf//' ex.csv | csv_rows

## SDK addresses
for version in 0.2.0 0.3.0 0.4.0 $VERSION; do for type in js tgz; do integrity https://node1:7443/sdk/holdfast-client-$version.$type; done; done
npm install --cafile ca.pem https://$NODE:7443/sdk/holdfast-client-$VERSION.tgz > /dev/null

## SDK of the release
holdfast token create bot --channels alarms --can read,post --json
last .token > token && printf 'an image' > gate.jpg
cat manual/sdk-2.ts manual/sdk-3.ts > sdk.mts && background node sdk.mts
follow 3 holdfast tail alarms --since 4 --json
holdfast send alarms 'status?' --json
follow 1 holdfast tail alarms --since 8 --json && stop

## bots
curl https://node1:7443/sdk/holdfast.py && cp body manual/holdfast.py
holdfast token create ponger --channels ops --can read,post --json
last .token > token && rm -f bot.state bot.json
holdfast send ops 'ping Python' --json
background python3 manual/bot.py https://node1:7443
follow 1 holdfast tail ops --since 1 --json && stop
background node manual/bot.js https://node1:7443 && retry grep -q 'is in ops' $LOG
holdfast send ops 'ping Node' --json
follow 1 holdfast tail ops --since 3 --json && stop

## protocol client
python3 manual/client.py login ingrid --node https://node1:7443 --ca ca.pem < pw
python3 manual/client.py --json send traffic "Gate 4 is open"

## sign-in by HTTP
curl --json @manual/client-protocol-8.json https://node1:7443/trpc/auth.login
jq -r .password manual/client-protocol-8.json > ward.password && holdfast person add ward-display --service --password-file ward.password --json
curl --json @manual/client-protocol-8.json https://node1:7443/trpc/auth.login

## metric series
curl -H "Authorization: Bearer $(< metrics-token)" https://node1:7443/metrics && series < body
