## first start
holdfast init --data ./var/lib/holdfast --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --admin-password-file pw --json
start holdfast serve --data ./var/lib/holdfast
holdfast login --url https://localhost:7443 --user ingrid --password-file pw --ca ca.pem --json && session
holdfast person add sigrid --display-name "Sigrid Nygård" --role member --password-file pw --json

## the machine's host name
curl https://kaldvik-1:7443/ca.pem

## own format
holdfast person import people.csv --json
accounts new-

## column sAMAccountName
holdfast person import account-column.csv --json
accounts 'Anna Berg'

## column username
holdfast person import username-column.csv --json
accounts 'Jonas Lie'

## column Rolle
holdfast person import rolle.csv --json
accounts kroth && accounts lwolf

## name of 3 words
holdfast person import three-words.csv --json
accounts meng && accounts gate
