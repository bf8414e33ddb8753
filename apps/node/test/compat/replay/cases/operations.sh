## first start
holdfast init --data ./var/lib/holdfast --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --everyone-channel --admin-password-file pw --json
unset HOLDFAST_PUBLIC_NAMES && start holdfast serve --data ./var/lib/holdfast
NAME=ingrid && holdfast login --url https://$NODE:7443 --user $NAME --password-file pw --ca ca.pem --json
session && people sigrid luis haakon && servers identity

## default channel
holdfast channel default everyone --add-everyone --json
holdfast channel default everyone --undo --json

## staff grant
holdfast grant create staff operator helpdesk --uses 50 --days 90 > staff.code
holdfast person add anna --role operator --grant-file staff.code --json && accounts anna

## devices
holdfast login --url https://localhost:7443 --user haakon --password-file pw --ca ca.pem --profile haakon --json
ID=$(holdfast device list --person haakon --json | jq -er .id) && holdfast device approve $ID --json
holdfast device alert $ID 10 --json
holdfast device list --offline --json
holdfast device connections $ID --json
holdfast device revoke $ID --end-sessions --json

## settings
holdfast settings set offlineSignInHours 168 --json
holdfast settings set browserStorage false --json
holdfast settings set pagerText false --json
holdfast node set logLevel debug --json
holdfast node unset logLevel --json
holdfast node set publicNames chat.example.lan,10.20.0.5 --json

## directory
holdfast group create bridge --json
holdfast directory set --kind openldap --url $LDAP --ca site-ca.pem --bind-dn cn=reader,dc=hall,dc=internal --bind-password-file bind-password --user-base dc=hall,dc=internal --sync-minutes 0 --json
holdfast directory test --user kari --json
holdfast directory show --json

## link accounts
holdfast person link sigrid luis --yes --json
holdfast person link anna --as a.berg --yes --json
holdfast person link --all-matching --dry-run --json

## directory groups
holdfast directory groups bridge --json
holdfast directory map 'Bridge officers' --group bridge --role operator --dry-run --json
holdfast directory map 'Bridge officers' --group bridge --role operator --json
holdfast directory sync --dry-run --json
holdfast directory sync --json
holdfast directory status --json && accounts
holdfast directory unmap 'Bridge officers' --json

## single sign-on
holdfast sso set --issuer $ISSUER --client-id holdfast --client-secret-file secret.txt --ca site-ca.pem --label "Site account" --json # holdfast sso set --issuer https://id.example.org/realms/site --client-id holdfast --client-secret-file secret.txt --ca site-ca.pem --label "Site account"
holdfast sso test --json
holdfast sso map watch --group bridge --role operator --json
holdfast sso unmap watch --json
holdfast person link sigrid --provider sso --yes --json

## confirm a held sync
holdfast directory set --user-filter '(uid=kari)' --bind-password-file bind-password
holdfast directory sync --dry-run --json
holdfast directory sync --confirm "$(last .hold.confirmation)" --json # holdfast directory sync --confirm 3f9a61c07b2e

## chat import
# The archive lacks 1 attachment, so that the report has a row.
holdfast import mattermost export.zip --dry-run --json
holdfast import report --csv > report.csv && csv_rows < report.csv | jq -c 'map_values(type)'
holdfast import mattermost export.zip --json
holdfast import list --json | jq -c 'select(.fileName == "export.zip")'
holdfast channel join cranes --json && messages cranes
