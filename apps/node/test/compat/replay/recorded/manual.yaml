# Recorded from release 0.5.0 by `npm run release:replay`. Do not edit.

- page: README.md
  kind: sh
  text: npm run demo
- page: README.md
  kind: sh
  text: npm start
- page: README.md
  kind: sh
  text: npm test
- page: README.md
  kind: sh
  text: holdfast login --url https://localhost:7443 --user ingrid
- page: README.md
  kind: sh
  text: holdfast person add sigrid --role member
- page: README.md
  kind: sh
  text: holdfast channel create traffic --kind group --members sigrid
- page: README.md
  kind: sh
  text: holdfast send traffic "Aurelia Star abeam the fairway buoy"
- page: README.md
  kind: sh
  text: holdfast tail traffic
- page: README.md
  kind: sh
  text: holdfast audit verify
- page: docs/concepts/audit.md
  kind: sh
  text: holdfast audit checkpoint > checkpoint.txt
- page: docs/concepts/audit.md
  kind: sh
  text: holdfast audit verify --against checkpoint.txt
- page: docs/concepts/audit.md
  kind: sh
  text: holdfast audit verify --against https://NODE:7443
- page: docs/concepts/audit.md
  kind: sh
  text: holdfast audit keys > keys.txt
- page: docs/concepts/audit.md
  kind: sh
  text: holdfast audit prove 4711 --out event-4711.json
- page: docs/concepts/audit.md
  kind: sh
  text: holdfast audit check-proof event-4711.json --keys keys.txt
- page: docs/concepts/channels.md
  kind: sh
  text: holdfast settings preview-direct-retention 90
- page: docs/concepts/channels.md
  kind: sh
  text: holdfast settings set defaultRetentionDays 90
- page: docs/concepts/channels.md
  kind: sh
  text: holdfast settings set directRetention true
- page: docs/concepts/channels.md
  kind: sh
  text: holdfast export --channel alarms --from 2026-03-01 --format csv
- page: docs/concepts/roles.md
  kind: sh
  text: holdfast grant create staff operator helpdesk --uses 50 --days 90 > staff.code
- page: docs/concepts/roles.md
  kind: sh
  text: holdfast person add anna --role operator --grant-file staff.code
- page: docs/concepts/roles.md
  kind: sh
  text: holdfast grant list
- page: docs/concepts/roles.md
  kind: sh
  text: holdfast grant revoke ID
- page: docs/concepts/topologies.md
  kind: text
  file: manual/topologies-1.text
  text: |2
                  clients, at any node
            ┌───────────┼───────────┐
            v           v           v
         node 1 <───> node 2 <───> node 3
            ^                       ^
            └──── Raft replication ─┘
- page: docs/concepts/topologies.md
  kind: text
  file: manual/topologies-2.text
  text: |
    remote site      clients ──> edge node ──── link ────┐
                                                         v
    separate VLAN    clients ──> relay ───────────────> core
                                                         ^
    server room      clients ──> load ──> gateways ──────┘
                                 balancer
- page: docs/internals/bundles.md
  kind: sh
  text: npm run appliance:image
- page: docs/internals/bundles.md
  kind: sh
  text: npm run appliance:deb
- page: docs/internals/bundles.md
  kind: sh
  text: npm run appliance:oci
- page: docs/internals/bundles.md
  kind: sh
  text: npm run appliance:chart
- page: docs/internals/bundles.md
  kind: sh
  text: npm run appliance:bundle
- page: docs/internals/recipes.md
  kind: ts
  file: manual/recipes-1.ts
  text: |
    readonly jobs = [new Job({ name: 'retention', everyMs: 60_000, leaderOnly: true, run: () => this.sweep() })]
- page: docs/internals/testing.md
  kind: sh
  text: npm run kubernetes -- build
- page: docs/internals/testing.md
  kind: sh
  text: npm run kubernetes -- up
- page: docs/internals/testing.md
  kind: sh
  text: npm run kubernetes -- run bash
- page: docs/internals/testing.md
  kind: sh
  text: npm run kubernetes -- run vitest run --project kubernetes upgrade
- page: docs/internals/testing.md
  kind: sh
  text: npm run kubernetes -- down
- page: docs/operating/audit-forwarding.md
  kind: text
  file: manual/audit-forwarding-1.text
  text: |
    global(
      maxMessageSize="128k"
      defaultNetstreamDriverCAFile="/etc/rsyslog.d/ca.pem"
      defaultNetstreamDriverCertFile="/etc/rsyslog.d/server.pem"
      defaultNetstreamDriverKeyFile="/etc/rsyslog.d/server.key"
    )
    module(load="imtcp" streamDriver.name="gtls" streamDriver.mode="1" streamDriver.authMode="anon")
    module(load="mmpstrucdata")
    template(name="holdfast" type="string" string="%$!rfc5424-sd!holdfast@32473!hash% %msg%\n")
    ruleset(name="holdfast") {
      action(type="mmpstrucdata")
      action(type="omfile" file="/var/log/holdfast-audit.log" template="holdfast")
    }
    input(type="imtcp" port="6514" ruleset="holdfast")
- page: docs/operating/audit-forwarding.md
  kind: sh
  text: holdfast audit forward set logs.example.internal:6514 --ca site-ca.pem --start beginning
- page: docs/operating/audit-forwarding.md
  kind: sh
  text: holdfast audit forward show
- page: docs/operating/audit-forwarding.md
  kind: sh
  text: holdfast audit forward test
- page: docs/operating/audit-forwarding.md
  kind: sh
  text: holdfast audit forward remove
- page: docs/operating/audit-forwarding.md
  kind: text
  file: manual/audit-forwarding-3.text
  text: |
    <109>1 2026-03-01T14:00:00.000Z node1 holdfast - audit [holdfast@32473 seq="42" action="person.added" actor="p_0m…" actorName="olga" outcome="done" hash="9f2c…"] {"seq":42,…}
- page: docs/operating/audit-forwarding.md
  kind: sh
  text: holdfast audit export --format csv --action person. --from 2026-03-01 --out audit.csv
- page: docs/operating/backup-copies.md
  kind: sh
  text: holdfast backup target set smb://backup@nas.example/backups/holdfast
- page: docs/operating/backup-copies.md
  kind: sh
  text: holdfast backup target set sftp://backup@nas.example/srv/holdfast --ssh-key
- page: docs/operating/backup-copies.md
  kind: sh
  text: holdfast backup target set node:quay
- page: docs/operating/backup-copies.md
  kind: sh
  text: holdfast backup target ssh-key
- page: docs/operating/backup-copies.md
  kind: sh
  text: holdfast backup schedule --stick on
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup verify FILE --key-file holdfast-recovery.key
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup verify FILE
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup key create --out /media/usb/holdfast-recovery.key
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup schedule 02:30 --keep 14
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup schedule --files off
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup create
- page: docs/operating/backup.md
  kind: sh
  text: holdfast backup status
- page: docs/operating/cluster.md
  kind: sh
  text: holdfast cluster create --address 10.0.0.1
- page: docs/operating/cluster.md
  kind: sh
  text: holdfast cluster invite
- page: docs/operating/cluster.md
  kind: sh
  text: sudo systemctl stop holdfast
- page: docs/operating/cluster.md
  kind: sh
  text: sudo -u holdfast holdfast cluster join --data /var/lib/holdfast --node kaldvik-2 --address 10.0.0.2
- page: docs/operating/cluster.md
  kind: sh
  text: sudo systemctl start holdfast
- page: docs/operating/cluster.md
  kind: sh
  text: holdfast cluster remove kaldvik-3
- page: docs/operating/cluster.md
  kind: sh
  text: holdfast cluster leave --url https://kaldvik-3.kaldvik.internal:7443
- page: docs/operating/container-services.md
  kind: sh
  text: sudo apt-get install haproxy
- page: docs/operating/container-services.md
  kind: sh
  text: export COMPOSE_FILE=services.yaml
- page: docs/operating/container-services.md
  kind: sh
  text: sudo install -m 400 -o 10443 /dev/null gateway-code
- page: docs/operating/container-services.md
  kind: sh
  text: docker compose run --rm -T log init --data /data --facility "Port of Kaldvik" --node kaldvik --admin ingrid --admin-password-file - < password-file
