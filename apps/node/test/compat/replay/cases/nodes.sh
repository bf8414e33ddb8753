## edge node
facility --syslog-port 5514 && CORE_PID=$NODE_PID
# A warning that lasts 30 s would be posted, and add to the backup's messages. 0.5.0 has no default delivery.
mutate alerts.setDefault '{"isOn":false}' > /dev/null || true
mutate channels.create '{"name":"harbour","kind":"group"}' && fill harbour 2
holdfast edge invite pier --json | jq -er .code > code.txt
holdfast edge join --data ./var/lib/holdfast --node pier --code-file code.txt --json
start holdfast serve --data ./var/lib/holdfast --port 8443
eventually '.[0].state == "connected"' holdfast edge status pier --json > /dev/null
eventually '.[0].status == "current"' holdfast edge users --json
holdfast edge users pier --json
holdfast tail harbour --since 0 --no-follow --json > harbour.jsonl && cat harbour.jsonl
holdfast undelivered --json
holdfast undelivered --post --json

## node logs
# Log lines are not public, only their fields.
holdfast node logs --node pier --level warn --lines 500 > /dev/null
holdfast node logs --json | jq -sc '.[0] | map_values(type)'
logger --server $NODE --port 5514 'From an unknown device'
follow 1 holdfast node logs --search syslog --follow --json | jq -c 'map_values(type)'

## node settings
holdfast node settings --node pier --json | jq -sc 'INDEX(.key)' # holdfast node settings --node kaldvik-2 --json

## link quotas
holdfast edge link pier --speed 64 --json
holdfast edge link pier --text 5000 --marks 100 --files 5000 --json

## backup
holdfast backup key create --out media/usb/holdfast-recovery.key && holdfast backup create
cp "$(ls srv/holdfast/backups/*.hfbackup | tail -n 1)" media/usb/NAME.hfbackup
holdfast backup target set node:pier --json # holdfast backup target set node:quay

## restart
holdfast node restart --node pier --json # holdfast node restart --node kaldvik-2

## restore
stop && stop $CORE_PID && rm -r var/lib/holdfast
holdfast backup restore ./media/usb/NAME.hfbackup --data ./var/lib/holdfast --key-file ./media/usb/holdfast-recovery.key --json
