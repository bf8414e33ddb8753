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

## client protocol
mutate channels.create '{"name":"ops","kind":"group"}' && fill ops 17
frames ops manual/client-protocol-7.json manual/client-protocol-12.json manual/client-protocol-14.json manual/client-protocol-1.json manual/client-protocol-20.json manual/client-protocol-40.json manual/client-protocol-46.json manual/client-protocol-49.json manual/client-protocol-54.json
messages ops 15
frames ops <(echo '{"t":"auth","token":"","probes":true}') manual/client-protocol-45.json manual/client-protocol-51.json manual/client-protocol-53.json manual/client-protocol-54.json | jq -c 'select(.t != "ready")'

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

## status
holdfast status --json

## retention of direct conversations
holdfast settings preview-direct-retention 90 --json
holdfast settings set defaultRetentionDays 90 --json
holdfast settings set directRetention true --json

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
holdfast backup schedule --files off --json
holdfast backup create --json && cp srv/holdfast/backups/*.hfbackup "${FILE:=copy.hfbackup}"
holdfast backup list --json
holdfast backup status --json
holdfast backup verify $FILE --json
holdfast backup verify $FILE --key-file holdfast-recovery.key --json

## backup copies
holdfast backup target ssh-key --json | jq -c 'map_values(type)'
holdfast backup schedule --stick on --json

## restore
stop $NODE_PID && rm -r srv/holdfast
holdfast backup restore $FILE --data ./srv/holdfast --key-file holdfast-recovery.key --json
start holdfast serve --data ./srv/holdfast
holdfast login --url https://localhost:7443 --user ingrid --password-file pw --ca ca.pem --json
messages traffic 100
