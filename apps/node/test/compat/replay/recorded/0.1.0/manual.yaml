# Recorded from release 0.1.0 by `npm run release:replay`. Do not edit.

- page: README.md
  kind: sh
  text: npm start
- page: README.md
  kind: sh
  text: npm test
- page: README.md
  kind: sh
  text: holdfast init --data /srv/holdfast --facility "Port of Kaldvik" --node kaldvik-1 --admin ingrid --admin-password-file pw
- page: README.md
  kind: sh
  text: holdfast serve --data /srv/holdfast --port 7443
- page: README.md
  kind: sh
  text: holdfast login --url https://kaldvik-1:7443 --user ingrid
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
  text: bytes=$(tail -n 1 FILE | cut -d ' ' -f 3 | sed 's/^0*//')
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
  text: holdfast cluster leave --url https://kaldvik-3:7443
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
  text: podman load -i holdfast_0.1.0_amd64.oci.tar
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_VERSION=0.1.0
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
  text: sudo podman run -d --name holdfast --restart=always --stop-timeout 60 --read-only --cap-drop=ALL --security-opt=no-new-privileges --env HOLDFAST_PUBLIC_NAMES=chat.example.lan -v holdfast-data:/data -p 443:7443 localhost/holdfast:0.1.0
- page: docs/operating/containers.md
  kind: sh
  text: sudo systemctl enable --now podman-restart
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_VERSION=0.1.0
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_CLUSTER_ADDRESS=kaldvik-2.example.lan
- page: docs/operating/containers.md
  kind: sh
  text: HOLDFAST_PUBLIC_NAMES=chat.example.lan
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
  text: sudo apt install ./holdfast_0.1.0_amd64.deb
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
  text: holdfast person set-role luis helpdesk
