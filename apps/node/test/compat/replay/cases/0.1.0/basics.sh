## first start
HOLDFAST_PUBLIC_NAMES+=,kaldvik-1
holdfast init --data ./srv/holdfast --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --admin-password-file pw --json
start holdfast serve --data ./srv/holdfast --port 7443
holdfast login --url https://kaldvik-1:7443 --user ingrid --password-file pw --ca ca.pem --json
session && people haakon viktor claire luis intern anna

## first messages
holdfast person add sigrid --role member --json
holdfast channel create traffic --kind group --members sigrid,haakon --json
fill traffic 100
holdfast send traffic "Aurelia Star abeam the fairway buoy" --json
holdfast send @sigrid "Do you have a moment?" --json
follow 1 holdfast tail traffic --since 100 --json
messages @sigrid
eventually 'length == 0' holdfast who --json
holdfast device list --json
holdfast audit verify --json
# The 2 omitted checks depend on the machine.
holdfast doctor --data ./srv/holdfast --json | jq -sc 'INDEX(.check) | del(.["open files"], .discovery)'

## search for text that looks like a filter
holdfast send traffic "mail from:anna bounced, has:file" --json
eventually 'length == 1' holdfast search bounced --json
holdfast search from:anna --json
holdfast search has:file --json

## client protocol
mutate channels.create '{"name":"ops","kind":"group"}' && fill ops 17
frames ops manual/client-protocol-4.json manual/client-protocol-6.json manual/client-protocol-8.json manual/client-protocol-1.json manual/client-protocol-12.json manual/client-protocol-14.json manual/client-protocol-17.json manual/client-protocol-19.json manual/client-protocol-21.json
messages ops 15

## people
holdfast person suspend viktor --json
holdfast person resume viktor --json
holdfast person unlock viktor --json
holdfast person set-password claire --password-file pw --json
holdfast person set-role luis helpdesk --json
holdfast person erase intern --yes --json
accounts

## devices
holdfast login --url https://localhost:7443 --user haakon --password-file pw --ca ca.pem --profile haakon --json
holdfast device list --status pending --json
ID=$(last 'select(.personName | ascii_downcase == "haakon").id')
holdfast device approve $ID --json # holdfast device approve d_0mwtg51wza2cp9yreldd
holdfast device revoke $ID --json # holdfast device revoke d_0mwtg51wza2cp9yreldd

## client library
mkdir -p node_modules/@holdfast && ln -s "$CHECKOUT/packages/api" node_modules/@holdfast/api && cp pw password
holdfast person add pump-station --service --password-file pw --json
holdfast channel create pumps --kind group --members pump-station --json
holdfast send pumps 'status?' --json
background node manual/sdk-1.ts
follow 2 holdfast tail pumps --since 0 --json && stop
{ cat manual/sdk-2.ts; echo 'console.log(JSON.stringify(nodes.best))'; } > nodes.mts && node nodes.mts
{ cat api-preamble.txt manual/sdk-3.ts; echo 'console.log(JSON.stringify(rows)); process.exit()'; } > api.mts && node api.mts

## status with a program
holdfast status --json

## audit proofs
holdfast audit checkpoint --new --json
holdfast audit checkpoint > checkpoint-2026-03-01.txt
holdfast audit verify --against checkpoint-2026-03-01.txt --json
holdfast audit verify --against https://node2:7443 --json
holdfast audit keys > keys.txt
holdfast audit prove 1 --out event-4711.json # holdfast audit prove 4711 --out event-4711.json
holdfast audit check-proof event-4711.json --keys keys.txt --json | jq -c '.size |= type'

## backup
holdfast backup key create --out ./media/usb/holdfast-recovery.key --json && cp media/usb/*.key .
holdfast backup schedule 02:30 --keep 14 --json
holdfast backup create --json && cp srv/holdfast/backups/*.hfbackup "${FILE:=copy.hfbackup}"
holdfast backup list --json
holdfast backup status --json
holdfast backup verify $FILE --json
holdfast backup verify $FILE --key-file holdfast-recovery.key --json

## unpack a backup
bytes=$(tail -n 1 $FILE | cut -d ' ' -f 3 | sed 's/^0*//')
head -c "$bytes" $FILE | tail -n +3 | age -d -i holdfast-recovery.key | zstd -d | tar -x && ls cluster.db | text

## restore
stop $NODE_PID && rm -r srv/holdfast
holdfast backup restore $FILE --data ./srv/holdfast --key-file holdfast-recovery.key --json
start holdfast serve --data ./srv/holdfast
holdfast login --url https://localhost:7443 --user ingrid --password-file pw --ca ca.pem --json
messages traffic 100
