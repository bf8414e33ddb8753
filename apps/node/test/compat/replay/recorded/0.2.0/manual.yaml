# Recorded from release 0.2.0 by `npm run release:replay`. Do not edit.

- page: README.md
  kind: sh
  text: npm start
- page: README.md
  kind: sh
  text: npm test
- page: README.md
  kind: sh
  text: holdfast init --data /srv/holdfast --facility Kaldvik --node tower-1 --admin ingrid --admin-password-file pw
- page: README.md
  kind: sh
  text: holdfast serve --data /srv/holdfast --port 7443
- page: README.md
  kind: sh
  text: holdfast login --url https://tower-1.kaldvik.internal:7443 --user ingrid
- page: README.md
  kind: sh
  text: holdfast person add sigrid --role member
- page: README.md
  kind: sh
  text: holdfast channel create traffic --kind group --members sigrid,haakon
- page: README.md
  kind: sh
  text: holdfast send traffic "Aurelia Star abeam the fairway buoy"
- page: README.md
  kind: sh
  text: holdfast send @sigrid "Do you have a moment?"
- page: README.md
  kind: sh
  text: holdfast tail traffic --since 100
- page: README.md
  kind: sh
  text: holdfast who
- page: README.md
  kind: sh
  text: holdfast device list
- page: README.md
  kind: sh
  text: holdfast audit verify
- page: README.md
  kind: sh
  text: holdfast doctor --data /srv/holdfast
- page: docs/concepts/audit.md
  kind: sh
  text: holdfast audit checkpoint > checkpoint-2026-03-01.txt
- page: docs/concepts/audit.md
  kind: sh
  text: holdfast audit verify --against checkpoint-2026-03-01.txt
- page: docs/concepts/audit.md
  kind: sh
  text: holdfast audit verify --against https://node2:7443
- page: docs/concepts/audit.md
  kind: sh
  text: holdfast audit prove 4711 --out event-4711.json
- page: docs/concepts/audit.md
  kind: sh
  text: holdfast audit check-proof event-4711.json --keys keys.txt
- page: docs/concepts/programs.md
  kind: sh
  text: holdfast token create gate-4 --channels traffic,alarms --can read,post --json
- page: docs/concepts/programs.md
  kind: sh
  text: holdfast token create wall-2 --channels alarms --can read --from 10.0.1.0/24 --expires 1y
- page: docs/concepts/programs.md
  kind: sh
  text: holdfast token list
- page: docs/concepts/programs.md
  kind: sh
  text: holdfast token rotate gate-4 --overlap 7d
- page: docs/concepts/programs.md
  kind: sh
  text: holdfast token revoke gate-4
- page: docs/concepts/programs.md
  kind: sh
  text: holdfast webhook create alarms --json
- page: docs/concepts/programs.md
  kind: sh
  text: curl --cacert ca.pem -d 'Pump 3 is hot' URL
- page: docs/concepts/programs.md
  kind: sh
  text: curl --cacert ca.pem -d 'Pump 3 is hot' "URL?priority=urgent&id=pump3-1714" --retry 10 --retry-all-errors
- page: docs/concepts/programs.md
  kind: sh
  text: "curl --cacert ca.pem -H 'Content-Type: application/json' -d '{\"text\": \"Gate 4 is open\", \"priority\": \"high\"}' URL"
- page: docs/concepts/programs.md
  kind: json
  file: manual/programs-3.json
  text: |
    {"channel":{"id":"c_…","name":"alarms"},"seq":17,"from":{"id":"p_…","name":"Pump station"},"at":1798041276959,"text":"Pump 3 is hot","priority":"urgent"}
- page: docs/concepts/programs.md
  kind: sh
  text: holdfast serve … --syslog-port 5514 --snmp-port 1162 --smtp-port 2525 --mqtt-port 1883
- page: docs/concepts/programs.md
  kind: sh
  text: holdfast token create ups-2 --channels alarms --can post,device --from 10.0.1.7
- page: docs/concepts/roles.md
  kind: sh
  text: holdfast grant create set-role anna operator --days 30
- page: docs/concepts/roles.md
  kind: sh
  text: holdfast grant use --code-file code.txt
- page: docs/concepts/roles.md
  kind: sh
  text: holdfast grant list
- page: docs/concepts/roles.md
  kind: sh
  text: holdfast grant revoke ID
- page: docs/internals/client.md
  kind: ts
  file: manual/client-1.ts
  text: |
    import { NodeList } from '@holdfast/api/client/node-list'

    const nodes = new NodeList(['https://node1:7443'], { discover: async () => ['https://10.0.0.3:7443'] })
- page: docs/internals/client.md
  kind: ts
  file: manual/client-2.ts
  text: |
    const api = createApi({ urls, token, deviceKey, fetch: createNodeFetch({ ca }) })
    const { rows } = await api.people.list.query({ text: 'ann' })
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup key create --out /media/usb/holdfast-recovery.key
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup schedule 02:30 --keep 14
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup create
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup list
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup status
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup verify FILE
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup verify FILE --key-file holdfast-recovery.key
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup restore FILE --data /srv/holdfast --key-file holdfast-recovery.key
- page: docs/operating/backup.md
  kind: sh
  text: holdfast serve --data /srv/holdfast --port 7443
- page: docs/operating/backup.md
  kind: sh
  text: bytes=$(grep -a -m 1 '^sha256 ' FILE | cut -d ' ' -f 3 | sed 's/^0*//')
- page: docs/operating/backup.md
  kind: sh
  text: head -c "$bytes" FILE | tail -n +3 | age -d -i holdfast-recovery.key | zstd -d | tar -x
- page: docs/operating/cluster.md
  kind: sh
  text: holdfast cluster create --address 10.0.0.1
- page: docs/operating/cluster.md
  kind: sh
  text: holdfast cluster invite
- page: docs/operating/cluster.md
  kind: sh
  text: holdfast cluster join --data /srv/holdfast --node kaldvik-2 --address 10.0.0.2
- page: docs/operating/cluster.md
  kind: sh
  text: holdfast serve --data /srv/holdfast
- page: docs/operating/cluster.md
  kind: sh
  text: holdfast cluster leave --url https://kaldvik-3.kaldvik.internal:7443
- page: docs/operating/cluster.md
  kind: sh
  text: holdfast cluster remove kaldvik-3
- page: docs/operating/cluster.md
  kind: sh
  text: holdfast cluster address 10.0.1.2 --url https://10.0.1.2:7443
- page: docs/operating/containers.md
  kind: sh
  text: npm run appliance:oci
- page: docs/operating/containers.md
  kind: sh
  text: podman load -i holdfast_0.2.0_amd64.oci.tar
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_VERSION=0.2.0
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_PUBLIC_NAMES=chat.example.lan,10.20.0.5
- page: docs/operating/containers.md
  kind: sh
  text: docker compose up -d
- page: docs/operating/containers.md
  kind: sh
  text: docker compose logs holdfast
- page: docs/operating/containers.md
  kind: sh
  text: docker compose run --rm -T holdfast init --data /data --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --admin-password-file - < password-file