- page: docs/operating/container-services.md
  kind: sh
  text: docker compose up -d
- page: docs/operating/container-services.md
  kind: sh
  text: holdfast='docker compose exec -e XDG_CONFIG_HOME=/tmp log holdfast'
- page: docs/operating/container-services.md
  kind: sh
  text: $holdfast login --url https://localhost:7443 --user ingrid
- page: docs/operating/container-services.md
  kind: sh
  text: $holdfast grant create gateway --uses 100 --days 366
- page: docs/operating/container-services.md
  kind: sh
  text: sudo cp haproxy.cfg /etc/haproxy/haproxy.cfg && sudo systemctl reload haproxy
- page: docs/operating/containers.md
  kind: sh
  text: docker load -i holdfast_VERSION_amd64.oci.tar
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_VERSION=VERSION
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
  text: holdfast setup-file --facility "Port of Kaldvik" --admin ingrid
- page: docs/operating/containers.md
  kind: sh
  text: sudo install -D -o 10443 -m 400 setup.json /etc/holdfast/setup.json && rm setup.json
- page: docs/operating/containers.md
  kind: sh
  text: docker compose run --rm -T holdfast init --data /data --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --admin-password-file - < password-file
- page: docs/operating/containers.md
  kind: sh
  text: sudo podman run -d --name holdfast --restart=always --stop-timeout 60 --read-only --cap-drop=ALL --security-opt=no-new-privileges --env HOLDFAST_PUBLIC_NAMES=chat.example.lan -v holdfast-data:/data -p 443:7443 localhost/holdfast:VERSION
- page: docs/operating/containers.md
  kind: sh
  text: sudo systemctl enable --now podman-restart
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_VERSION=VERSION
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_CLUSTER_ADDRESS=kaldvik-2.example.lan
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_PUBLIC_NAMES=chat.example.lan,example.lan
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_SETUP_FILE=/etc/holdfast/setup.json
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_CLUSTER_NODES=kaldvik-1.example.lan,kaldvik-2.example.lan,kaldvik-3.example.lan
- page: docs/operating/containers.md
  kind: sh
  text: echo HOLDFAST_SETUP_FILE=/etc/holdfast/setup.json >> .env
- page: docs/operating/containers.md
  kind: sh
  text: echo HOLDFAST_CLUSTER_NODES=holdfast-1,holdfast-2,holdfast-3 >> .env
- page: docs/operating/containers.md
  kind: sh
  text: docker compose -f cluster.yaml up -d
- page: docs/operating/containers.md
  kind: sh
  text: node1='docker compose -f cluster.yaml exec -e XDG_CONFIG_HOME=/tmp holdfast-1 holdfast'
- page: docs/operating/containers.md
  kind: sh
  text: $node1 login --url https://localhost:7443 --user ingrid
- page: docs/operating/containers.md
  kind: sh
  text: $node1 cluster status
- page: docs/operating/directory-sync.md
  kind: sh
  text: holdfast directory groups bridge
- page: docs/operating/directory-sync.md
  kind: sh
  text: holdfast directory map 'Bridge officers' --group bridge --role operator
- page: docs/operating/directory-sync.md
  kind: sh
  text: holdfast directory unmap 'Bridge officers'
- page: docs/operating/directory-sync.md
  kind: sh
  text: holdfast directory sync --dry-run
- page: docs/operating/directory-sync.md
  kind: sh
  text: holdfast directory sync
- page: docs/operating/directory-sync.md
  kind: sh
  text: holdfast directory status
- page: docs/operating/directory-sync.md
  kind: sh
  text: holdfast directory sync --dry-run
- page: docs/operating/directory-sync.md
  kind: sh
  text: holdfast directory sync --confirm 3f9a61c07b2e
- page: docs/operating/directory.md
  kind: sh
  text: holdfast directory set --kind active-directory --url ldaps://dc1.example.org --url ldaps://dc2.example.org --ca site-ca.pem --bind-dn holdfast@example.org --bind-password-file pw --user-base DC=example,DC=org
- page: docs/operating/directory.md
  kind: sh
  text: holdfast directory test --user kari
- page: docs/operating/directory.md
  kind: sh
  text: holdfast directory show
- page: docs/operating/disaster-recovery.md
  kind: sh
  text: holdfast cluster recover --plan --url https://NODE:7443
- page: docs/operating/disaster-recovery.md
  kind: sh
  text: holdfast cluster recover --url https://NODE:7443
- page: docs/operating/disaster-recovery.md
  kind: sh
  text: holdfast undelivered
- page: docs/operating/disaster-recovery.md
  kind: sh
  text: holdfast undelivered --post
- page: docs/operating/disaster-recovery.md
  kind: sh
  text: holdfast copy keep --url https://HOST:7443
- page: docs/operating/disaster-recovery.md
  kind: sh
  text: holdfast copy renew --url https://HOST:7443
- page: docs/operating/disaster-recovery.md
  kind: sh
  text: sudo holdfast recovery-codes owner ingrid --data /var/lib/holdfast --port 7443
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge invite pier
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge invite pier --groups crew --days 30
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge invite pier --channels harbour,pumps --days 30
- page: docs/operating/edge.md
  kind: sh
  text: sudo systemctl stop holdfast
- page: docs/operating/edge.md
  kind: sh
  text: sudo -u holdfast holdfast edge join --data /var/lib/holdfast --node pier
- page: docs/operating/edge.md
  kind: sh
  text: sudo systemctl start holdfast
- page: docs/operating/edge.md
  kind: sh
  text: holdfast edge invite gate --relay
- page: docs/operating/equipment.md
  kind: sh
  text: holdfast node set syslogPort 5514
- page: docs/operating/equipment.md
  kind: sh
  text: holdfast channel create alarms --kind group --members sigrid,haakon
- page: docs/operating/equipment.md
  kind: sh
  text: holdfast token create ups-2 --channels alarms --can post,device --from 10.0.1.7
- page: docs/operating/equipment.md
  kind: sh
  text: holdfast tail alarms
- page: docs/operating/equipment.md
  kind: sh
  text: logger --server NODE --port 5514 --rfc5424 -p user.err 'On battery'
- page: docs/operating/equipment.md
  kind: sh
  text: holdfast token alarm-rule ups-2 --require-ack 10m --min-priority high
- page: docs/operating/equipment.md
  kind: sh
  text: holdfast token alarm-rule ups-2 --remove
- page: docs/operating/failover.md
  kind: sh
  text: holdfast cluster shared-address set 10.0.0.50/24
- page: docs/operating/first-boot.md
  kind: sh
  text: holdfast login --url https://NODE:7443 --user NAME
- page: docs/operating/heartbeats.md
  kind: sh
  text: holdfast token create backup --channels ops --can post --expect-every 25h
- page: docs/operating/heartbeats.md
  kind: sh
  text: holdfast token heartbeat backup --expect-every 8d
- page: docs/operating/heartbeats.md
  kind: sh
  text: holdfast token list
- page: docs/operating/heartbeats.md
  kind: sh
  text: backup.sh && curl -fsS --retry 5 --cacert ca.pem https://NODE:7443/api/v1/heartbeat/TOKEN
- page: docs/operating/heartbeats.md
  kind: sh
  text: log=$(backup.sh 2>&1)
- page: docs/operating/heartbeats.md
  kind: sh
  text: curl -fsS --retry 5 --cacert ca.pem --data-raw "$log" https://NODE:7443/api/v1/heartbeat/TOKEN/$?
- page: docs/operating/import-people.md
  kind: sh
  text: holdfast person import people.csv --dry-run
- page: docs/operating/import-people.md
  kind: sh
  text: holdfast person import people.csv
- page: docs/operating/import-people.md
  kind: csv
  file: manual/import-people-2.csv
  text: |
    name,displayName,role,password
    sigrid,Sigrid Nygård,member,
- page: docs/operating/import-people.md
  kind: csv
  file: manual/import-people-3.csv
  text: |
    Name,Username,Enabled
    Sigrid Nygård,sigrid,True
    Viktor Berg,viktor,False
- page: docs/operating/import.md
  kind: sh
  text: mmctl export create --include-archived-channels
