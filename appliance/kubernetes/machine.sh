# Process 1 of the cluster's namespaces. supervisor.ts starts it in the state folder, with the log folder as its argument.
set -euo pipefail
[ $$ = 1 ] || { echo 'Start the cluster with: npm run kubernetes -- up'; exit 1; }
here=$(dirname "$0") state=$PWD logs=$1
mkdir var-lib var-log stand-ins cni

start() { "$@" >>"$logs/$(basename "$1").log" 2>&1 & }
await() {
  for _ in $(seq 300); do
    "$@" >/dev/null 2>&1 && return
    [ -z "$(jobs | grep -v Running)" ] || break
    sleep 1
  done
  echo "Stopped waiting for: $*"; jobs; exit 1
}
stand_in() { local file=stand-ins/${1//\//_}; printf '%b\n' "$2" >"$file"; mount --bind "$file" "$1"; }

# Files. The host's kernel settings become read-only, and only the cluster's own cgroups are visible.
hostname machine
mount -t tmpfs tmpfs /run
mount --bind var-lib /var/lib
mount --bind var-log /var/log
umount -R /sys/fs/cgroup
mount -t sysfs -o ro sysfs /sys
mount -t tmpfs tmpfs /sys/fs/cgroup
for controller in $(cut -d: -f2 /proc/self/cgroup); do
  mkdir "/sys/fs/cgroup/${controller#name=}"
  mount -t cgroup -o "${controller/name=/none,name=}" cgroup "/sys/fs/cgroup/${controller#name=}"
done
for folder in /proc/sys/*; do [ "$folder" = /proc/sys/net ] || mount --bind -o ro "$folder" "$folder"; done
# The kubelet insists on these global values.
for setting in vm/overcommit_memory=1 vm/panic_on_oom=0 kernel/panic=10 kernel/panic_on_oops=1 \
  kernel/keys/root_maxkeys=1000000 kernel/keys/root_maxbytes=25000000; do
  stand_in "/proc/sys/${setting%=*}" "${setting#*=}"
done
mount --bind /dev/null /dev/kmsg
stand_in /etc/resolv.conf 'nameserver 127.0.0.1'
stand_in /etc/hosts '127.0.0.1 localhost\n10.77.0.1 machine\n10.78.0.10 chat.example.lan\n10.78.0.11 devices.example.lan'
mount --make-rshared /

# The network has no default route. LAN: 10.77.0.0/24; load balancers: 10.78.0.0/24; pods: 10.244.0.0/24; Services: 10.96.0.0/24.
echo 1 >/proc/sys/net/ipv4/ip_forward
ip netns add lan
ip -batch - <<END
link set lo up
link add cni0 address 02:00:00:00:00:01 type bridge
addr add 10.244.0.1/24 dev cni0
link set cni0 up
route add 10.96.0.0/24 dev cni0
route add 10.78.0.0/24 dev cni0
link add lan0 type veth peer name eth0 netns lan
addr add 10.77.0.1/24 dev lan0
link set lan0 up
END
ip -n lan -batch - <<END
link set lo up
addr add 10.77.0.2/24 dev eth0
link set eth0 up
route add 10.78.0.0/24 via 10.77.0.1
END
cat >cni/pods.conflist <<END
{"cniVersion": "0.4.0", "name": "pods", "plugins": [{"type": "bridge", "bridge": "cni0", "isDefaultGateway": true, "hairpinMode": true,
  "ipam": {"type": "host-local", "subnet": "10.244.0.0/24"}}]}
END

# One temporary certificate serves as the CA, the server and the administrator.
cert=$state/cert.pem key=$state/key.pem
openssl req -x509 -newkey ec -pkeyopt ec_paramgen_curve:P-256 -nodes -days 30 -subj /O=system:masters/CN=admin \
  -addext subjectAltName=IP:10.77.0.1 -keyout "$key" -out "$cert"
install -m 600 /dev/stdin kubeconfig <<END
apiVersion: v1
kind: Config
current-context: test
clusters: [{name: test, cluster: {server: "https://10.77.0.1:6443", certificate-authority: "$cert"}}]
users: [{name: test, user: {client-certificate: "$cert", client-key: "$key"}}]
contexts: [{name: test, context: {cluster: test, user: test}}]
END
cat >admission.yaml <<END
apiVersion: apiserver.config.k8s.io/v1
kind: AdmissionConfiguration
plugins:
  - name: PodSecurity
    configuration:
      apiVersion: pod-security.admission.config.k8s.io/v1
      kind: PodSecurityConfiguration
      defaults: {enforce: restricted, warn: restricted}
END
cat >containerd.toml <<END
version = 2
disabled_plugins = ["io.containerd.internal.v1.opt", "io.containerd.snapshotter.v1.aufs"]
[plugins."io.containerd.grpc.v1.cri"]
sandbox_image = "localhost/pause:1"
restrict_oom_score_adj = true
disable_apparmor = true
cni = { bin_dir = "/usr/lib/cni", conf_dir = "$state/cni" }
END
cat >kubelet.yaml <<END
apiVersion: kubelet.config.k8s.io/v1beta1
kind: KubeletConfiguration
authentication: {x509: {clientCAFile: "$cert"}}
protectKernelDefaults: true
oomScoreAdj: 0
maxOpenFiles: $(ulimit -Hn)
failSwapOn: false
volumePluginDir: /var/lib/kubelet/volume-plugins
clusterDNS: [10.244.0.1]
clusterDomain: cluster.local
imageGCHighThresholdPercent: 100
evictionHard: {memory.available: 100Mi}
END
cat >Corefile <<END
cluster.local {
  bind 10.244.0.1
  errors
  kubernetes {
    kubeconfig kubeconfig test
    ttl 30
  }
  cache 30
}
. {
  bind 10.244.0.1
  template ANY ANY {
    rcode NXDOMAIN
  }
}
END

start etcd --data-dir etcd --unsafe-no-fsync --log-level warn
start containerd --config containerd.toml
start kube-apiserver --etcd-servers http://127.0.0.1:2379 --advertise-address 10.77.0.1 --service-cluster-ip-range 10.96.0.0/24 \
  --tls-cert-file "$cert" --tls-private-key-file "$key" --client-ca-file "$cert" --authorization-mode RBAC \
  --kubelet-client-certificate "$cert" --kubelet-client-key "$key" --admission-control-config-file admission.yaml \
  --service-account-issuer test --service-account-key-file "$cert" --service-account-signing-key-file "$key"

# The pause image is a static busybox that sleeps.
mkdir -p pause/root/bin
cp /bin/busybox pause/root/bin/
tar -C pause/root -cf pause/layer.tar bin
cat >pause/config.json <<END
{"architecture": "$(dpkg --print-architecture)", "os": "linux", "config": {"Entrypoint": ["/bin/busybox", "sleep", "9999999"]},
  "rootfs": {"type": "layers", "diff_ids": ["sha256:$(sha256sum <pause/layer.tar | cut -c1-64)"]}}
END
echo '[{"Config": "config.json", "RepoTags": ["localhost/pause:1"], "Layers": ["layer.tar"]}]' >pause/manifest.json
await ctr version
tar -C pause -c manifest.json config.json layer.tar | ctr -n k8s.io images import -

await kubectl get --raw /readyz
start kube-controller-manager --kubeconfig kubeconfig --leader-elect=false --secure-port 0 --root-ca-file "$cert" \
  --service-account-private-key-file "$key" --flex-volume-plugin-dir /var/lib/kubelet/volume-plugins
start kube-scheduler --kubeconfig kubeconfig --leader-elect=false --secure-port 0
start kubelet --kubeconfig kubeconfig --config kubelet.yaml --node-ip 10.77.0.1
await kubectl wait --for condition=Ready --timeout 1s node/machine
# The conntrack flags keep kube-proxy from changing the host's connection table.
start kube-proxy --kubeconfig kubeconfig --cluster-cidr 10.244.0.0/24 --oom-score-adj 0 \
  --conntrack-max-per-core 0 --conntrack-tcp-timeout-established 0 --conntrack-tcp-timeout-close-wait 0
start coredns
start node "$here/add-ons.ts"
kubectl apply -f - <<END
apiVersion: storage.k8s.io/v1
kind: StorageClass
metadata: {name: local, annotations: {storageclass.kubernetes.io/is-default-class: "true"}}
provisioner: kubernetes.io/no-provisioner
allowVolumeExpansion: true
END
await kubectl get serviceaccount default
await busybox nslookup -type=a kubernetes.default.svc.cluster.local 10.244.0.1
touch ready

wait -n -p exited || true
echo "The daemon with process ID $exited has exited. These still ran:"; jobs -l; exit 1