- page: docs/operating/containers.md
  kind: sh
  text: sudo podman run -d --name holdfast --restart=always --stop-timeout 60 --read-only --cap-drop=ALL --security-opt=no-new-privileges --env HOLDFAST_PUBLIC_NAMES=chat.example.lan -v holdfast-data:/data -p 443:7443 localhost/holdfast:0.2.0
- page: docs/operating/containers.md
  kind: sh
  text: sudo systemctl enable --now podman-restart
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_VERSION=0.2.0
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_CLUSTER_ADDRESS=kaldvik-2.example.lan
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_PUBLIC_NAMES=chat.example.lan,example.lan
- page: docs/operating/containers.md
  kind: sh
  text: docker compose up -d
- page: docs/operating/containers.md
  kind: sh
  text: docker compose logs holdfast
- page: docs/operating/containers.md
  kind: sh
  text: docker compose -f cluster.yaml up -d
- page: docs/operating/containers.md
  kind: sh
  text: docker compose -f cluster.yaml logs holdfast-1
- page: docs/operating/containers.md
  kind: sh
  text: node1='docker compose -f cluster.yaml exec -e XDG_CONFIG_HOME=/tmp holdfast-1 holdfast'
- page: docs/operating/containers.md
  kind: sh
  text: $node1 login --url https://localhost:7443 --user ingrid
- page: docs/operating/containers.md
  kind: sh
  text: $node1 cluster create
- page: docs/operating/containers.md
  kind: sh
  text: $node1 cluster add holdfast-2:7443 --node holdfast-2 --setup-code-file -
- page: docs/operating/containers.md
  kind: sh
  text: $node1 cluster add holdfast-3:7443 --node holdfast-3 --setup-code-file -
- page: docs/operating/containers.md
  kind: sh
  text: $node1 cluster status
- page: docs/operating/containers.md
  kind: sh
  text: sudo apt-get install haproxy
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_VERSION=0.2.0
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_PUBLIC_NAMES=chat.example.lan,10.20.0.5
- page: docs/operating/containers.md
  kind: sh
  text: export COMPOSE_FILE=services.yaml
- page: docs/operating/containers.md
  kind: sh
  text: sudo install -m 400 -o 10443 /dev/null gateway-code
- page: docs/operating/containers.md
  kind: sh
  text: docker compose run --rm -T log init --data /data --facility "Port of Kaldvik" --node kaldvik --admin ingrid --admin-password-file - < password-file
- page: docs/operating/containers.md
  kind: sh
  text: docker compose up -d
- page: docs/operating/containers.md
  kind: sh
  text: holdfast='docker compose exec -e XDG_CONFIG_HOME=/tmp log holdfast'
- page: docs/operating/containers.md
  kind: sh
  text: $holdfast login --url https://localhost:7443 --user ingrid
- page: docs/operating/containers.md
  kind: sh
  text: $holdfast grant create gateway --uses 100 --days 366
- page: docs/operating/containers.md
  kind: sh
  text: sudo cp haproxy.cfg /etc/haproxy/haproxy.cfg && sudo systemctl reload haproxy
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge invite pier
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge invite pier --channels harbour,pumps --days 30
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge invite pier --groups crew --days 30
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge join --data /srv/holdfast --node pier
- page: docs/operating/edge.md
  kind: sh
  text: holdfast serve --data /srv/holdfast
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge invite gate --relay
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge status pier
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge line pier --speed 64
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge line pier --files 5000 --marks 100
- page: docs/operating/edge.md
  kind: sh
  text: holdfast courier export /media/stick/pier --data /srv/holdfast
- page: docs/operating/edge.md
  kind: sh
  text: holdfast courier import /media/stick/pier --data /srv/holdfast
- page: docs/operating/edge.md
  kind: sh
  text: holdfast courier import /media/stick/pier --data /srv/holdfast
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge remove pier
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge remove pier --lost
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge remove pier --lost --since 2026-11-20T18:00
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge remove pier --since none
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge list --removed
- page: docs/operating/install-checkout.md
  kind: sh
  text: bin/holdfast init --data /srv/holdfast --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --admin-password-file pw
- page: docs/operating/install-checkout.md
  kind: sh
  text: bin/holdfast serve --data /srv/holdfast --port 7443
- page: docs/operating/install-debian.md
  kind: sh
  text: npm run appliance:deb
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo apt install ./holdfast_0.2.0_amd64.deb
- page: docs/operating/install-debian.md
  kind: sh
  text: journalctl -u holdfast -o cat
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo systemctl stop holdfast
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo -u holdfast holdfast init --data /var/lib/holdfast --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo systemctl start holdfast
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo systemctl enable holdfast-443.socket
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo systemctl stop holdfast
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo systemctl start holdfast-443.socket holdfast
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo systemctl edit holdfast
- page: docs/operating/install.md
  kind: sh
  text: sha256sum --check --ignore-missing SHA256SUMS
- page: docs/operating/install.md
  kind: sh
  text: openssl cms -verify -binary -inform DER -in SHA256SUMS.sig -content SHA256SUMS -CAfile release-ca.pem -purpose any -out /dev/null
- page: docs/operating/install.md
  kind: sh
  text: qm create 120 --name holdfast --memory 2048 --cores 2 --net0 virtio,bridge=vmbr0 --serial0 socket --ostype l26
- page: docs/operating/install.md
  kind: sh
  text: qm importdisk 120 holdfast-VERSION.qcow2 local-lvm
- page: docs/operating/install.md
  kind: sh
  text: qm set 120 --scsihw virtio-scsi-pci --scsi0 local-lvm:vm-120-disk-0 --boot order=scsi0
- page: docs/operating/install.md
  kind: sh
  text: qm start 120
- page: docs/operating/install.md
  kind: sh
  text: virt-install --name holdfast --memory 2048 --vcpus 2 --import --osinfo generic --disk holdfast-VERSION.qcow2,bus=virtio --network bridge=br0,model=virtio
- page: docs/operating/install.md
  kind: text
  file: manual/install-4.text
  text: |
    Holdfast 0.1.0, slot A on holdfast-461d

      State           serving
      Address         https://10.0.0.5/
      CA fingerprint  0F:65:A6:56:DC:67:5A:C5:DB:84:15:B7:2C:14:DF:C5
                      67:04:6B:E4:60:30:D5:6B:9B:18:01:90:C0:85:69:B3
      Set-up code     FAE4-XX9Z

      Open the address in a browser, compare the fingerprint, enter the code.

      [1] Network   [2] Restart   [3] Check and recover   [4] Factory reset
      [5] Backups
- page: docs/operating/install.md
  kind: json
  file: manual/install-5.json
  text: |
    { "facility": "Port of Kaldvik", "nodeName": "kaldvik-1", "owner": "ingrid", "password": "…",
      "network": { "address": "10.0.0.5/24", "gateway": "10.0.0.1", "ntp": ["10.0.0.2"] } }
- page: docs/operating/install.md
  kind: json
  file: manual/install-6.json
  text: |
    { "join": "HF1-…", "nodeName": "kaldvik-2", "network": { "address": "10.0.0.6/24" } }
- page: docs/operating/install.md
  kind: sh
  text: (umask 077; printf 'io.systemd.credential:holdfast.setup=%s' "$(cat setup.json)" >/root/holdfast.smbios)