- page: docs/operating/import.md
  kind: sh
  text: mmctl export list
- page: docs/operating/import.md
  kind: sh
  text: mmctl export download EXPORT_NAME export.zip
- page: docs/operating/import.md
  kind: sh
  text: mmetl transform slack --team plant --file slack.zip --output import.jsonl --allow-download --bot-owner ann
- page: docs/operating/import.md
  kind: sh
  text: zip -r export.zip import.jsonl data
- page: docs/operating/import.md
  kind: sh
  text: holdfast import mattermost export.zip --dry-run
- page: docs/operating/import.md
  kind: sh
  text: holdfast import report --csv > report.csv
- page: docs/operating/import.md
  kind: sh
  text: holdfast import mattermost export.zip
- page: docs/operating/incoming-webhooks.md
  kind: sh
  text: holdfast webhook create alarms
- page: docs/operating/incoming-webhooks.md
  kind: sh
  text: curl --cacert ca.pem -d 'Pump 3 is hot' "URL?priority=urgent&id=pump3-1714" --retry 10 --retry-all-errors
- page: docs/operating/incoming-webhooks.md
  kind: sh
  text: "curl --cacert ca.pem -H 'Content-Type: application/json' -d '{\"text\": \"Gate 4 is open\", \"priority\": \"high\"}' URL"
- page: docs/operating/incoming-webhooks.md
  kind: sh
  text: curl --cacert ca.pem -d 'Pump 3 is hot' "URL?ack=10m&key=pump-3"
- page: docs/operating/incoming-webhooks.md
  kind: sh
  text: curl --cacert ca.pem -d 'Pump 3 has cooled down' "URL?clear=true&key=pump-3"
- page: docs/operating/incoming-webhooks.md
  kind: yaml
  file: manual/incoming-webhooks-3.yaml
  text: |
    receivers:
      - name: holdfast
        webhook_configs:
          - url: https://NODE:7443/hooks/CHANNEL/TOKEN?ack=10m
            http_config: { tls_config: { ca_file: /etc/prometheus/holdfast-ca.pem } }
- page: docs/operating/incoming-webhooks.md
  kind: sh
  text: holdfast token create backup-job --channels alarms --can post
- page: docs/operating/incoming-webhooks.md
  kind: sh
  text: "curl --cacert ca.pem -H 'Authorization: Bearer TOKEN' -H 'Title: Backup failed' -H 'Priority: high' -d 'Disk 2 is full' https://NODE:7443/alarms"
- page: docs/operating/incoming-webhooks.md
  kind: sh
  text: SSL_CERT_FILE=ca.pem ntfy publish --token TOKEN https://NODE:7443/alarms 'Disk 2 is full'
- page: docs/operating/install-checkout.md
  kind: sh
  text: npm install --global --prefix /opt/holdfast git+file:///path/to/holdfast
- page: docs/operating/install-checkout.md
  kind: sh
  text: /opt/holdfast/bin/holdfast --version
- page: docs/operating/install-checkout.md
  kind: sh
  text: holdfast init --data /srv/holdfast --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --admin-password-file pw
- page: docs/operating/install-checkout.md
  kind: sh
  text: holdfast serve --data /srv/holdfast --port 7443
- page: docs/operating/install-debian.md
  kind: sh
  text: sha256sum holdfast_VERSION_amd64.deb
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo apt install ./holdfast_VERSION_amd64.deb
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo journalctl -u holdfast -o cat
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo systemctl stop holdfast
- page: docs/operating/install-debian.md
  kind: sh
  text: sudo -u holdfast holdfast init --data /var/lib/holdfast --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --everyone-channel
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
  kind: ini
  file: manual/install-debian-4.ini
  text: |
    [Service]
    IPAddressAllow=203.0.113.0/24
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
  text: qm set 120 --machine q35 --bios ovmf --efidisk0 local-lvm:1,efitype=4m,pre-enrolled-keys=1 --tpmstate0 local-lvm:1,version=v2.0 --agent 1,freeze-fs-on-backup=0
- page: docs/operating/install.md
  kind: sh
  text: qm start 120
- page: docs/operating/install.md
  kind: sh
  text: virt-install --name holdfast --memory 2048 --vcpus 2 --import --osinfo generic --disk holdfast-VERSION.qcow2,bus=virtio --network bridge=br0,model=virtio --machine q35 --boot uefi --tpm emulator,model=tpm-crb,version=2.0 --channel unix,target.type=virtio,target.name=org.qemu.guest_agent.0
- page: docs/operating/integrations.md
  kind: sh
  text: holdfast token create wall-2 --channels alarms --can read --from 10.0.1.0/24 --expires 1y
- page: docs/operating/integrations.md
  kind: sh
  text: holdfast token list
- page: docs/operating/integrations.md
  kind: sh
  text: holdfast token rotate wall-2 --overlap 7d
- page: docs/operating/integrations.md
  kind: sh
  text: holdfast token revoke wall-2
- page: docs/operating/kubernetes.md
  kind: sh
  text: skopeo copy oci-archive:holdfast_VERSION_amd64.oci.tar docker://registry.example.lan/holdfast:VERSION
- page: docs/operating/kubernetes.md
  kind: sh
  text: ctr -n k8s.io images import --base-name localhost/holdfast --digests holdfast_VERSION_amd64.oci.tar
- page: docs/operating/kubernetes.md
  kind: sh
  text: podman load -i holdfast_VERSION_amd64.oci.tar
- page: docs/operating/kubernetes.md
  kind: sh
  text: holdfast setup-file --facility "Port of Kaldvik" --admin OWNER
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl create namespace holdfast
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast create secret generic holdfast-setup --from-file=setup.json
- page: docs/operating/kubernetes.md
  kind: sh
  text: rm setup.json
- page: docs/operating/kubernetes.md
  kind: sh
  text: helm install holdfast holdfast-chart-VERSION.tgz -n holdfast --wait --set setup.existingSecret=holdfast-setup --set replicas=3 --set 'publicNames={chat.example.lan}' --set service.type=LoadBalancer
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast exec holdfast-0 -- holdfast ca show --pem > ca.pem
- page: docs/operating/kubernetes.md
  kind: sh
  text: holdfast login --url https://chat.example.lan --user OWNER --ca ca.pem
- page: docs/operating/kubernetes.md
  kind: sh
  text: holdfast send everyone "Holdfast is running"
- page: docs/operating/kubernetes.md
  kind: sh
  text: "printf '{\"joinKey\": \"%s\"}' \"$(openssl rand -hex 32)\" |"
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast create secret generic holdfast-setup --from-file=setup.json=/dev/stdin --dry-run=client -o yaml |
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast replace -f -
- page: docs/operating/kubernetes.md
  kind: sh
  text: helm install holdfast holdfast-chart-VERSION.tgz --namespace holdfast --create-namespace --wait --set replicas=3 --set 'publicNames={chat.example.lan}' --set service.type=LoadBalancer
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast logs holdfast-0
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast exec holdfast-0 -- holdfast ca show
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast port-forward pod/holdfast-0 7443
- page: docs/operating/kubernetes.md
  kind: yaml
  file: manual/kubernetes-7.yaml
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
  text: helm upgrade holdfast holdfast-chart-VERSION.tgz -n holdfast --reset-then-reuse-values --wait --set gateways.enabled=true --set gateways.existingSecret=gateway-code --set gateways.routeClients=false
- page: docs/operating/kubernetes.md
  kind: sh
  text: helm upgrade holdfast holdfast-chart-VERSION.tgz -n holdfast --reset-then-reuse-values --set gateways.routeClients=true
- page: docs/operating/kubernetes.md
  kind: sh
  text: helm upgrade holdfast holdfast-chart-VERSION.tgz -n holdfast --reset-then-reuse-values
- page: docs/operating/kubernetes.md
  kind: sh
  text: helm upgrade holdfast holdfast-chart-VERSION.tgz -n holdfast --reset-then-reuse-values --wait --set replicas=5
- page: docs/operating/kubernetes.md
  kind: sh
  text: helm upgrade holdfast holdfast-chart-VERSION.tgz -n holdfast --reset-then-reuse-values --wait --set replicas=3
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast wait --for=delete pod/holdfast-3 pod/holdfast-4 --timeout=2m
- page: docs/operating/kubernetes.md
  kind: sh
  text: holdfast cluster remove holdfast-4