- page: docs/operating/people-and-devices.md
  kind: sh
  text: holdfast person erase intern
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
    {"t":"hello","protocol":1,"node":"n_0mwtg4mg10bshvybempb","nodeName":"n1","facility":"Test Hall","nonce":"q1mBDkPpXwNf9ZkS0v3uY2aT","version":"0.1.0","at":1795449276959}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-4.json
  text: |
    {"t":"auth","token":"YCs_9UB6C0pzRmfHSxxvFELLJEE-bIjMZOk7AQRNvks","client":"ward-display/2.1"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-5.json
  text: |
    {"t":"ready","person":{"id":"p_0mwtg4mix5fwox1qkt8b","name":"ada","displayName":"Ada","role":"owner"},"session":"s_0mwtgd9rbgc6q4z49rs8","device":"d_0mwtg51wza2cp9yreldd","channels":[{"id":"c_0mwtg53ns30my7ucoj1u","name":"ops","kind":"group","topic":"","head":17,"floor":1,"delivered":17,"read":12,"unread":3,"archived":false,"mayPost":true},{"id":"c_0mwtg559scjofklexnqx","name":null,"kind":"direct","topic":"","head":1,"floor":1,"delivered":0,"read":0,"unread":1,"archived":false,"mayPost":true,"peer":{"id":"p_0mwtg53351mpsmsegcrj","name":"bob","displayName":"Bob"}}],"at":1795449277352,"branch":"0"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-6.json
  text: |
    {"t":"sync","since":{"c_0mwtg53ns30my7ucoj1u":15,"c_0mwtg559scjofklexnqx":0}}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-7.json
  text: |
    [{"t":"page","channel":"c_0mwtg53ns30my7ucoj1u","entries":[{"channel":"c_0mwtg53ns30my7ucoj1u","seq":16,"id":"a-1","from":"p_0mwtg53351mpsmsegcrj","at":1795449270000,"kind":"text","body":"Ready"},{"channel":"c_0mwtg53ns30my7ucoj1u","seq":17,"id":"a-2","from":"p_0mwtg53351mpsmsegcrj","at":1795449271000,"kind":"text","body":"Go","priority":"urgent","target":15}],"floor":1,"head":17,"more":false},{"t":"synced"}]
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-8.json
  text: |
    {"t":"history","id":7,"channel":"c_0mwtg53ns30my7ucoj1u","after":15,"limit":200}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-9.json
  text: |
    {"t":"resync","reason":"This connection was too slow for what came; ask again for what is missing."}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-10.json
  text: |
    {"t":"ready","person":{"id":"p_0mwtg4mix5fwox1qkt8b","name":"ada","displayName":"Ada","role":"owner"},"session":"s_0mwtgd9rbgc6q4z49rs8","device":null,"channels":[{"id":"c_0mwtg53ns30my7ucoj1u","name":"ops","kind":"group","topic":"","head":19,"floor":1,"delivered":12,"read":12,"unread":3,"archived":false,"mayPost":true,"shared":14}],"at":1795449277352,"branch":"2-5d1f0c9be244"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-11.json
  text: |
    {"t":"entry","channel":"c_0mwtg53ns30my7ucoj1u","seq":18,"id":"01M84HVJX39PSMD9WMRA2S6FQ3","from":"p_0mwtg4mix5fwox1qkt8b","at":1795449277352,"kind":"text","body":"Gate 4 is open"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-12.json
  text: |
    [{"t":"edit","channel":"c_0mwtg53ns30my7ucoj1u","id":"e-1","seq":18,"body":"Gate 5 is open"},{"t":"delete","channel":"c_0mwtg53ns30my7ucoj1u","id":"d-1","seq":16}]
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-13.json
  text: |
    {"t":"ack","id":"01M84HVJX39PSMD9WMRA2S6FQ3","channel":"c_0mwtg53ns30my7ucoj1u","seq":18,"at":1795449277352}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-14.json
  text: |
    {"t":"mark","channel":"c_0mwtg53ns30my7ucoj1u","delivered":18,"read":17}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-15.json
  text: |
    {"t":"marks","channel":"c_0mwtg53ns30my7ucoj1u","person":"p_0mwtg53351mpsmsegcrj","delivered":18,"read":17}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-16.json
  text: |
    [{"t":"channel","change":"added","channel":{"id":"c_0mwtg559scjofklexnqx","name":null,"kind":"direct","topic":"","head":0,"floor":1,"delivered":0,"read":0,"unread":0,"archived":false,"mayPost":true,"peer":{"id":"p_0mwtg53351mpsmsegcrj","name":"bob","displayName":"Bob"}}},{"t":"channel","change":"removed","channel":{"id":"c_0mwtg53ns30my7ucoj1u"}}]
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-17.json
  text: |
    [{"t":"watch","presence":true},{"t":"presence","state":"away"}]
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-18.json
  text: |
    {"t":"presence","people":[{"person":"p_0mwtg53351mpsmsegcrj","state":"online","lastSeenAt":1795449277352,"devices":[{"id":"d_0mwtg51wza2cp9yreldd","name":"Ward tablet","platform":"android","state":"online","site":"main","since":1795449270000}]}]}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-19.json
  text: |
    {"t":"typing","channel":"c_0mwtg53ns30my7ucoj1u"}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-20.json
  text: |
    {"t":"typing","channel":"c_0mwtg53ns30my7ucoj1u","person":"p_0mwtg53351mpsmsegcrj"}
- page: docs/reference/client-protocol.md
  kind: json client
  file: manual/client-protocol-21.json
  text: |
    {"t":"ping","id":1}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-22.json
  text: |
    {"t":"pong","id":1}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-23.json
  text: |
    {"t":"notice","level":"alert","code":"disk","message":"The disk is full: messages are refused until there is room."}
- page: docs/reference/client-protocol.md
  kind: json server
  file: manual/client-protocol-24.json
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
  kind: ts
  file: manual/sdk-1.ts
  text: |
    import { readFile } from 'node:fs/promises'
    import { login } from '@holdfast/api/client/login'
    import { connectNode, createNodeFetch } from '@holdfast/api/client/node'
    import { createKeyFile, loadKeyFile } from '@holdfast/api/client/node-key-file'

    const urls = ['https://node1:7443', 'https://node2:7443']
    const ca = await readFile('ca.pem', 'utf8')
    const password = await readFile('password', 'utf8')
    const known = await loadKeyFile('device.key')
    const deviceKey = known ?? (await createKeyFile('device.key'))

    const session = await login({
      urls,
      name: 'pump-station',
      password: password.trim(),
      deviceKey,
      enrolled: known !== null,
      device: { name: 'Pump station 3', platform: 'plc gateway' },
      fetch: createNodeFetch({ ca }),
    })
    if (session.binding === 'pending') console.log('Waiting for approval; log in again afterwards.')

    const client = connectNode({
      urls,
      ca,
      token: session.token,
      ...(session.binding === 'bound' ? { deviceKey } : {}),
      begin: 'unread',
    })

    client.on('state', ({ state, error }) => console.log(state, error?.message ?? ''))
    for await (const entry of client.entries()) {
      if (entry.body === 'status?') await client.send(entry.channel, 'All pumps run.', { reply: entry.seq })
    }
- page: docs/reference/sdk.md
  kind: ts
  file: manual/sdk-2.ts
  text: |
    import { NodeList } from '@holdfast/api/client/node-list'

    const nodes = new NodeList(['https://node1:7443'], { discover: async () => ['https://10.0.0.3:7443'] })
- page: docs/reference/sdk.md
  kind: ts
  file: manual/sdk-3.ts
  text: |
    const api = createApi({ urls, token, deviceKey, fetch: createNodeFetch({ ca }) })
    const { rows } = await api.people.list.query({ text: 'ann' })
