# The shell of a scenario: its environment, and the functions that cases use.
if [ $$ != 1 ]; then
  echo 'This file changes mounts and the network, so it runs only in the namespaces of scenarios.ts.' >&2
  exit 1
fi

set -e
hash curl hostname ip jq logger npm openssl python3 snmptrap zstd
# Hides the machine's sockets, and gives every run the same paths and disk size.
mount -t tmpfs -o size=16g replay /run
# libfaketime names its shared memory after process ids, which repeat in each namespace.
mount -t tmpfs replay /dev/shm
mkdir -p /run/{tmp,step,replay/{manual,media/{usb,stick},srv,var/lib}}
cd /run/replay
hostname kaldvik-1
ip link set lo up
ip address add 10.0.1.7/32 dev lo
echo 127.0.0.1 localhost node{1,2} kaldvik-1 tower-1.kaldvik.internal pager.internal logs.example.internal > /run/hosts
mount --bind /run/hosts /etc/hosts
umask 077
cp "$REPLAY"/inputs/* .
printf 'tide tables at dawn' > pw
set +e -o pipefail

export HOME=$PWD TMPDIR=/run/tmp TZ=UTC LANG=C.UTF-8 NODE_ENV=production HOLDFAST_PUBLIC_NAMES=node1,node2
export LD_PRELOAD=$FAKETIME_LIBRARY DONT_FAKE_MONOTONIC=1 FAKETIME_DONT_FAKE_MONOTONIC=1 NO_FAKE_STAT=1
# On a busy machine, an alarm's files would otherwise follow in a second message.
export HOLDFAST_FILES_WAIT=90
export SNMP_PERSISTENT_DIR=/run/tmp MIBS=''
export npm_config_audit=false npm_config_update_notifier=false
NODE=localhost
guard_seconds=90

# Runs a line of a case, and prints its exit code, standard output and standard error.
step() {
  ((SECONDS < authenticated_at + 120)) || reauthenticate &> /dev/null
  eval "$1" < /dev/null > /run/step/out 2> /run/step/err
  printf '%s\0' $? "$(< /run/step/out)" "$(< /run/step/err)"$'\n'
  [ ! -s /run/step/out ] || mv /run/step/out /run/step/last
}

# On a busy machine a scenario outlasts the 5 minutes for which a sign-in permits privileged operations.
reauthenticate() {
  authenticated_at=$SECONDS
  SESSION=$(jq -r .token .config/holdfast/default.json) mutate auth.prove "{\"kind\":\"password\",\"password\":\"$(< pw)\"}"
}

# last FILTER: a value from the latest output.
last() { jq -r "$1" /run/step/last; }

# Turns lines of text into JSON strings, so that they are compared.
text() { jq -Rc .; }

# The first 3 bytes of a file, which show a byte order mark.
first_bytes() { od -An -tx1 -N3 "$1" | text; }

# The rows of a CSV text as objects. A byte order mark stays in the first key.
csv_rows() { python3 -c 'import csv, json, sys; [print(json.dumps(row)) for row in csv.DictReader(sys.stdin)]'; }

# retry COMMAND...: repeats the command until it succeeds, and prints the output of the last attempt.
# The pause grows from 0.1 to 0.9 s, because each attempt costs about 0.2 s of processor time.
retry() {
  local deadline=$((SECONDS + guard_seconds)) tenths=0 output code
  until output=$("$@" 2> /run/step/retry); code=$?; ((code == 0 || SECONDS > deadline)); do
    sleep "0.$((tenths < 9 ? ++tenths : tenths))"
  done
  cat /run/step/retry >&2
  printf %s "${output:+$output$'\n'}"
  return $code
}

# eventually CONDITION COMMAND...: repeats the command until the array of its output lines meets the jq condition.
eventually() { retry meets "$@"; }
meets() { "${@:2}" | jq -cs ".[], if $1 then empty else error(\"the condition is not met\") end"; }

# background COMMAND...: sets $PID, and writes the command's output to the file $LOG.
background() {
  LOG=$(mktemp)
  "$@" > "$LOG" 2> "$LOG.err" &
  PID=$!
}

# Ends the scenario with the output of the latest background command.
abort() { echo "$1: $(cat "$LOG" "$LOG.err")" >&3; exit 1; }
exec 3>&2

# stop [PID]
stop() { kill "${1:-$PID}" && { wait "${1:-$PID}" || true; }; }

# follow COUNT COMMAND...: the first lines of a command that does not end by itself.
follow() {
  local PID LOG
  background "${@:2}"
  eventually "length >= $1" head -n "$1" "$LOG" && stop
}

# start holdfast serve ...: waits until the node serves, sets $NODE_PID, and saves its CA as ca.pem.
start() {
  background "$@"
  NODE_PID=$PID
  retry grep -q 'CA fingerprint' "$LOG" "$LOG.err" || abort "$* did not start"
  command curl -fsSk -o ca.pem "$(grep -ohP -m1 'serves \Khttps://localhost[:\d]*' "$LOG" "$LOG.err")/ca.pem"
}

# facility [SERVE FLAG...]: starts a new node, and signs in its owner.
facility() {
  holdfast init --data srv/holdfast --facility Kaldvik --node kaldvik-1 --admin ingrid --admin-password-file pw > /dev/null &&
    start holdfast serve --data srv/holdfast --port 7443 "$@" &&
    holdfast login --url https://localhost:7443 --user ingrid --password-file pw --ca ca.pem > /dev/null && session > /dev/null
}

# Prints the status and, if it is JSON, the body. The file `body` keeps the body.
curl() {
  local status
  : > body
  status=$(command curl -sS --cacert ca.pem -o body -w '%{http_code}' "$@") || return
  jq -Rsc "{status: $status} + (try {body: fromjson} catch {})" body
}

# integrity URL: the hash that an npm lock file stores.
integrity() { curl "$1" > /dev/null && openssl dgst -sha512 -binary body | base64 -w0 | text; }

# query|mutate PROCEDURE [INPUT]: calls the API with the owner's session.
query() { call "$1" -G --data-urlencode "input=${2:-"{}"}"; }
mutate() { call "$1" --json "${2:-"{}"}"; }
call() {
  command curl -sS --fail-with-body --cacert ca.pem ${SESSION:+-H "Authorization: Bearer $SESSION"} "${@:2}" \
    "https://localhost:7443/trpc/$1" | jq -c '.error // .result.data'
}
session() { SESSION=$(SESSION='' mutate auth.login "{\"name\":\"ingrid\",\"password\":\"$(< pw)\"}" | jq -er .token) && export SESSION; }

# people NAME...: adds members with the password in the file pw.
people() {
  local name
  for name; do
    mutate people.add "{\"name\":\"$name\",\"displayName\":\"${name^}\",\"role\":\"member\",\"password\":\"$(< pw)\",\"mustChange\":false}" |
      jq -c 'if .id then {id, name} else . end' || return
  done
}

# accounts [TEXT]: the stored accounts.
accounts() { query people.list "{\"text\":\"$1\"}" | jq -c '.rows[] | {name, displayName, role, kind, status}'; }

# messages CHANNEL [AFTER]: the stored entries. The priority is explicit, so that a raised one is not just an added field.
messages() { holdfast tail "$1" --since "${2:-0}" --no-follow --json | jq -c '.priority //= "normal"'; }

# entries CHANNEL AFTER: like `messages`, but through the API, which needs less processor time.
entries() { query messages.page "{\"channel\":\"$1\",\"after\":$2}" | jq -c '.entries[] | .priority //= "normal"'; }

# hook CHANNEL: creates a channel, and sets $URL to a webhook for it.
hook() {
  mutate channels.create "{\"name\":\"$1\",\"kind\":\"group\"}" > /dev/null && URL=$(holdfast webhook create "$1" --json | jq -er .url)
}

# Filters a timeline to the events that the state machine records itself. Nodes report the others, such as rings, with a delay.
timeline_steps() { jq -c 'select(.event | IN("opened", "escalated", "acknowledged", "all-clear", "ended"))'; }

# frames CHANNEL FILE...: see frames.ts.
frames() { node "$REPLAY/sandbox/frames.ts" "$@"; }

# fill CHANNEL COUNT: sends numbered messages. Notices count too, so that the last message has the sequence number COUNT.
fill() {
  local notices
  notices=$(messages "$1" | jq -s 'map(select(.kind == "notice")) | length')
  jq -nc "[range($notices + 1; $2 + 1) | {t: \"send\", channel: \"CHANNEL\", id: \"$1-\(.)\", body: \"Message \(.)\"}]" > fill.json &&
    frames "$1" fill.json > /dev/null
}

# age -d -i KEY_FILE, through the library of age's author.
age() { node "$REPLAY/sandbox/age.ts" "$3"; }

# servers [identity]: see servers.ts.
servers() {
  local PID LOG
  background node "$REPLAY/sandbox/servers.ts" "$@"
  retry test -s servers.env && source servers.env || abort 'The servers did not start'
}

# site_pki CSR: a CA (root.pem, issuing.cer) signs the request as chat.cer, and issues fullchain.pem with key.pem, and wildcard.pfx.
site_pki() (
  new() { openssl req -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 365 -x509 "$@"; }
  server() { new -CA issuing.cer -CAkey issuing.key -subj "/CN=$1" -addext "subjectAltName=DNS:$1" -addext basicConstraints=CA:false -keyout "$2"; }
  new -subj /CN=Root -keyout root.key -out root.pem &&
    new -subj /CN=Issuing -CA root.pem -CAkey root.key -keyout issuing.key -out issuing.cer &&
    openssl x509 -req -in "$1" -CA issuing.cer -CAkey issuing.key -days 365 -copy_extensions copy -out chat.cer &&
    server chat.example.org key.pem | cat - issuing.cer > fullchain.pem &&
    server '*.example.org' wildcard.key > wildcard.pem &&
    openssl pkcs12 -export -in wildcard.pem -inkey wildcard.key -certfile issuing.cer -passout pass: -out wildcard.pfx
)

# The series of a Prometheus text, as the keys of an object.
series() { grep '^holdfast_' | sed -E 's/ [^ ]+$//; s/"//g; s/version=[^,}]*/version/' | jq -Rnc '[inputs | {(.): true}] | add'; }