- page: docs/operating/kubernetes.md
  kind: sh
  text: holdfast cluster remove holdfast-3
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast delete pvc data-holdfast-3 data-holdfast-4
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast delete pvc data-holdfast-2 --wait=false
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast delete pod holdfast-2
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast exec -it holdfast-2 -- holdfast cluster recover --data /data/node
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast delete statefulset holdfast --cascade=foreground
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast delete pvc data-holdfast-0 data-holdfast-1 data-holdfast-2 --ignore-not-found
- page: docs/operating/kubernetes.md
  kind: sh
  text: helm upgrade holdfast holdfast-chart-VERSION.tgz -n holdfast --reset-then-reuse-values
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast exec holdfast-0 -- holdfast backup list --folder /backups
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast exec -i holdfast-0 -- holdfast backup restore /backups/BACKUP --data /data/node --node holdfast-0 --key-file - < holdfast-recovery.key
- page: docs/operating/kubernetes.md
  kind: sh
  text: kubectl -n holdfast rollout status statefulset/holdfast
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
  text: helm upgrade holdfast holdfast-chart-VERSION.tgz -n holdfast --reset-then-reuse-values --set persistence.size=20Gi
- page: docs/operating/linked-accounts.md
  kind: sh
  text: holdfast person link sigrid luis
- page: docs/operating/linked-accounts.md
  kind: sh
  text: holdfast person link anna --as a.berg
- page: docs/operating/linked-accounts.md
  kind: sh
  text: holdfast person link --all-matching --dry-run
- page: docs/operating/linked-accounts.md
  kind: sh
  text: holdfast person link sigrid --provider sso
- page: docs/operating/malware.md
  kind: sh
  text: sudo apt install clamav-daemon
- page: docs/operating/malware.md
  kind: sh
  text: sudo holdfast signatures /media/stick
- page: docs/operating/malware.md
  kind: sh
  text: sudo systemctl restart clamav-daemon.socket clamav-daemon
- page: docs/operating/monitoring.md
  kind: sh
  text: holdfast alert-rule set "On call" --channel operations --require-ack 10m
- page: docs/operating/monitoring.md
  kind: sh
  text: holdfast alert-rule test "On call"
- page: docs/operating/monitoring.md
  kind: yaml
  file: manual/monitoring-2.yaml
  text: |
    scrape_configs:
      - job_name: holdfast
        scheme: https
        authorization: { credentials_file: /etc/prometheus/metrics-token }
        tls_config: { ca_file: /etc/prometheus/holdfast-ca.pem }
        static_configs:
          - targets: ['kaldvik-1.kaldvik.internal:7443']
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
- page: docs/operating/node-logs.md
  kind: sh
  text: holdfast node logs --node pier --level warn --lines 500
- page: docs/operating/node-logs.md
  kind: sh
  text: holdfast node logs --search syslog --follow
- page: docs/operating/node-logs.md
  kind: sh
  text: holdfast node logs --json
- page: docs/operating/node-restart.md
  kind: sh
  text: holdfast node restart --node kaldvik-2
- page: docs/operating/node-settings.md
  kind: sh
  text: holdfast node settings --node kaldvik-2 --json
- page: docs/operating/node-settings.md
  kind: sh
  text: holdfast node set logLevel debug
- page: docs/operating/node-settings.md
  kind: sh
  text: holdfast node set publicNames chat.example.lan,10.20.0.5
- page: docs/operating/node-settings.md
  kind: sh
  text: holdfast node unset logLevel
- page: docs/operating/node-settings.md
  kind: ini
  file: manual/node-settings-2.ini
  text: |
    [Service]
    PrivateUsers=no
    CapabilityBoundingSet=CAP_NET_BIND_SERVICE
    AmbientCapabilities=CAP_NET_BIND_SERVICE
- page: docs/operating/outgoing-webhooks.md
  kind: json
  file: manual/outgoing-webhooks-1.json
  text: |
    {
      "channel": {"id":"c_…","name":"alarms"}, "seq": 17, "from": {"id":"p_…","name":"Pump station"},
      "at": 1798041276959, "text": "Pump 3 is hot", "priority": "urgent",
      "entry": {
        "channel": "c_…", "seq": 17, "id": "m_…", "from": "p_…", "at": 1798041276959, "kind": "text",
        "body": "Pump 3 is hot", "priority": "urgent", "data": {"ack":{"withinMs":300000,"from":"any"},"alarmKey":"pump-3"}
      }
    }
- page: docs/operating/outgoing-webhooks.md
  kind: sh
  text: holdfast webhook push alarms https://pager.internal/alarms --ca-file site-ca.pem
- page: docs/operating/outgoing-webhooks.md
  kind: sh
  text: holdfast webhook trust alarms-push --ca-file new-ca.pem
- page: docs/operating/pagers.md
  kind: sh
  text: holdfast settings set pagerText false
- page: docs/operating/pagers.md
  kind: sh
  text: holdfast settings set pagerAckWithoutText false
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person add sigrid --display-name "Sigrid Nygård" --role member --password-file pw
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person set-role luis helpdesk
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast device list --status pending
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast device approve ID
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast device revoke ID --end-sessions
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast device list --offline
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast device connections ID
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast device alert ID 10
- page: docs/operating/restore.md
  kind: sh
  text: sudo systemctl stop holdfast
- page: docs/operating/restore.md
  kind: sh
  text: sudo mv /var/lib/holdfast /var/lib/holdfast.unused
- page: docs/operating/restore.md
  kind: sh
  text: sudo holdfast backup restore /media/usb/NAME.hfbackup --data /var/lib/holdfast --key-file /media/usb/holdfast-recovery.key
- page: docs/operating/restore.md
  kind: sh
  text: sudo chown -R holdfast:holdfast /var/lib/holdfast
- page: docs/operating/restore.md
  kind: sh
  text: sudo systemctl start holdfast
- page: docs/operating/restore.md
  kind: sh
  text: docker compose exec holdfast holdfast backup list --folder /backups
- page: docs/operating/restore.md
  kind: sh
  text: docker compose exec -T holdfast holdfast backup restore /backups/NAME.hfbackup --data /data --key-file - < holdfast-recovery.key
- page: docs/operating/restore.md
  kind: sh
  text: holdfast tail harbour --since 0 --no-follow --json > harbour.jsonl
- page: docs/operating/security.md
  kind: sh
  text: holdfast security disk-keys --mark-saved
- page: docs/operating/sign-in.md
  kind: sh
  text: holdfast settings set factorRules '{"owner":"passkey","security":"passkey","helpdesk":"factor"}'
- page: docs/operating/single-sign-on.md
  kind: sh
  text: holdfast sso set --issuer https://id.example.org/realms/site --client-id holdfast --client-secret-file secret.txt --ca site-ca.pem --label "Site account"
- page: docs/operating/single-sign-on.md
  kind: sh
  text: holdfast sso map watch --group bridge --role operator
- page: docs/operating/single-sign-on.md
  kind: sh
  text: holdfast sso unmap watch
- page: docs/operating/single-sign-on.md
  kind: sh
  text: holdfast login --sso --url https://node1.site.internal:7443
- page: docs/operating/site-certificate.md
  kind: sh
  text: holdfast certificate request chat.example.org --out chat.csr
- page: docs/operating/site-certificate.md
  kind: sh
  text: holdfast certificate import --cert chat.cer --chain issuing.cer
- page: docs/operating/site-certificate.md
  kind: sh
  text: holdfast certificate import --cert fullchain.pem --key key.pem
- page: docs/operating/site-certificate.md
  kind: sh
  text: holdfast certificate import --pfx wildcard.pfx --name chat.example.org
- page: docs/operating/site-certificate.md
  kind: sh
  text: holdfast certificate acme chat.example.org --directory https://ca.example.org/acme/directory --ca root.pem
- page: docs/operating/slow-links.md
  kind: sh
  text: holdfast edge status pier
- page: docs/operating/slow-links.md
  kind: sh
  text: holdfast edge link pier --speed 64