- page: docs/operating/kubernetes.md
  kind: sh
  text: npm run appliance:oci
- page: docs/operating/kubernetes.md
  kind: sh
  text: npm run appliance:chart
- page: docs/operating/kubernetes.md
  kind: sh
  text: skopeo copy oci-archive:holdfast_0.1.0_amd64.oci.tar docker://registry.example.lan/holdfast:0.1.0
- page: docs/operating/kubernetes.md
  kind: sh
  text: ctr -n k8s.io images import --base-name localhost/holdfast --digests holdfast_0.1.0_amd64.oci.tar
- page: docs/operating/kubernetes.md
  kind: sh
  text: podman load -i holdfast_0.1.0_amd64.oci.tar
- page: docs/operating/kubernetes.md
  kind: sh
  text: helm install holdfast holdfast-chart-0.1.0.tgz --namespace holdfast --create-namespace --set replicas=3 --set 'publicNames={chat.example.lan}' --set service.type=LoadBalancer
- page: docs/operating/kubernetes.md
  kind: yaml
  file: manual/kubernetes-5.yaml
  text: |
    networkPolicy:
      dns:
        peers:
          - namespaceSelector: { matchLabels: { kubernetes.io/metadata.name: openshift-dns } }
        port: 5353
- page: docs/operating/kubernetes.md
  kind: sh
  text: holdfast grant create gateway --uses 1000 --days 366
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast create secret generic gateway-code --from-file=gateway-code=FILE
- page: docs/operating/kubernetes.md
  kind: sh
  text: helm upgrade holdfast holdfast-chart-0.1.0.tgz -n holdfast --reset-then-reuse-values --set gateways.enabled=true --set gateways.existingSecret=gateway-code
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast patch pvc data-holdfast-0 -p '{"spec":{"resources":{"requests":{"storage":"20Gi"}}}}'
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast get pvc
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast delete statefulset holdfast --cascade=orphan
- page: docs/operating/kubernetes.md
  kind: sh
  text: helm upgrade holdfast holdfast-chart-0.1.0.tgz -n holdfast --reset-then-reuse-values --set persistence.size=20Gi
- page: docs/operating/kubernetes.md
  kind: sh
  text: podman run --rm --network none -v "$PWD":/media localhost/holdfast:0.1.0 update unpack /media/holdfast-0.2.0.raucb --to /media --kind oci chart
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast delete pvc data-holdfast-2 --wait=false
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast delete pod holdfast-2
- page: docs/operating/malware.md
  kind: sh
  text: sudo apt install clamav-daemon
- page: docs/operating/malware.md
  kind: sh
  text: sudo holdfast signatures /media/stick
- page: docs/operating/malware.md
  kind: sh
  text: sudo holdfast signatures holdfast-0.2.0.raucb
- page: docs/operating/malware.md
  kind: sh
  text: sudo systemctl restart clamav-daemon.socket clamav-daemon
- page: docs/operating/names.md
  kind: sh
  text: holdfast discovery dns
- page: docs/operating/names.md
  kind: sh
  text: holdfast discovery dns --format dnsmasq
- page: docs/operating/names.md
  kind: sh
  text: holdfast discovery dns --format windows
- page: docs/operating/names.md
  kind: sh
  text: holdfast ca replace --domain harbour.internal --permit chat.example.org --days 90
- page: docs/operating/names.md
  kind: sh
  text: holdfast ca status
- page: docs/operating/names.md
  kind: sh
  text: holdfast ca end 30
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person add sigrid --display-name "Sigrid Nygård" --role member --password-file pw
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person import people.csv
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person suspend viktor
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person resume viktor
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person unlock viktor
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person set-password claire --password-file pw
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person confirm claire
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person set-role luis helpdesk
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person erase intern
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast settings set factorRules '{"owner":"passkey","security":"passkey","helpdesk":"factor"}'
- page: docs/operating/people-and-devices.md
  kind: sh
  text: sudo holdfast recovery-codes owner ingrid --data /var/lib/holdfast --port 443
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast device list --status pending
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast device approve d_0mwtg51wza2cp9yreldd
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast device revoke d_0mwtg51wza2cp9yreldd
- page: docs/operating/update.md
  kind: sh
  text: sudo holdfast update check holdfast-0.2.0.raucb
- page: docs/operating/update.md
  kind: sh
  text: sudo holdfast update install holdfast-0.2.0.raucb
- page: docs/operating/update.md
  kind: sh
  text: holdfast update cluster holdfast-0.2.0.raucb
- page: docs/operating/update.md
  kind: sh
  text: holdfast update stop
- page: docs/operating/update.md
  kind: sh
  text: podman run --rm --network none -v "$PWD":/media localhost/holdfast:0.1.0 update unpack /media/holdfast-0.2.0.raucb --to /media
- page: docs/operating/update.md
  kind: sh
  text: podman load -i holdfast_0.2.0_amd64.oci.tar
- page: docs/operating/update.md
  kind: sh
  text: sed -i 's/^HOLDFAST_VERSION=.*/HOLDFAST_VERSION=0.2.0/' .env
- page: docs/operating/update.md
  kind: sh
  text: docker compose up -d
- page: docs/operating/update.md
  kind: sh
  text: docker compose exec holdfast holdfast health
- page: docs/operating/update.md
  kind: sh
  text: npm run appliance:image
- page: docs/operating/update.md
  kind: sh
  text: npm run appliance:deb
- page: docs/operating/update.md
  kind: sh
  text: npm run appliance:oci
- page: docs/operating/update.md
  kind: sh
  text: npm run appliance:chart
- page: docs/operating/update.md
  kind: sh
  text: npm run appliance:bundle
- page: docs/operating/update.md
  kind: sh
  text: npm run appliance:withdraw
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-1.json
  text: |
    [{"t":"send","channel":"c_0mwtg53ns30my7ucoj1u","id":"01M84HVJX39PSMD9WMRA2S6FQ3","body":"Gate 4 is open"},{"t":"mark","channel":"c_0mwtg53ns30my7ucoj1u","read":17}]
