## first start
facility && people anna claire
for name in harbour pumps; do mutate channels.create "{\"name\":\"$name\",\"kind\":\"group\"}"; done
holdfast group create crew --members anna --json

## grants
holdfast grant create set-role anna operator --days 30 --json
last .code > code.txt
holdfast grant use --code-file code.txt --json && accounts anna
holdfast grant create gateway --uses 1000 --days 366 --json
holdfast grant list --json | jq -c '{grant: .}'
ID=$(last '.grant | select(.uses == 1000).id') && holdfast grant revoke $ID --json

## confirm a password reset
holdfast person add sven --role security --password-file pw
XDG_CONFIG_HOME=$PWD/sven holdfast login --url https://localhost:7443 --user sven --password-file pw --ca ca.pem --no-device
holdfast login --url https://localhost:7443 --user claire --password-file pw --ca ca.pem --no-device --profile claire
holdfast person set-password claire --password-file pw --json
echo 'seven ships at anchor' > new-pw && holdfast login --url https://localhost:7443 --user claire --password-file pw --new-password-file new-pw --ca ca.pem --profile claire --json
XDG_CONFIG_HOME=$PWD/sven holdfast person confirm claire --yes --json

## personnel sync
cp pw hr.password && holdfast person add hr --service --role helpdesk --password-file hr.password --json
XDG_CONFIG_HOME=$PWD/hr python3 manual/hr-sync.py https://node1:7443 people.csv
accounts

## people file with a status column
holdfast person import manual/import-people-3.csv --json
accounts sigrid && accounts viktor

## column names of other systems
holdfast person import account-column.csv --json && accounts 'Anna Berg'
holdfast person import rolle.csv --json && accounts kroth && accounts lwolf

## setup file
mkdir setup && (cd setup && OWNER=ingrid && holdfast setup-file --facility "Port of Kaldvik" --admin $OWNER --admin-password-file ../pw > /dev/null) && jq -c keys setup/setup.json

## DNS records
holdfast discovery dns | grep -v '^;' | text
holdfast discovery dns --format dnsmasq | grep -v '^#' | text
holdfast discovery dns --format windows | grep -v '^#' | text

## invite edge nodes
holdfast edge invite gate --relay --json
holdfast edge invite pier --channels harbour,pumps --days 30 --json
holdfast edge invite pier --groups crew --days 30 --json
holdfast edge invite pier --json

## join an edge node
last .code > code.txt && CORE_PID=$NODE_PID && mkdir pier
env -C pier holdfast edge join --data ./srv/holdfast --node pier --code-file ../code.txt --json
start env -C pier HOLDFAST_PORT=8443 holdfast serve --data ./srv/holdfast
eventually '.[0].state == "connected"' holdfast edge status pier --json
holdfast edge line pier --speed 64 --json
holdfast edge line pier --files 5000 --marks 100 --json

## courier
ln -s ../media pier/media
env -C pier holdfast courier export ./media/stick/pier --data ./srv/holdfast --port 8443 --json # holdfast courier export /media/stick/pier --data /srv/holdfast
holdfast courier import ./media/stick/pier --data ./srv/holdfast --json
env -C pier holdfast courier import ./media/stick/pier --data ./srv/holdfast --port 8443 --json

## remove an edge node
stop
holdfast edge remove pier --yes --json
holdfast edge remove pier --lost --yes --json
holdfast edge remove pier --lost --since 2026-11-20T18:00 --yes --json
holdfast edge list --removed --json
holdfast edge remove pier --since none --yes --json

## unpack a backup
holdfast backup key create --out holdfast-recovery.key && holdfast backup create && FILE=$(ls srv/holdfast/backups/*.hfbackup | tail -n 1)
bytes=$(grep -a -m 1 '^sha256 ' $FILE | cut -d ' ' -f 3 | sed 's/^0*//')
head -c "$bytes" $FILE | tail -n +3 | age -d -i holdfast-recovery.key | zstd -d | tar -x && ls cluster.db | text

## replace the CA
holdfast ca replace --domain harbour.internal --permit chat.example.org --days 90 --json
holdfast ca status --json
holdfast ca end 30 --json

## require second factors
holdfast settings set factorRules '{"owner":"passkey","security":"passkey","helpdesk":"factor"}' --json

## recover the owner
stop $CORE_PID && mv srv/holdfast var/lib/ && start holdfast serve --data ./var/lib/holdfast --port 443
holdfast recovery-codes owner ingrid --data ./var/lib/holdfast --port 443 --json