- page: docs/operating/slow-links.md
  kind: sh
  text: holdfast edge link pier --text 5000 --marks 100 --files 5000
- page: docs/operating/slow-links.md
  kind: sh
  text: holdfast courier export /media/stick/pier --data /srv/holdfast
- page: docs/operating/slow-links.md
  kind: sh
  text: holdfast courier import /media/stick/pier --data /srv/holdfast
- page: docs/operating/slow-links.md
  kind: sh
  text: holdfast courier import /media/stick/pier --data /srv/holdfast
- page: docs/operating/source-rules.md
  kind: sh
  text: holdfast equipment inputs boiler
- page: docs/operating/source-rules.md
  kind: sh
  text: holdfast equipment rule add boiler --contains "burner lockout" --do ring --key burner
- page: docs/operating/source-rules.md
  kind: sh
  text: holdfast equipment rule add boiler --contains "burner running" --do clear --key burner
- page: docs/operating/source-rules.md
  kind: sh
  text: holdfast equipment rule list boiler
- page: docs/operating/stolen-node.md
  kind: sh
  text: holdfast edge remove pier --lost
- page: docs/operating/stolen-node.md
  kind: sh
  text: holdfast edge remove pier --lost --since 2026-11-20T18:00
- page: docs/operating/stolen-node.md
  kind: sh
  text: holdfast edge remove pier --since none
- page: docs/operating/stolen-node.md
  kind: sh
  text: holdfast edge list --removed
- page: docs/operating/tutorial.md
  kind: sh
  text: curl --silent --show-error --insecure --output ca.pem https://localhost:7443/ca.pem
- page: docs/operating/tutorial.md
  kind: sh
  text: bin/holdfast login --url https://localhost:7443 --user ingrid --ca ca.pem
- page: docs/operating/tutorial.md
  kind: sh
  text: bin/holdfast device approve ID
- page: docs/operating/tutorial.md
  kind: sh
  text: bin/holdfast login
- page: docs/operating/tutorial.md
  kind: sh
  text: bin/holdfast channel create pumps
- page: docs/operating/tutorial.md
  kind: sh
  text: bin/holdfast channel create supervisors
- page: docs/operating/tutorial.md
  kind: sh
  text: bin/holdfast channel escalation pumps --step supervisors
- page: docs/operating/tutorial.md
  kind: sh
  text: webhook=$(bin/holdfast webhook create pumps)
- page: docs/operating/tutorial.md
  kind: sh
  text: curl --cacert ca.pem --data 'Pump 3 is hot' "$webhook?ack=15s&key=pump-3"
- page: docs/operating/tutorial.md
  kind: sh
  text: bin/holdfast alarms
- page: docs/operating/tutorial.md
  kind: sh
  text: bin/holdfast ack pumps 2
- page: docs/operating/tutorial.md
  kind: sh
  text: bin/holdfast faults
- page: docs/operating/tutorial.md
  kind: sh
  text: curl --cacert ca.pem --data 'Pump 3 has cooled down' "$webhook?clear=true&key=pump-3"
- page: docs/operating/tutorial.md
  kind: sh
  text: bin/holdfast faults
- page: docs/operating/tutorial.md
  kind: sh
  text: bin/holdfast alarms timeline pumps 2
- page: docs/operating/unattended-screen.md
  kind: json
  file: manual/unattended-screen-1.json
  text: |
    {
      "AutoplayAllowlist": ["https://holdfast.example.internal:7443"],
      "NotificationsAllowedForUrls": ["https://holdfast.example.internal:7443"],
      "TabDiscardingExceptions": ["holdfast.example.internal"],
      "CACertificates": ["BASE64"]
    }
- page: docs/operating/unattended-screen.md
  kind: sh
  text: chromium --kiosk --hide-crash-restore-bubble 'https://holdfast.example.internal:7443/messages?view=alarms&wall=1'
- page: docs/operating/unattended-screen.md
  kind: json
  file: manual/unattended-screen-3.json
  text: |
    {
      "policies": {
        "Certificates": { "Install": ["/etc/firefox/holdfast-ca.crt"] },
        "Permissions": {
          "Autoplay": { "Allow": ["https://holdfast.example.internal:7443"] },
          "Notifications": { "Allow": ["https://holdfast.example.internal:7443"] }
        }
      }
    }
- page: docs/operating/unattended.md
  kind: json
  file: manual/unattended-1.json
  text: |
    { "facility": "Port of Kaldvik", "nodeName": "kaldvik-1", "owner": "ingrid", "password": "…",
      "network": { "address": "10.0.0.5/24", "gateway": "10.0.0.1", "ntp": ["10.0.0.2"] } }
- page: docs/operating/unattended.md
  kind: json
  file: manual/unattended-2.json
  text: |
    { "join": "HF1-…", "nodeName": "kaldvik-2", "network": { "address": "10.0.0.6/24" } }
- page: docs/operating/unattended.md
  kind: sh
  text: (umask 077; printf 'io.systemd.credential:holdfast.setup=%s' "$(cat setup.json)" >/root/holdfast.smbios)
- page: docs/operating/unattended.md
  kind: sh
  text: qm set 120 --args "-smbios type=11,path=/root/holdfast.smbios"
- page: docs/operating/unattended.md
  kind: json
  file: manual/unattended-4.json
  text: |
    { "facility": "Port of Kaldvik", "owner": "ingrid", "password": "…", "backupKey": "age1…", "backupSigningKey": "…", "joinKey": "…" }
- page: docs/operating/update-containers.md
  kind: sh
  text: docker run --rm --network none -v "$PWD":/media localhost/holdfast:OLD update unpack /media/holdfast-VERSION.raucb --to /media
- page: docs/operating/update-containers.md
  kind: sh
  text: docker load -i holdfast_VERSION_amd64.oci.tar
- page: docs/operating/update-containers.md
  kind: sh
  text: $EDITOR .env
- page: docs/operating/update-containers.md
  kind: sh
  text: docker compose up -d
- page: docs/operating/update-containers.md
  kind: sh
  text: docker compose exec holdfast holdfast health
- page: docs/operating/update.md
  kind: sh
  text: holdfast update cluster holdfast-VERSION.raucb
- page: docs/operating/update.md
  kind: sh
  text: holdfast update stop
- page: docs/operating/update.md
  kind: sh
  text: holdfast update sites upload holdfast-VERSION.raucb
- page: docs/operating/update.md
  kind: sh
  text: holdfast update sites send --all
- page: docs/operating/update.md
  kind: sh
  text: holdfast update sites list
- page: docs/operating/update.md
  kind: sh
  text: holdfast update sites install pier --wait
- page: docs/operating/update.md
  kind: sh
  text: holdfast update sites cancel pier
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast send ops "Gas leak at berth 4" --require-ack 10m --ack-from any
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast send ops "Fire in hall 2. Go to the north gate." --require-ack 5m --roll-call
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast channel template add all-staff "Evacuation" "Go to your assembly point." --require-ack 10m --roll-call
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast channel escalation ops --step @anna,%duty-manager --step 10m:supervisors --repeat 2 --repeat-after 15m
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast channel escalation ops --clear-within 30m
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast shelve ops 17 --for 2h --reason "Sensor is defective"
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast silence add ops --source pump-2 --for 2h --reason "Seal change"
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast silence list
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast faults
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast faults ops --state taken --priority urgent
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast faults --state ended --source ups --search battery --limit 500 --json
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast alarms report --days 7 --channel ops --csv
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast alarms timeline ops 42 --person ben
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast duty create "Duty electrician" --channel electrical --time-zone Europe/Berlin
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast duty override "Duty electrician" dora --replaces anna --from "2027-03-01 06:00" --until "2027-03-08 06:00"
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast duty take "Duty electrician" --next-shift
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast duty history "Duty electrician" --from 2027-03-01 --days 31
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast duty shifts
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast alarms --taken
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast duty plan "Shift lead" --template continental --crews crew-a,crew-b,crew-c,crew-d --starts-on 2027-01-04
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast duty plan "Shift lead" --export > plan.csv
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast duty plan "Shift lead" --import plan.csv --dry-run
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast duty plan "Shift lead" --import plan.csv
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast duty plan "Shift lead" --gaps intended
- page: docs/reference/alarm-details.md
  kind: sh
  text: holdfast duty plan "Duty electrician" --shift "daily 06:00-22:00 anna" --shift "daily 22:00-06:00 bo,cem every 7d from 2027-01-04"