- page: docs/reference/client-protocol.md
  kind: text
  file: manual/client-protocol-2.text
  text: |2
                open            hello           auth / ready            sync / synced
     connecting ────▶ greeting ────▶ authenticating ────▶ syncing ────────────▶ live
         ▲                │                │                  ▲                   │
         │                └── lost ────────┴── lost ──────────┼──── lost ─────────┤
         │ back-off                                           └──── resync ───────┘
      waiting ◀───────────────────────────────────────────────────────────────────
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-3.json
  text: |
    {"t":"notice","level":"warning","code":"home","message":"This site is cut off from home. What you write waits here, and is sent when the line is back.","home":{"isConnected":false,"since":1795449270000,"waiting":3,"signInUntil":1795708470000}}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-4.json
  text: |
    {"t":"pending","channel":"c_0mwtg53ns30my7ucoj1u","id":"01M84HVJX39PSMD9WMRA2S6FQ3","from":"p_0mwtg4mix5fwox1qkt8b","at":1795449277352,"kind":"text","body":"Gate 4 is open"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-5.json
  text: |
    {"t":"hello","protocol":1,"node":"n_0mwtg4mg10bshvybempb","nodeName":"n1","facility":"Test Hall","nonce":"q1mBDkPpXwNf9ZkS0v3uY2aT","version":"0.1.0","at":1795449276959}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-6.json
  text: |
    {"t":"auth","token":"YCs_9UB6C0pzRmfHSxxvFELLJEE-bIjMZOk7AQRNvks","client":"ward-display/2.1"}
- page: docs/reference/client-protocol.md
  kind: json call auth.login
  file: manual/client-protocol-7.json
  text: |
    {"name":"ward-display","password":"correct horse battery"}
- page: docs/reference/client-protocol.md
  kind: json answer
  file: manual/client-protocol-8.json
  text: |
    {"result":{"data":{"sessionId":"s_0mwtgd9rbgc6q4z49rs8","person":{"id":"p_0mwtg4mix5fwox1qkt8b","name":"ward-display","displayName":"Ward display","role":"member"},"mustChange":false,"deviceId":null,"deviceStatus":null,"expiresAt":1798041276959,"token":"YCs_9UB6C0pzRmfHSxxvFELLJEE-bIjMZOk7AQRNvks"}}}
- page: docs/reference/client-protocol.md
  kind: json refusal
  file: manual/client-protocol-9.json
  text: |
    {"error":{"message":"Name or password is wrong.","code":-32001,"data":{"code":"UNAUTHORIZED","httpStatus":401,"path":"auth.login","holdfast":"wrong-credentials","retryAfterMs":null}}}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-10.json
  text: |
    {"t":"ready","person":{"id":"p_0mwtg4mix5fwox1qkt8b","name":"ada","displayName":"Ada","role":"owner"},"session":"s_0mwtgd9rbgc6q4z49rs8","device":"d_0mwtg51wza2cp9yreldd","channels":[{"id":"c_0mwtg53ns30my7ucoj1u","name":"ops","kind":"group","topic":"","head":17,"floor":1,"delivered":17,"read":12,"unread":3,"archived":false,"mayPost":true},{"id":"c_0mwtg559scjofklexnqx","name":null,"kind":"direct","topic":"","head":1,"floor":1,"delivered":0,"read":0,"unread":1,"archived":false,"mayPost":true,"peer":{"id":"p_0mwtg53351mpsmsegcrj","name":"bob","displayName":"Bob"}}],"at":1795449277352,"quorum":true,"branch":"r3.e.bM3kW0xQ.tY0w.9Fbc"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-11.json
  text: |
    {"t":"sync","id":1,"since":{"c_0mwtg53ns30my7ucoj1u":15,"c_0mwtg559scjofklexnqx":0}}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-12.json
  text: |
    [{"t":"page","channel":"c_0mwtg53ns30my7ucoj1u","entries":[{"channel":"c_0mwtg53ns30my7ucoj1u","seq":16,"id":"a-1","from":"p_0mwtg53351mpsmsegcrj","at":1795449270000,"kind":"text","body":"Ready"},{"channel":"c_0mwtg53ns30my7ucoj1u","seq":17,"id":"a-2","from":"p_0mwtg53351mpsmsegcrj","at":1795449271000,"kind":"text","body":"Go","priority":"urgent","target":15}],"floor":1,"head":17,"more":false},{"t":"synced","id":1}]
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-13.json
  text: |
    {"t":"history","id":7,"channel":"c_0mwtg53ns30my7ucoj1u","after":15,"limit":200}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-14.json
  text: |
    {"t":"resync","reason":"This connection was too slow for what came; ask again for what is missing."}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-15.json
  text: |
    {"t":"ready","person":{"id":"p_0mwtg4mix5fwox1qkt8b","name":"ada","displayName":"Ada","role":"owner"},"session":"s_0mwtgd9rbgc6q4z49rs8","device":null,"channels":[{"id":"c_0mwtg53ns30my7ucoj1u","name":"ops","kind":"group","topic":"","head":19,"floor":1,"delivered":12,"read":12,"unread":3,"archived":false,"mayPost":true,"shared":14}],"at":1795449277352,"quorum":true,"branch":"r4.e.Zc81nPq_.Jd4x.tY0w.9Fbc"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-16.json
  text: |
    {"t":"branch","branch":"r4.e.Zc81nPq_.Jd4x.tY0w.9Fbc"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-17.json
  text: |
    {"t":"entry","channel":"c_0mwtg53ns30my7ucoj1u","seq":18,"id":"01M84HVJX39PSMD9WMRA2S6FQ3","from":"p_0mwtg4mix5fwox1qkt8b","at":1795449277352,"kind":"text","body":"Gate 4 is open"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-18.json
  text: |
    [{"t":"edit","channel":"c_0mwtg53ns30my7ucoj1u","id":"e-1","seq":18,"body":"Gate 5 is open"},{"t":"delete","channel":"c_0mwtg53ns30my7ucoj1u","id":"d-1","seq":16}]
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-19.json
  text: |
    {"t":"ack","id":"01M84HVJX39PSMD9WMRA2S6FQ3","channel":"c_0mwtg53ns30my7ucoj1u","seq":18,"at":1795449277352}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-20.json
  text: |
    {"t":"sign","id":"01M84HVJX39PSMD9WMRA2S6FQ3","proof":"eyJ0eXAiOiJkcG9wK2p3dCJ9.eyJodG0iOiJQT1NUIn0.c2lnbmF0dXJl"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-21.json
  text: |
    {"t":"error","code":"rate-limited","message":"You send more than one person may; the node reads on in 2 s, and nothing is lost.","retryAfterMs":1800}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-22.json
  text: |
    {"t":"mark","channel":"c_0mwtg53ns30my7ucoj1u","delivered":18,"read":17}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-23.json
  text: |
    {"t":"marks","channel":"c_0mwtg53ns30my7ucoj1u","person":"p_0mwtg53351mpsmsegcrj","delivered":18,"read":17}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-24.json
  text: |
    [{"t":"channel","change":"added","channel":{"id":"c_0mwtg559scjofklexnqx","name":null,"kind":"direct","topic":"","head":0,"floor":1,"delivered":0,"read":0,"unread":0,"archived":false,"mayPost":true,"peer":{"id":"p_0mwtg53351mpsmsegcrj","name":"bob","displayName":"Bob"}}},{"t":"channel","change":"removed","channel":{"id":"c_0mwtg53ns30my7ucoj1u"}}]
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-25.json
  text: |
    [{"t":"watch","presence":true},{"t":"presence","state":"away"}]
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-26.json
  text: |
    {"t":"presence","people":[{"person":"p_0mwtg53351mpsmsegcrj","state":"online","lastSeenAt":1795449277352,"devices":[{"id":"d_0mwtg51wza2cp9yreldd","name":"Ward tablet","platform":"android","state":"online","site":"main","since":1795449270000}]}]}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-27.json
  text: |
    {"t":"typing","channel":"c_0mwtg53ns30my7ucoj1u"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-28.json
  text: |
    {"t":"typing","channel":"c_0mwtg53ns30my7ucoj1u","person":"p_0mwtg53351mpsmsegcrj"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-29.json
  text: |
    {"t":"ping","id":1}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-30.json
  text: |
    {"t":"pong","id":1}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-31.json
  text: |
    {"t":"notice","level":"alert","code":"disk","message":"The disk is full: messages are refused until there is room."}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-32.json
  text: |
    {"t":"error","code":"not-member","message":"You are not a member of this channel.","id":"01M84HVJX39PSMD9WMRA2S6FQ3"}
- page: docs/reference/discovery.md
  kind: text
  file: manual/discovery-1.text
  text: |
    _holdfast._tcp.local                            PTR  hall-a-1 (0042b580)._holdfast._tcp.local
    hall-a-1 (0042b580)._holdfast._tcp.local        SRV  0 0 7443 holdfast-0042b580be25b19d.local
    holdfast-0042b580be25b19d.local                 A    10.77.0.2
- page: docs/reference/discovery.md
  kind: text
  file: manual/discovery-2.text
  text: |
    HOLDFAST/1 beacon <signature>\n
    {"id":"n_…","name":"hall-a-1","facility":"…","port":7443, …}
- page: docs/reference/discovery.md
  kind: text
  file: manual/discovery-3.text
  text: |
    HOLDFAST/1 query\n
    {"nonce":"<16 to 32 characters of A-Z a-z 0-9 _ ->"}
- page: docs/reference/sdk.md
  kind: sh
  text: npm install --cafile ca.pem https://NODE:7443/sdk/holdfast-client-VERSION.tgz
- page: docs/reference/sdk.md
  kind: sh
  text: holdfast token create bot --channels alarms --can read,post
- page: docs/reference/sdk.md
  kind: ts
  file: manual/sdk-2.ts
  text: |
    import { readFileSync } from 'node:fs'
    import { connect, fileStore } from '@holdfast/client'

    const holdfast = await connect({
      url: 'https://node1:7443',
      ca: readFileSync('ca.pem', 'utf8'),
      token: readFileSync('token', 'utf8').trim(),
      store: fileStore('bot.state'),
    })
    holdfast.onMessage(/^status\?/, (message) => message.reply('All pumps run.'))
    await holdfast.send('alarms', 'The bot is here.', { priority: 'high' })
- page: docs/reference/sdk.md
  kind: ts
  file: manual/sdk-3.ts
  text: |
    import { openAsBlob } from 'node:fs'

    const picture = await holdfast.upload(await openAsBlob('gate.jpg'), { name: 'gate.jpg', type: 'image/jpeg' })
    await holdfast.send('alarms', 'Somebody is at gate 4', { files: [picture] })
- page: docs/reference/sdk.md
  kind: html
  file: manual/sdk-4.html
  text: |
    <ul id="list"></ul>
    <script type="module">
      import { connect } from 'https://node1:7443/sdk/holdfast-client-VERSION.js'
      const holdfast = await connect({ url: 'https://node1:7443', token: 'hf_…', begin: 'oldest' })
      holdfast.onEntry(({ text, from }) => list.append(Object.assign(document.createElement('li'), { textContent: `${from.name}: ${text}` })))
    </script>
- page: docs/reference/sdk.md
  kind: python
  file: manual/sdk-5.python
  text: |
    import holdfast

    client = holdfast.Client("https://node1:7443", token=open("token").read(), ca="ca.pem", state="bot.json")
    client.send("alarms", "Pump 3 is hot", priority="urgent")
    client.send("alarms", "Somebody is at gate 4", files=[client.upload("gate.jpg")])
    for message in client.messages():
        if message.text == "status?":
            message.reply("All pumps run.")
- page: examples/alarm.sh
  kind: program
  file: manual/alarm.sh
  text: |
    #!/bin/sh
    # Posts an alarm, and does not give up before a node has stored it; it is there once, however often it was sent.
    #   alarm.sh "Pump 3 is hot" URL          where URL is from: holdfast webhook create alarms
    # The node's /ca.pem lies beside it.
    id="$(uname -n)-$$-$(date +%s)"
    curl --silent --show-error --cacert ca.pem --retry 10000 --retry-all-errors --retry-delay 1 --connect-timeout 2 --max-time 10 \
      --data-binary "$1" "$2?priority=urgent&id=$id" | grep '"seq"'
- page: examples/bot.js
  kind: program
  file: manual/bot.js
  text: |
    // Answers "ping …" with "pong …", each once, whatever happens to it or to the node.
    //   npm install --cafile ca.pem https://NODE:7443/sdk/holdfast-client-VERSION.tgz
    //   holdfast token create ponger --channels ops --can read,post
    //   node bot.js https://NODE:7443          with the token in the file `token`, and the node's /ca.pem
    import { readFileSync } from 'node:fs'
    import { connect, fileStore } from '@holdfast/client'

    const holdfast = await connect({
      url: process.argv[2],
      ca: readFileSync('ca.pem', 'utf8'),
      token: readFileSync('token', 'utf8').trim(),
      store: fileStore('bot.state'),
    })
    holdfast.onMessage(/^ping (.*)/, (message, [, word]) => message.reply(`pong ${word}`))
    holdfast.onStatus(({ state, error }) => console.log(state, error?.message ?? ''))
    console.log(`${holdfast.name} is in ${holdfast.channels.map(({ name }) => name).join(', ')}`)
- page: examples/bot.py
  kind: program
  file: manual/bot.py
  text: |
    """Answers "ping …" with "pong …", each once. Needs holdfast.py beside it: every node has it at /sdk/holdfast.py.

        holdfast token create ponger --channels ops --can read,post
        python3 bot.py https://NODE:7443          with the token in the file `token`, and the node's /ca.pem
    """
    import sys

    import holdfast

    client = holdfast.Client(sys.argv[1], token=open("token").read(), ca="ca.pem", state="bot.json", begin="oldest")
    for message in client.messages():
        if message.text.startswith("ping "):
            message.reply(f"pong {message.text[5:]}, {message.sender}")
- page: examples/client.py
  kind: program
  file: manual/client.py
  text: |
    #!/usr/bin/python3
    """A small client for Holdfast, written from docs/reference/client-protocol.md alone.

        curl -k https://10.0.0.2:7443/ca.pem | openssl x509 -out ca.pem    # compare: openssl x509 -noout -fingerprint -sha256 -in ca.pem
        client.py login ada --node https://10.0.0.2:7443 --ca ca.pem [--device "Ward display"] < password
        client.py tail                                  # what ada has not read, then what comes
        client.py send ops "Gate 4 is open"

    Needs Python 3.11 and Debian's python3-websockets and python3-cryptography. What it has to remember is in the folder --home.
    With --json it prints frames, one a line; `gap` and `undone` name entries that are no more. It ends with 1 when the nodes refuse
    the person or the message.
    """
    import argparse, asyncio, base64, collections, contextlib, email.utils, getpass, hashlib, itertools, json, os, pathlib
    import random, re, secrets, ssl, sys, time, urllib.error, urllib.parse, urllib.request
    import websockets
    from cryptography.hazmat.primitives import hashes, serialization
    from cryptography.hazmat.primitives.asymmetric import ec, utils

    ELSEWHERE = {"no-quorum", "disk-full"}  # this node can store nothing, another one may
    PASSING = {"busy", "rate-limited", "too-many", "shutting-down"} | ELSEWHERE


    class Refused(Exception):
        def __init__(self, message, code):
            super().__init__(message)
            self.code = code


    def write(path, value):
        """Replaces a file in one step, so that no crash leaves half of it."""
        text = json.dumps(value)
        if path.exists() and path.read_text() == text:
            return
        with path.with_suffix(".new").open("w") as file:
            file.write(text)
            file.flush()
            os.fsync(file.fileno())
        os.replace(file.name, path)


    # Signing in


    def base64url(data):
        return base64.urlsafe_b64encode(data).rstrip(b"=").decode()


    def proof(key, method, url, at, token=None, nonce=None):
        """Shows that this device has its key (DPoP, RFC 9449)."""
        point = key.public_key().public_numbers()
        x, y = (base64url(number.to_bytes(32, "big")) for number in (point.x, point.y))
        header = {"typ": "dpop+jwt", "alg": "ES256", "jwk": {"kty": "EC", "crv": "P-256", "x": x, "y": y}}
        claims = {"htm": method, "htu": url, "iat": int(at), "jti": secrets.token_urlsafe(16)}
        if token:
            claims["ath"] = base64url(hashlib.sha256(token.encode()).digest())
        if nonce:
            claims["nonce"] = nonce
        text = ".".join(base64url(json.dumps(part).encode()) for part in (header, claims))
        r, s = utils.decode_dss_signature(key.sign(text.encode(), ec.ECDSA(hashes.SHA256())))
        return f"{text}.{base64url(r.to_bytes(32, 'big') + s.to_bytes(32, 'big'))}"


    class Api:
        """The procedures of a node. With the `key` of a device the session is bound to it, and each call needs a proof."""

        def __init__(self, node, tls, token=None, key=None, ahead=0):
            self.node, self.tls, self.token, self.key = node, tls, token, key
            self.ahead = ahead  # seconds of the node's clock before ours, which may be wrong

        def proof(self, method, procedure, **more):
            return proof(self.key, method, f"{self.node}/trpc/{procedure}", time.time() + self.ahead, **more)

        def call(self, method, procedure, value=None):
            headers = {"Content-Type": "application/json"}
            if self.token:
                headers["Authorization"] = f"{'DPoP' if self.key else 'Bearer'} {self.token}"
                if self.key:
                    headers["DPoP"] = self.proof(method, procedure, token=self.token)
            text = json.dumps(value or {})
            query, body = (f"?input={urllib.parse.quote(text)}", None) if method == "GET" else ("", text.encode())
            request = urllib.request.Request(f"{self.node}/trpc/{procedure}{query}", body, headers, method=method)
            try:
                with urllib.request.urlopen(request, context=self.tls, timeout=20) as answer:
                    self.ahead = email.utils.parsedate_to_datetime(answer.headers["Date"]).timestamp() - time.time()
                    return json.load(answer)["result"].get("data")
            except urllib.error.HTTPError as refusal:
                error = json.load(refusal)["error"]
                raise Refused(error["message"], error["data"]["holdfast"]) from None

        def login(self, name, password):
            self.token = None
            signed = {"proof": self.proof("POST", "auth.login")} if self.key else {}
            session = self.call("POST", "auth.login", {"name": name, "password": password} | signed)
            if session["mustChange"]:
                raise Refused("Choose a password first, in a browser.", "must-change-password")
            self.token = session["token"]

        def enrol(self, name):
            """Makes a key for this device. From the next login on the session is bound to it."""
            nonce, key = self.call("POST", "devices.challenge")["nonce"], ec.generate_private_key(ec.SECP256R1())
            signed = proof(key, "POST", f"{self.node}/trpc/devices.enrol", time.time() + self.ahead, nonce=nonce)
            device = self.call("POST", "devices.enrol", {"name": name, "platform": sys.platform, "proof": signed})
            if device["status"] == "pending":
                print(f"Waiting until somebody approves {name}.", file=sys.stderr)
            while device["status"] == "pending":
                time.sleep(2)
                device = next(each for each in self.call("GET", "devices.mine") if each["id"] == device["id"])
            self.call("POST", "auth.logout")
            self.key = key


    def login(args):
        password = getpass.getpass() if sys.stdin.isatty() else sys.stdin.readline().rstrip("\r\n")
        ca, pem = pathlib.Path(args.ca).read_text(), None
        api = Api(args.node[0], ssl.create_default_context(cadata=ca))
        api.login(args.name, password)
        if args.device:
            api.enrol(args.device)
            api.login(args.name, password)
            form = serialization.Encoding.PEM, serialization.PrivateFormat.PKCS8, serialization.NoEncryption()
            pem = api.key.private_bytes(*form).decode()
        write(args.home / "session.json", {"nodes": args.node, "ca": ca, "token": api.token, "key": pem})


    # Channels: nothing missed, nothing twice


    def name_of(channel):
        return channel["name"] or channel["peer"]["name"]


    class Channels:
        """How far the program is in each channel. `show` gets the entries; what `ready` and `take` return is to be sent."""

        def __init__(self, show, branch, places):
            self.show, self.branch, self.places = show, branch, places
            self.names, self.unmarked, self.ids = {}, set(), itertools.count(1)

        def ready(self, ready):
            """Goes on at a node, which may be behind the last one, or on another branch of the past."""
            self.heads, self.asked = {}, set()  # newest entries that the node has told of; questions without an answer
            channels, lost = {channel["id"]: channel for channel in ready["channels"]}, {}
            branch = ready.get("branch", self.branch)
            if self.branch not in (None, branch) and not ready.get("whole"):
                for id, place in self.places.items():
                    shared = channels[id]["shared"] if id in channels else 0
                    if shared < place:
                        self.places[id], lost[id] = shared, [shared + 1, place]
                        self.show({"t": "undone", "channel": id, "from": shared + 1, "to": place})
            self.branch = branch
            for channel in channels.values():
                self.know(channel)
            return self.sync(lost)

        def know(self, channel):
            """Begins with what the person has not read, and later where the program was."""
            id = channel["id"]
            self.names[id], self.heads[id] = name_of(channel), max(channel["head"], self.heads.get(id, 0))
            if channel["delivered"] < self.places.setdefault(id, max(channel["read"], channel["floor"] - 1)):
                self.unmarked.add(id)

        def ask(self, **frame):
            self.asked.add(id := next(self.ids))
            return frame | {"id": id}

        def sync(self, lost={}):
            ids, frames = list(self.heads), []
            for start in range(0, len(ids), 1000):
                some = ids[start : start + 1000]
                gone = {id: lost[id] for id in some if id in lost}
                frames.append(self.ask(t="sync", since={id: self.places[id] for id in some}, lost=gone))
            return frames

        def take(self, frame):
            self.asked.discard(frame.get("id"))
            match frame["t"]:
                case "entry":
                    self.entry(frame)
                case "page" if frame["channel"] in self.heads:
                    id, first = frame["channel"], frame["floor"]
                    if self.places[id] + 1 < first:
                        self.show({"t": "gap", "channel": id, "from": self.places[id] + 1, "to": first - 1})
                        self.places[id] = first - 1
                    for entry in frame["entries"]:
                        self.entry({"t": "entry"} | entry)
                    self.heads[id] = max(frame["head"], self.heads[id])
                case "resync":
                    return self.sync()
                case "branch":
                    self.branch = frame["branch"]
                case "channel" if frame["change"] == "removed":
                    self.heads.pop(frame["channel"]["id"], None)
                case "channel":
                    self.know(frame["channel"])
            behind = [id for id, head in self.heads.items() if self.places[id] < head]
            if self.asked or not behind:
                return []
            return [self.ask(t="history", channel=behind[0], after=self.places[behind[0]], limit=200)]

        def entry(self, entry):
            """Shows the next entry. One that comes early is not kept, but asked for when those before it are there."""
            id, seq = entry["channel"], entry["seq"]
            if id in self.heads:
                self.heads[id] = max(seq, self.heads[id])
                if seq == self.places[id] + 1:
                    self.show(entry)
                    self.places[id] = seq
                    self.unmarked.add(id)

        def marks(self):
            some = [self.unmarked.pop() for _ in range(min(200, len(self.unmarked)))]
            return [{"t": "mark", "channel": id, "delivered": self.places[id]} for id in some]


    # Connections


    class Node:
        def __init__(self, url):
            self.url, self.failures, self.retry_at = url, 0, 0

        def failed(self, error):
            print(f"{self.url}: {error or type(error).__name__}", file=sys.stderr)
            self.failures = min(self.failures + 1, 7)
            self.retry_at = time.monotonic() + random.uniform(0, min(30, 0.25 * 2**self.failures))


    class Link:
        """A connection to a node. Frames come alone or in arrays."""

        def __init__(self, node, socket):
            self.node, self.socket, self.frames = node, socket, collections.deque()

        async def send(self, frames):
            if frames:
                await self.socket.send(json.dumps(frames))

        async def receive(self):
            while not self.frames:
                frames = json.loads(await self.socket.recv())
                self.frames.extend(frames if isinstance(frames, list) else [frames])
            frame = self.frames.popleft()
            if frame["t"] == "error" and frame.get("fatal"):
                raise Refused(frame["message"], frame["code"])
            return frame


    class Client:
        """Stays connected to one of the nodes and does its `jobs` there, until one of them has an answer."""

        branch = None

        def __init__(self, home):
            self.path = home / "session.json"
            self.session = json.loads(self.path.read_text())
            pem = self.session["key"]
            self.key = serialization.load_pem_private_key(pem.encode(), None) if pem else None
            self.tls = ssl.create_default_context(cadata=self.session["ca"])
            self.nodes = {url: Node(url) for url in self.session["nodes"]}
            self.stuck = asyncio.Event()  # set while the node can store nothing

        async def run(self):
            better = None
            while True:
                link = better or await self.find(self.nodes.values())
                self.writable(link.quorum)
                for url in link.ready.get("nodes", []):  # for the day when none of those that we know answers
                    self.nodes.setdefault(url, Node(url))
                write(self.path, self.session | {"nodes": list(self.nodes)})
                jobs = [asyncio.create_task(job) for job in (self.move(link), *self.jobs(link))]
                try:
                    done, _ = await asyncio.wait(jobs, return_when=asyncio.FIRST_COMPLETED)
                    better = done.pop().result()
                except (websockets.ConnectionClosed, Refused) as error:
                    better = link.node.failed(error)
                for job in jobs:
                    job.cancel()
                await link.socket.close()
                if isinstance(better, dict):
                    return better

        async def find(self, nodes, quorum=False):
            """Tries the nodes until one lets us in; with `quorum`, until one can store messages too."""
            refusals = 0
            while True:
                node = min(nodes, key=lambda node: node.retry_at)
                await asyncio.sleep(max(0, node.retry_at - time.monotonic()))
                try:
                    link = await self.enter(node)
                    if link.quorum or not quorum:
                        node.failures = 0
                        return link
                    await link.socket.close()
                    node.failed("can store nothing either")
                except (OSError, websockets.WebSocketException, Refused) as error:
                    node.failed(error)
                    refusals += isinstance(error, Refused) and error.code not in PASSING
                    if refusals == 3 * len(self.nodes):  # one alone may be behind, or have a wrong clock
                        raise

        async def enter(self, node):
            url, token = f"{node.url}/client/v1", self.session["token"]
            options = {"compression": None, "ping_interval": 5, "ping_timeout": 6, "close_timeout": 1, "max_size": None}
            async with asyncio.timeout(min(15, 2 * 2**node.failures)):
                socket = await websockets.connect(url.replace("https", "wss", 1), ssl=self.tls, **options)
                try:
                    link = Link(node, socket)
                    hello = await link.receive()
                    if hello["protocol"] != 1:
                        raise Refused("This node speaks another version: update it, or this program.", "protocol")
                    auth = {"t": "auth", "token": token, "client": "client.py/1"}
                    if self.key:
                        auth["proof"] = proof(self.key, "GET", url, hello["at"] / 1000, token, hello["nonce"])
                    if self.branch:
                        auth["branch"] = self.branch
                    await link.send([auth])
                    while (frame := await link.receive())["t"] != "ready":
                        pass
                    link.ready, link.ahead = frame, hello["at"] / 1000 - time.time()
                    link.quorum = frame.get("quorum", True)
                    return link
                except BaseException:
                    socket.transport.abort()
                    raise

        async def receive(self, link):
            """The next frame that is for the program. Notices, and errors that refuse no frame, are for people."""
            while "message" in (frame := await link.receive()) and "id" not in frame:
                print(frame["message"], file=sys.stderr)
                if frame["code"] == "quorum":
                    self.writable(frame["level"] == "info")
            return frame

        def writable(self, yes):
            self.stuck.clear() if yes else self.stuck.set()

        async def move(self, link):
            """Goes on at another node when this one can store nothing. Until there is one, this one can still be read."""
            await self.stuck.wait()
            others = [node for node in self.nodes.values() if node is not link.node]
            return await (self.find(others, quorum=True) if others else asyncio.Future())


    class Tail(Client):
        def __init__(self, home, as_json):
            super().__init__(home)
            self.json, self.names, self.places = as_json, {}, home / "places.json"
            self.channels = Channels(self.show, *(json.loads(self.places.read_text()) if self.places.exists() else (None, {})))

        @property
        def branch(self):
            return self.channels.branch

        def jobs(self, link):
            return self.read(link), self.mark(link)

        async def read(self, link):
            frames = self.channels.ready(link.ready)
            while True:
                if not link.frames:
                    write(self.places, [self.channels.branch, self.channels.places])
                await link.send(frames)
                frame = await self.receive(link)
                if frame["t"] == "error":
                    raise Refused(frame["message"], frame["code"])
                if frame["t"] in ("entry", "page") and not self.json:
                    await self.learn(link, frame["channel"], frame.get("entries", [frame]))
                frames = self.channels.take(frame)

        async def mark(self, link):
            while True:
                await asyncio.sleep(0.2)
                await link.send(self.channels.marks())

        async def learn(self, link, channel, entries):
            """Looks up who wrote: entries have ids of people."""
            if unknown := {entry["from"]: entry["from"] for entry in entries if entry["from"] not in self.names}:
                self.names |= unknown
                api = Api(link.node.url, self.tls, self.session["token"], self.key, link.ahead)
                with contextlib.suppress(OSError, Refused):
                    members = await asyncio.to_thread(api.call, "GET", "messages.marks", {"channel": channel})
                    self.names |= {member["person"]: member["name"] for member in members}

        def show(self, frame):
            if self.json:
                return print(json.dumps(frame), flush=True)
            channel = self.channels.names.get(frame["channel"])
            if frame["t"] == "entry":
                when = time.strftime("%d %b %H:%M", time.localtime(frame["at"] / 1000))
                kind = "" if frame["kind"] == "text" else f" ({frame['kind']} {frame.get('target', '')})"
                text = f"{when} {channel} {frame['seq']} {self.names[frame['from']]}{kind}: {frame['body']}"
            else:
                text = f"{channel}: {frame['t']} {frame['from']} to {frame['to']}"
            print(re.sub(r"[\x00-\x1f\x7f-\x9f]", " ", text), flush=True)  # nobody's message controls this terminal


    class Send(Client):
        def __init__(self, home, channel, text, id):
            super().__init__(home)
            self.channel, self.text, self.id = channel, text, id or f"{time.time_ns():x}-{secrets.token_hex(8)}"

        def jobs(self, link):
            return [self.send(link)]

        async def send(self, link):
            """Repeats the message until it is stored or refused for good: always with the same id, here and elsewhere."""
            ids = {name_of(channel): channel["id"] for channel in link.ready["channels"]}
            if self.channel not in ids:
                return {"t": "error", "code": "not-found", "message": f"You are in no channel {self.channel}."}
            pause = 0.1
            while True:
                await link.send([{"t": "send", "channel": ids[self.channel], "id": self.id, "body": self.text}])
                try:
                    async with asyncio.timeout(8):
                        while (answer := await self.receive(link))["t"] not in ("ack", "error"):
                            pass
                except TimeoutError:
                    answer = {"t": "error", "code": "no-quorum"}
                if answer["t"] == "ack" or answer["code"] not in PASSING:
                    return answer
                if answer["code"] in ELSEWHERE:
                    self.stuck.set()
                await asyncio.sleep(pause)
                pause = min(5, pause * 2)


    def main():
        parser = argparse.ArgumentParser(description=__doc__, formatter_class=argparse.RawDescriptionHelpFormatter)
        parser.add_argument("--home", type=pathlib.Path, default=pathlib.Path.home() / ".holdfast-client")
        parser.add_argument("--json", action="store_true")
        commands = parser.add_subparsers(dest="command", required=True)
        command = commands.add_parser("login")
        command.add_argument("name")
        command.add_argument("--node", action="append", required=True, help="https://HOST:PORT; may be given again")
        command.add_argument("--ca", required=True, help="file with the facility's CA")
        command.add_argument("--device", help="enrol this device under a name")
        commands.add_parser("tail")
        command = commands.add_parser("send")
        command.add_argument("channel", help="name of a channel, or of a person")
        command.add_argument("text")
        command.add_argument("--id", help="the message's own id: however often it is sent, it is stored once")
        args = parser.parse_args()
        os.umask(0o077)
        args.home.mkdir(exist_ok=True)
        try:
            if args.command == "login":
                login(args)
            elif args.command == "tail":
                asyncio.run(Tail(args.home, args.json).run())
            else:
                answer = asyncio.run(Send(args.home, args.channel, args.text, args.id).run())
                if answer["t"] == "error":
                    raise Refused(answer["message"], answer["code"])
                if args.json:
                    print(json.dumps(answer))
        except Refused as refused:
            sys.exit(f"{refused} ({refused.code})")
        except KeyboardInterrupt:
            pass
        except BrokenPipeError:  # of `tail | head`
            os.dup2(os.open(os.devnull, os.O_WRONLY), sys.stdout.fileno())


    if __name__ == "__main__":
        main()
- page: examples/hr-sync.py
  kind: program
  file: manual/hr-sync.py
  text: |
    """Keeps the members as the personnel department has them: adds people who are new, suspends those who have left.

    holdfast person add hr --service --role helpdesk --password-file hr.password      once, by an owner
    python3 hr-sync.py https://NODE:7443 people.csv                                   each night; columns name and displayName
    The file hr.password and the node's /ca.pem lie beside it. Somebody who comes back is let in again by hand.
    """
    import csv
    import json
    import subprocess
    import sys


    def holdfast(*words):
        done = subprocess.run(["holdfast", *words], check=True, stdout=subprocess.PIPE, text=True)
        return done.stdout.splitlines()


    node, file = sys.argv[1:]
    with open(file, encoding="utf-8-sig", newline="") as rows:
        wanted = {row["name"]: row["displayName"] for row in csv.DictReader(rows)}
    if not wanted:
        sys.exit(f"{file} is empty: that would suspend everybody.")
    holdfast("login", "--url", node, "--user", "hr", "--password-file", "hr.password", "--ca", "ca.pem")
    people = [json.loads(line) for line in holdfast("person", "list", "--json")]
    for name in wanted.keys() - {person["name"] for person in people}:
        holdfast("person", "add", name, "--display-name", wanted[name])
    for person in people:
        is_member = person["role"] == "member" and person["kind"] == "person"
        if is_member and person["status"] == "active" and person["name"] not in wanted:
            holdfast("person", "suspend", person["name"])
- page: examples/wall-display.html
  kind: program
  file: manual/wall-display.html
  text: |
    <!doctype html>
    <!-- Shows a channel live: wall-display.html#node=https://node1:7443&token=hf_… with a token that may only read. -->
    <html lang="en">
      <meta charset="utf-8" />
      <title>Wall display</title>
      <style>
        body { background: #111; color: #eee; font: 3vmin/1.4 sans-serif; }
        li { list-style: none; }
        .urgent { color: #ff7b6b; font-weight: bold; }
        time { color: #999; }
      </style>
      <p id="status">Connecting…</p>
      <ul id="list"></ul>
      <script type="module">
        const { node, token } = Object.fromEntries(new URLSearchParams(location.hash.slice(1)))
        const [, file] = /(holdfast-client-[\d.]+\.js)/.exec(await (await fetch(`${node}/sdk/`)).text())
        const { connect } = await import(`${node}/sdk/${file}`)
        const status = (text) => (document.querySelector('#status').textContent = text)
        const show = (holdfast) => {
          status('')
          holdfast.onStatus(({ state, error }) => status(state === 'live' ? '' : (error?.message ?? state)))
          holdfast.onEntry(({ kind, seq, target, text, at, from, priority }) => {
            if (kind !== 'text') return document.getElementById(target)?.lastChild.replaceWith(text)
            const line = Object.assign(document.createElement('li'), { id: seq, className: priority })
            line.append(Object.assign(document.createElement('time'), { textContent: at.toLocaleTimeString() }), ` ${from.name}: `, text)
            list.prepend(line)
            list.children[20]?.remove()
          })
        }
        const onError = ({ message }) => status(message)
        connect({ url: node, token, begin: 'oldest', onError }).then(show, onError)
      </script>
    </html>