- page: docs/reference/backup-format.md
  kind: sh
  text: bytes=$(grep -a -m 1 '^sha256 ' FILE | cut -d ' ' -f 3 | sed 's/^0*//')
- page: docs/reference/backup-format.md
  kind: sh
  text: head -c "$bytes" FILE | tail -n +3 | age -d -i holdfast-recovery.key | zstd -d | tar -x
- page: docs/reference/chat-details.md
  kind: sh
  text: holdfast send @ann,@bo "Gate 3 at 14:00?"
- page: docs/reference/chat-details.md
  kind: sh
  text: holdfast tail @ann,@bo
- page: docs/reference/chat-details.md
  kind: sh
  text: holdfast send ops --markdown '**Pump 3** is hot'
- page: docs/reference/chat-details.md
  kind: sh
  text: holdfast thread ops 18
- page: docs/reference/chat-details.md
  kind: sh
  text: holdfast send ops "On my way" --reply 18 --thread-only
- page: docs/reference/chat-details.md
  kind: sh
  text: holdfast search 'pump from:@anna has:file after:2026-03-01'
- page: docs/reference/chat-details.md
  kind: sh
  text: holdfast mentions --unread
- page: docs/reference/chat-details.md
  kind: sh
  text: holdfast channel notify ops mentions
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
         │ backoff                                            └──── resync ───────┘
      waiting ◀───────────────────────────────────────────────────────────────────
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-3.json
  text: |
    {"t":"unstored","alarms":[{"id":"mJ0c1yq3Zr8kT5wVb2nXaQ","channel":"c_0mwtg53ns30my7ucoj1u","from":"p_0mwtg53351mpsmsegcrj","sender":"ups","text":"On battery","at":1795449277000,"rings":true}],"omitted":0}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-4.json
  text: |
    {"t":"notice","level":"warning","code":"home","message":"The link to the core is down. Your messages are queued at this site and sent when the link is restored.","home":{"isConnected":false,"since":1795449270000,"waiting":3,"signInUntil":1795708470000}}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-5.json
  text: |
    {"t":"pending","channel":"c_0mwtg53ns30my7ucoj1u","id":"01M84HVJX39PSMD9WMRA2S6FQ3","from":"p_0mwtg4mix5fwox1qkt8b","at":1795449277352,"kind":"text","body":"Gate 4 is open"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-6.json
  text: |
    {"t":"hello","protocol":1,"node":"n_0mwtg4mg10bshvybempb","nodeName":"n1","facility":"Test Hall","nonce":"q1mBDkPpXwNf9ZkS0v3uY2aT","version":"0.1.0","at":1795449276959}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-7.json
  text: |
    {"t":"auth","token":"YCs_9UB6C0pzRmfHSxxvFELLJEE-bIjMZOk7AQRNvks","client":"ward-display/2.1"}
- page: docs/reference/client-protocol.md
  kind: json call auth.login
  file: manual/client-protocol-8.json
  text: |
    {"name":"ward-display","password":"correct horse battery"}
- page: docs/reference/client-protocol.md
  kind: json answer
  file: manual/client-protocol-9.json
  text: |
    {"result":{"data":{"sessionId":"s_0mwtgd9rbgc6q4z49rs8","person":{"id":"p_0mwtg4mix5fwox1qkt8b","name":"ward-display","displayName":"Ward display","role":"member"},"mustChange":false,"deviceId":null,"deviceStatus":null,"expiresAt":1798041276959,"token":"YCs_9UB6C0pzRmfHSxxvFELLJEE-bIjMZOk7AQRNvks"}}}
- page: docs/reference/client-protocol.md
  kind: json refusal
  file: manual/client-protocol-10.json
  text: |
    {"error":{"message":"Name or password is wrong.","code":-32001,"data":{"code":"UNAUTHORIZED","httpStatus":401,"path":"auth.login","holdfast":"wrong-credentials","retryAfterMs":null}}}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-11.json
  text: |
    {"t":"ready","person":{"id":"p_0mwtg4mix5fwox1qkt8b","name":"ada","displayName":"Ada","role":"owner"},"session":"s_0mwtgd9rbgc6q4z49rs8","device":"d_0mwtg51wza2cp9yreldd","channels":[{"id":"c_0mwtg53ns30my7ucoj1u","name":"ops","kind":"group","topic":"","head":17,"floor":1,"delivered":17,"read":12,"unread":3,"archived":false,"mayPost":true},{"id":"c_0mwtg559scjofklexnqx","name":null,"kind":"direct","topic":"","head":1,"floor":1,"delivered":0,"read":0,"unread":1,"archived":false,"mayPost":true,"peer":{"id":"p_0mwtg53351mpsmsegcrj","name":"bob","displayName":"Bob"}}],"at":1795449277352,"quorum":true,"branch":"r3.e.bM3kW0xQ.tY0w.9Fbc"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-12.json
  text: |
    {"t":"sync","id":1,"since":{"c_0mwtg53ns30my7ucoj1u":15,"c_0mwtg559scjofklexnqx":0}}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-13.json
  text: |
    [{"t":"page","channel":"c_0mwtg53ns30my7ucoj1u","entries":[{"channel":"c_0mwtg53ns30my7ucoj1u","seq":16,"id":"a-1","from":"p_0mwtg53351mpsmsegcrj","at":1795449270000,"kind":"text","body":"Ready"},{"channel":"c_0mwtg53ns30my7ucoj1u","seq":17,"id":"a-2","from":"p_0mwtg53351mpsmsegcrj","at":1795449271000,"kind":"text","body":"Go","priority":"urgent","target":15}],"floor":1,"head":17,"more":false},{"t":"synced","id":1}]
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-14.json
  text: |
    {"t":"history","id":7,"channel":"c_0mwtg53ns30my7ucoj1u","after":15,"limit":200}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-15.json
  text: |
    {"t":"resync","reason":"This connection was too slow and missed entries. Sync to fetch them."}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-16.json
  text: |
    {"t":"ready","person":{"id":"p_0mwtg4mix5fwox1qkt8b","name":"ada","displayName":"Ada","role":"owner"},"session":"s_0mwtgd9rbgc6q4z49rs8","device":null,"channels":[{"id":"c_0mwtg53ns30my7ucoj1u","name":"ops","kind":"group","topic":"","head":19,"floor":1,"delivered":12,"read":12,"unread":3,"archived":false,"mayPost":true,"shared":14}],"at":1795449277352,"quorum":true,"branch":"r4.e.Zc81nPq_.Jd4x.tY0w.9Fbc"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-17.json
  text: |
    {"t":"branch","branch":"r4.e.Zc81nPq_.Jd4x.tY0w.9Fbc"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-18.json
  text: |
    {"t":"entry","channel":"c_0mwtg53ns30my7ucoj1u","seq":18,"id":"01M84HVJX39PSMD9WMRA2S6FQ3","from":"p_0mwtg4mix5fwox1qkt8b","at":1795449277352,"kind":"text","body":"Gate 4 is open"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-19.json
  text: |
    {"t":"groups","groups":["g_0mwtg53ns30my7ucoj2v"]}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-20.json
  text: |
    [{"t":"edit","channel":"c_0mwtg53ns30my7ucoj1u","id":"e-1","seq":18,"body":"Gate 5 is open"},{"t":"delete","channel":"c_0mwtg53ns30my7ucoj1u","id":"d-1","seq":16}]
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-21.json
  text: |
    {"t":"pin","channel":"c_0mwtg53ns30my7ucoj1u","id":"p-1","seq":18,"pinned":true}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-22.json
  text: |
    {"t":"react","channel":"c_0mwtg53ns30my7ucoj1u","id":"r-1","seq":18,"emoji":"👍"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-23.json
  text: |
    {"t":"acknowledge","channel":"c_0mwtg53ns30my7ucoj1u","id":"a-1","seq":18}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-24.json
  text: |
    {"t":"remind","channel":"c_0mwtg53ns30my7ucoj1u","id":"a-2","seq":18}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-25.json
  text: |
    {"t":"cancelAlarm","channel":"c_0mwtg53ns30my7ucoj1u","id":"a-3","seq":18}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-26.json
  text: |
    {"t":"clearAlarm","channel":"c_0mwtg53ns30my7ucoj1u","id":"a-4","seq":18}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-27.json
  text: |
    {"t":"handBackAlarm","channel":"c_0mwtg53ns30my7ucoj1u","id":"a-6","seq":18}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-28.json
  text: |
    {"t":"escalateAlarm","channel":"c_0mwtg53ns30my7ucoj1u","id":"a-7","seq":18,"step":0}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-29.json
  text: |
    {"t":"markSafe","channel":"c_0mwtg53ns30my7ucoj1u","id":"a-8","seq":18,"person":"p_0mwtg53ns30my7ucoj1v"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-30.json
  text: |
    {"t":"reopenAlarm","channel":"c_0mwtg53ns30my7ucoj1u","id":"a-5","seq":18}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-31.json
  text: |
    {"t":"takeDuty","channel":"c_0mwtg53ns30my7ucoj1u","id":"d-1","role":"dr_0mwtg53ns30my7ucoj2v"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-32.json
  text: |
    {"t":"releaseDuty","channel":"c_0mwtg53ns30my7ucoj1u","id":"d-2","role":"dr_0mwtg53ns30my7ucoj2v"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-33.json
  text: |
    {"t":"silence","channel":"c_0mwtg53ns30my7ucoj1u","id":"s-1","key":"pump 2","forMs":7200000,"reason":"Seal change"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-34.json
  text: |
    {"t":"endSilence","channel":"c_0mwtg53ns30my7ucoj1u","id":"s-2","silence":"s-1"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-35.json
  text: |
    {"t":"prefer","channel":"c_0mwtg53ns30my7ucoj1u","id":"n-1","notify":"mentions","seq":18,"saved":true}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-36.json
  text: |
    {"t":"preferences","quietHours":{"from":"22:00","to":"06:00","timeZone":"Europe/Berlin"}}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-37.json
  text: |
    {"t":"ack","id":"01M84HVJX39PSMD9WMRA2S6FQ3","channel":"c_0mwtg53ns30my7ucoj1u","seq":18,"at":1795449277352}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-38.json
  text: |
    {"t":"sign","id":"01M84HVJX39PSMD9WMRA2S6FQ3","proof":"eyJ0eXAiOiJkcG9wK2p3dCJ9.eyJodG0iOiJQT1NUIn0.c2lnbmF0dXJl"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-39.json
  text: |
    {"t":"error","code":"rate-limited","message":"Rate limit exceeded. The node resumes reading in 2 s; nothing is lost.","retryAfterMs":1800}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-40.json
  text: |
    {"t":"mark","channel":"c_0mwtg53ns30my7ucoj1u","delivered":18,"read":17}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-41.json
  text: |
    {"t":"marks","channel":"c_0mwtg53ns30my7ucoj1u","person":"p_0mwtg53351mpsmsegcrj","delivered":18,"read":17}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-42.json
  text: |
    {"t":"alarm","ring":true,"alarm":{"channel":"c_0mwtg53ns30my7ucoj1u","from":"p_0mwtg53351mpsmsegcrj","id":"01M84HVJX39PSMD9WMRA2S6FQ3","seq":12,"channelName":"ops","senderName":"Bob","text":"Pump 2 has stopped","state":"ringing","priority":"urgent","at":1795449277000,"ack":{"withinMs":600000,"from":"any"},"remainingMs":540000,"recipients":8,"acknowledged":0,"takenBy":null,"step":0,"grouped":0,"closed":null,"mine":"waiting","canManage":false}}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-43.json
  text: |
    [{"t":"channel","change":"added","channel":{"id":"c_0mwtg559scjofklexnqx","name":null,"kind":"direct","topic":"","head":0,"floor":1,"delivered":0,"read":0,"unread":0,"archived":false,"mayPost":true,"peer":{"id":"p_0mwtg53351mpsmsegcrj","name":"bob","displayName":"Bob"}}},{"t":"channel","change":"removed","channel":{"id":"c_0mwtg53ns30my7ucoj1u"}}]
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-44.json
  text: |
    {"t":"probe"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-45.json
  text: |
    {"t":"sound","state":"ready"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-46.json
  text: |
    [{"t":"watch","presence":true},{"t":"presence","state":"away"}]
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-47.json
  text: |
    {"t":"presence","people":[{"person":"p_0mwtg53351mpsmsegcrj","state":"online","lastSeenAt":1795449277352,"devices":[{"id":"d_0mwtg51wza2cp9yreldd","name":"Ward tablet","platform":"android","state":"online","site":"main","since":1795449270000}]}]}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-48.json
  text: |
    {"t":"profile","person":"p_0mwtg53351mpsmsegcrj","picture":"9f86d081884c7d659a2feaa0c55ad015","status":{"emoji":"☕","text":"On a break","until":1795451070000}}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-49.json
  text: |
    {"t":"typing","channel":"c_0mwtg53ns30my7ucoj1u"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-50.json
  text: |
    {"t":"typing","channel":"c_0mwtg53ns30my7ucoj1u","person":"p_0mwtg53351mpsmsegcrj"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-51.json
  text: |
    {"t":"query","id":1,"path":"presence.states","input":{"people":["p_0mwtg53351mpsmsegcrj"]},"subscribe":true}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-52.json
  text: |
    {"t":"result","id":1,"at":1795449277352,"version":"wq7yT1kZr0aB3cXe","data":["online"]}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-53.json
  text: |
    [{"t":"unsubscribe","id":1},{"t":"visibility","hidden":true}]
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-54.json
  text: |
    {"t":"ping","id":1}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-55.json
  text: |
    {"t":"pong","id":1}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-56.json
  text: |
    {"t":"notice","level":"alert","code":"disk","message":"The disk is full (12 MB free): messages are refused; reading and signing in still work. Free some space on /var/lib/holdfast."}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-57.json
  text: |
    {"t":"error","code":"not-member","message":"You are not a member of this channel.","id":"01M84HVJX39PSMD9WMRA2S6FQ3"}
- page: docs/reference/compatibility.md
  kind: sh
  text: npm run interface
- page: docs/reference/compatibility.md
  kind: sh
  text: npm run interface -- release
- page: docs/reference/device-protocols.md
  kind: text
  file: manual/device-protocols-1.text
  text: |
    *.notice action(type="omfwd" target="NODE" port="5514" protocol="tcp" TCP_Framing="octet-counted")
- page: docs/reference/device-protocols.md
  kind: sh
  text: holdfast token snmp-user ups-2 monitor --auth sha-256 --priv aes
- page: docs/reference/device-protocols.md
  kind: sh
  text: holdfast node set snmpPort 1162 --node kaldvik-1
- page: docs/reference/device-protocols.md
  kind: sh
  text: holdfast channel create alarms --kind group --members sigrid,haakon
- page: docs/reference/device-protocols.md
  kind: sh
  text: holdfast token create ups-2 --channels alarms --can post,device --from 10.0.1.7 --require-ack 10m --min-priority high
- page: docs/reference/device-protocols.md
  kind: sh
  text: snmptrap -Ci -v2c -c any NODE:1162 '' 1.3.6.1.2.1.33.2.1
- page: docs/reference/device-protocols.md
  kind: sh
  text: snmptrap -Ci -v2c -c any NODE:1162 '' 1.3.6.1.2.1.33.2.4 1.3.6.1.2.1.33.1.6.2.1.2.1 o 1.3.6.1.2.1.33.1.6.3.2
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
- page: docs/reference/firewall.md
  kind: text
  file: manual/firewall-1.text
  text: |
    flush ruleset

    define NODES     = { 10.0.0.1, 10.0.0.2, 10.0.0.3 }
    define SHARED    = 10.0.0.50
    define CLIENTS   = 10.0.0.0/24
    define ADMINS    = 10.0.0.5
    define EQUIPMENT = 10.0.1.7
    define BACKUP    = 10.0.0.5
    define DNS       = 10.0.0.5
    define NTP       = 10.0.0.5

    table inet filter {
      chain input {
        type filter hook input priority filter; policy drop;
        iif lo accept
        ct state established,related accept
        ip saddr $ADMINS tcp dport 22 accept                    # SSH
        ip saddr $CLIENTS tcp dport 7443 accept                 # HTTPS
        ip saddr $NODES tcp dport { 7443, 7444, 7446 } accept   # cluster
        ip saddr $NODES ip protocol 112 accept                  # VRRP
        ip saddr $EQUIPMENT udp dport { 1162, 5514 } accept     # SNMP, syslog
        ip saddr $EQUIPMENT tcp dport { 2525, 5514 } accept     # mail, syslog
        udp dport { 5353, 7447 } accept                         # discovery
      }
      chain output {
        type filter hook output priority filter; policy drop;
        oif lo accept
        ct state established,related accept
        ip daddr $NODES tcp dport { 7443, 7444, 7446 } accept   # cluster
        ip daddr $NODES ip protocol 112 accept                  # VRRP
        ip daddr $SHARED tcp dport 7443 accept                  # handover test
        ip daddr $BACKUP tcp dport 22 accept                    # SFTP; SMB uses 445
        ip daddr $DNS meta l4proto { tcp, udp } th dport 53 accept
        ip daddr $NTP udp dport 123 accept
        udp dport { 5353, 7447 } accept                         # discovery
        udp sport 7447 accept                                   # discovery replies
      }
    }
- page: docs/reference/presets.md
  kind: text
  file: manual/presets-1.text
  text: |
    device=%device&sensor=%name&status=%status&message=%message&sensorid=%sensorid
- page: docs/reference/presets.md
  kind: text
  file: manual/presets-2.text
  text: |
    if $programname == "upsmon" or $programname == "nut-monitor" then
      action(type="omfwd" target="NODE" port="5514" protocol="tcp")
- page: docs/reference/sdk.md
  kind: sh
  text: curl --cacert ca.pem -O https://NODE:7443/sdk/holdfast-client.tgz
- page: docs/reference/sdk.md
  kind: sh
  text: npm install ./holdfast-client.tgz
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
    holdfast.onMessage(/^status\?/, (message) => message.reply('All pumps are running.'))
    await holdfast.send('alarms', 'The bot is online.', { priority: 'high' })
- page: docs/reference/sdk.md
  kind: ts
  file: manual/sdk-3.ts
  text: |
    import { openAsBlob } from 'node:fs'

    const { seq } = await holdfast.send('alarms', 'Somebody is at gate 4', { priority: 'urgent' })
    const image = await holdfast.upload(await openAsBlob('gate.jpg'), { name: 'gate.jpg', type: 'image/jpeg' })
    await holdfast.send('alarms', 'gate.jpg', { files: [image], reply: seq })
- page: docs/reference/sdk.md
  kind: ts
  file: manual/sdk-4.ts
  text: |
    const { seq } = await holdfast.send('alarms', 'Pump 3 is hot', { ack: '10m', ackFrom: 'any', alarmKey: 'pump-3' })
    const waiting = (await holdfast.acks('alarms', seq)).filter(({ acknowledged }) => !acknowledged)
    await holdfast.send('alarms', 'Pump 3 has cooled down', { alarmKey: 'pump-3', allClear: true })
- page: docs/reference/sdk.md
  kind: ts
  file: manual/sdk-5.ts
  text: |
    await holdfast.duty.create('Duty electrician', 'alarms', { timeZone: 'Europe/Oslo' })
    const rotation = { startsOn: '2027-01-04', everyDays: 7 }
    await holdfast.duty.update('Duty electrician', {
      shifts: [{ days: ['sat', 'sun'], from: '06:00', to: '06:00', people: ['anna', 'bo'], rotation }],
    })
    await holdfast.escalation('pumps', { steps: [{ roles: ['Duty electrician'] }], repeat: { times: 2, afterMs: 600_000 } })
- page: docs/reference/sdk.md
  kind: html
  file: manual/sdk-6.html
  text: |
    <ul id="list"></ul>
    <script type="module">
      import { connect } from 'https://node1:7443/sdk/holdfast-client.js'
      const holdfast = await connect({ url: 'https://node1:7443', token: 'hf_…', begin: 'oldest' })
      holdfast.onEntry(({ text, from }) => list.append(Object.assign(document.createElement('li'), { textContent: `${from.name}: ${text}` })))
    </script>
- page: docs/reference/sdk.md
  kind: python
  file: manual/sdk-7.python
  text: |
    import holdfast

    client = holdfast.Client("https://node1:7443", token=open("token").read(), ca="ca.pem", state="bot.json")
    client.send("alarms", "Pump 3 is hot", priority="urgent")
    client.send("alarms", "Somebody is at gate 4", files=[client.upload("gate.jpg")])
    for message in client.messages():
        if message.text == "status?":
            message.reply("All pumps are running.")
- page: docs/reference/third-party.md
  kind: sh
  text: grype sbom:holdfast-VERSION.cdx.json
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
    //   curl --cacert ca.pem -O https://NODE:7443/sdk/holdfast-client.tgz && npm install ./holdfast-client.tgz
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
    The header is the first line; commas, semicolons or tabs separate the cells. A malformed file changes nothing.
    """
    import csv
    import io
    import json
    import re
    import subprocess
    import sys
    import unicodedata


    def holdfast(*words):
        done = subprocess.run(["holdfast", *words], check=True, stdout=subprocess.PIPE, encoding="utf-8")
        return [line for line in done.stdout.split("\n") if line]


    def stored(name):
        """A login name as the node stores it: "Night Watch" is night-watch."""
        name = re.sub("[\u200c\u200d]", "", unicodedata.normalize("NFC", name))
        return "-".join(name.split()).lower().replace("i\u0307", "i")


    def read_people(file):
        """Display names by login name. A misread row would suspend somebody, so any doubt ends the program."""
        with open(file, "rb") as source:
            data = source.read()
        try:
            text = data.decode("utf-16" if data[:2] in (b"\xff\xfe", b"\xfe\xff") else "utf-8-sig")
        except UnicodeError:
            sys.exit(f'{file} is not Unicode: save it as "CSV UTF-8".')
        header = re.match("[^\r\n]*", text)[0]
        rows = csv.reader(io.StringIO(text, newline=""), delimiter=max(",;\t", key=header.count), strict=True)
        people = {}
        try:
            titles = [re.sub(r"[\s_-]", "", title).lower() for title in next(rows, [])]
            if titles.count("name") != 1 or titles.count("displayname") != 1:
                raise csv.Error("the header must have the columns name and displayName, once each")
            for cells in rows:
                if not "".join(cells).strip():
                    continue
                row = dict(zip(titles, cells))
                name = stored(row.get("name", ""))
                if "".join(cells[len(titles):]).strip() or "displayname" not in row:
                    raise csv.Error(f"the row has {len(cells)} cells, but the header has {len(titles)}")
                if not name or name in people:
                    raise csv.Error("the name is missing or repeated")
                people[name] = row["displayname"].strip() or name
        except csv.Error as error:
            sys.exit(f"{file}, line {rows.line_num}: {error}.")
        return people


    node, file = sys.argv[1:]
    wanted = read_people(file)
    if not wanted:
        sys.exit(f"{file} is empty: that would suspend everybody.")
    holdfast("login", "--url", node, "--user", "hr", "--password-file", "hr.password", "--ca", "ca.pem")
    people = [json.loads(line) for line in holdfast("person", "list", "--json")]
    changes = []
    for person in people:
        is_member = person["role"] == "member" and person["kind"] == "person"
        if is_member and person["status"] == "active" and stored(person["name"]) not in wanted:
            changes.append(["suspend", person["name"]])
    for name in sorted(wanted.keys() - {stored(person["name"]) for person in people}):
        changes.append(["add", f"--display-name={wanted[name]}", "--", name])
    # One refused change must not block the others.
    failed = []
    for change in changes:
        try:
            holdfast("person", *change)
        except subprocess.CalledProcessError:
            failed.append(change[-1])
    if failed:
        sys.exit(f"These people were not added or suspended: {', '.join(failed)}.")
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
        const { connect } = await import(`${node}/sdk/holdfast-client.js`)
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
