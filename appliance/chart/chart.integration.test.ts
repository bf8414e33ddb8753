import { cpSync, mkdirSync, mkdtempSync, readFileSync, rmSync, writeFileSync } from 'node:fs'
import { dirname, join } from 'node:path'
import { afterAll, beforeAll, describe, expect, it } from 'vitest'
import { parseAllDocuments } from 'yaml'
import { configKeys, configSchema, variableName } from '../../apps/node/src/config/config.ts'
import { loadConfig } from '../../apps/node/src/config/load-config.ts'
import { cacheFolder, must, run } from '../test/programs.ts'
import { chart, digest, findHelm } from './chart-fixture.ts'
import { typeErrors } from './manifest-types-fixture.ts'

const token = 'a-token-of-the-facility-1234567890'
const image = ['--set', `image.digest=${digest}`]
const full = [
  ...['--set', 'replicas=5', '--set', `metrics.token=${token}`, '--set', 'service.type=LoadBalancer'],
  ...['--set', 'publicNames={chat.example.lan,10.20.0.5}', '--set', 'antiAffinity=preferred'],
  ...['--set', 'settings.logLevel=debug', '--set', 'settings.maxConnectionsPerAddress=5000'],
  ...['--set', 'persistence.storageClass=local', '--set', 'priorityClassName=facility'],
  ...['--set', 'nodeSelector.disk=ssd', '--set-json', 'tolerations=[{"operator":"Exists"}]'],
  ...['--set-json', 'networkPolicy.clients=[{"ipBlock":{"cidr":"10.0.0.0/8"}}]'],
  ...['--set-json', 'networkPolicy.dns={"peers":[{"ipBlock":{"cidr":"169.254.20.10/32"}}],"port":5353}'],
  ...['--set-json', 'image.pullSecrets=[{"name":"own-registry"}]', '--set', 'podAnnotations.team=a'],
  ...['--set-string', 'service.annotations.pool=lan', '--set', 'backups.existingClaim=shelf'],
  ...['--set', 'setup.existingSecret=facility'],
]
const pager = { to: [{ ipBlock: { cidr: '10.0.2.9/32' } }], ports: [{ port: 443, protocol: 'TCP' }] }
const devices = [
  ...[
    '--set',
    'settings.syslogPort=5514,settings.snmpPort=1162,settings.smtpPort=0,deviceService.ports.snmp=162',
  ],
  ...['--set-string', 'settings.mqttPort=1883', '--set', 'service.type=LoadBalancer'],
  ...['--set-json', 'networkPolicy.devices=[{"ipBlock":{"cidr":"10.0.1.0/24"}}]'],
  ...['--set-json', `networkPolicy.egress=${JSON.stringify([pager])}`],
]
const gateways = [
  ...['--set', 'gateways.enabled=true', '--set', 'gateways.existingSecret=codes', '--set', 'replicas=3'],
  ...['--set', 'publicNames={chat.example.lan}'],
  ...['--set', `metrics.token=${token}`],
]
const variants: Record<string, string[]> = { one: [], three: ['--set', 'replicas=3'], full }

// biome-ignore lint/suspicious/noExplicitAny: manifests are read here and there; their types are checked as a whole below
type Manifest = any

let helm: string
let folder: string

beforeAll(async () => {
  helm = await findHelm()
  mkdirSync(cacheFolder, { recursive: true })
  folder = mkdtempSync(join(cacheFolder, 'chart-'))
})
afterAll(() => rmSync(folder, { recursive: true, force: true }))

async function render(flags: readonly string[], release = 'harbour'): Promise<Manifest[]> {
  const text = await must([helm, 'template', release, chart, '--namespace', 'sea', ...image, ...flags])
  return parseAllDocuments(text).map((document) => {
    expect(document.errors).toEqual([])
    return document.toJS()
  })
}

const one = (manifests: Manifest[], kind: string, name?: string): Manifest => {
  const found = manifests.filter((each) => each.kind === kind && (!name || each.metadata.name === name))
  expect(found.map((each) => each.metadata.name)).toHaveLength(1)
  return found[0]
}
const podOf = (manifests: Manifest[]) => one(manifests, 'StatefulSet').spec.template.spec

/** The node's variables in the first pod of a workload, as the kubelet resolves them. */
function variablesOf(manifests: Manifest[], kind = 'StatefulSet'): Record<string, string> {
  const { env } = one(manifests, kind).spec.template.spec.containers[0]
  const resolve = ({ value, valueFrom }: Manifest): string =>
    value?.replace('$(POD_NAME)', 'harbour-holdfast-0') ??
    one(manifests, 'ConfigMap', valueFrom.configMapKeyRef.name).data[valueFrom.configMapKeyRef.key]
  const own = env.filter(({ name }: Manifest) => name.startsWith('HOLDFAST_'))
  return Object.fromEntries(own.map((each: Manifest) => [each.name, resolve(each)]))
}

it('Kubernetes’ types know every field of the manifests; a misspelt one and a wrong value would be found', async () => {
  const [misspelt, wrong] = [await render([]), await render([])]
  podOf(misspelt).containers[0].imagePulPolicy = 'Never'
  podOf(wrong).containers[0].ports[0].containerPort = 'https'
  const good = Object.entries({ ...variants, gateways, devices }).map(
    async ([name, flags]) => [name, await render(flags)] as const,
  )
  const output = await typeErrors(folder, { ...Object.fromEntries(await Promise.all(good)), misspelt, wrong })
  const errors = output.split('\n').filter((line) => /^\S/.test(line))
  expect(errors).toEqual([
    expect.stringMatching(/misspelt\.ts.*imagePulPolicy/),
    expect.stringMatching(/wrong\.ts.*'string' is not assignable to type 'number'/),
  ])
})

describe.each(Object.entries(variants))('the chart with the values "%s"', (_, flags) => {
  it('passes lint --strict', async () => {
    const output = await must([helm, 'lint', '--strict', chart, ...image, ...flags])
    expect(output).toContain('0 chart(s) failed')
  })

  it('renders manifests that Kubernetes’ own schemas take', async () => {
    for (const each of await render(flags)) {
      const path = `kubernetes-models/${each.apiVersion}/${each.kind}`
      const { [each.kind]: Model } = await import(/* @vite-ignore */ path)
      new Model(each).validate()
    }
  })

  it('sets what the node itself takes for its settings', async () => {
    const manifests = await render(flags)
    const container = podOf(manifests).containers[0]
    const variables = variablesOf(manifests)
    const config = await loadConfig({ flags: {}, variables })
    expect(config.clusterNodes).toHaveLength(one(manifests, 'StatefulSet').spec.replicas)
    expect(config.clusterNodes[0]).toBe(config.clusterAddress)
    expect(config).toMatchObject({ failover: 'load-balancer', shutdownDelayMs: 5000, publicPort: 443 })
    expect(config.setupFile).toBe(flags === full ? '/run/secrets/setup/setup.json' : null)
    // The hook checks the same settings.
    const { HOLDFAST_METRICS_TOKEN_FILE: _, ...checked } = variables
    expect(variablesOf(manifests, 'Job')).toEqual(checked)
    expect(config.dataDir).toBe('/data/node')
    expect(config.backupDir).toBe(flags === full ? '/backups' : null)
    const ports = Object.fromEntries(container.ports.map((each: Manifest) => [each.name, each.containerPort]))
    const { port, peerPort, raftPort } = config
    expect(ports).toEqual({ https: port, peer: peerPort, raft: raftPort })
    expect(config.publicNames).toContain('harbour-holdfast.sea.svc')
  })

  it('runs the image of the digest without any right, writing to its volume and /tmp only', async () => {
    const manifests = await render(flags)
    const pod = podOf(manifests)
    expect(pod).toMatchObject({
      automountServiceAccountToken: false,
      enableServiceLinks: false,
      securityContext: {
        runAsNonRoot: true,
        runAsUser: 10443,
        fsGroup: 10443,
        fsGroupChangePolicy: 'OnRootMismatch',
        seccompProfile: { type: 'RuntimeDefault' },
      },
    })
    expect(pod.containers).toHaveLength(1)
    expect(pod.containers[0]).toMatchObject({
      image: `localhost/holdfast@${digest}`,
      imagePullPolicy: 'IfNotPresent',
      securityContext: {
        allowPrivilegeEscalation: false,
        readOnlyRootFilesystem: true,
        capabilities: { drop: ['ALL'] },
      },
    })
    const writable = pod.containers[0].volumeMounts.filter((each: Manifest) => !each.readOnly)
    const backups = flags === full ? ['/backups'] : []
    expect(writable.map((each: Manifest) => each.mountPath).sort()).toEqual([...backups, '/data', '/tmp'])
    for (const probe of ['startupProbe', 'livenessProbe', 'readinessProbe'])
      expect(pod.containers[0][probe].httpGet).toMatchObject({ port: 'https', scheme: 'HTTPS' })
    expect(pod.containers[0].readinessProbe.httpGet.path).toBe('/readyz/traffic')
    for (const probe of ['startupProbe', 'livenessProbe'])
      expect(pod.containers[0][probe].httpGet.path).toBe('/healthz')
  })

  it('selects its own pods everywhere, and keeps secrets in Secrets', async () => {
    const manifests = await render(flags)
    const labels = one(manifests, 'StatefulSet').spec.template.metadata.labels
    const selectors = [
      one(manifests, 'StatefulSet').spec.selector.matchLabels,
      one(manifests, 'NetworkPolicy').spec.podSelector.matchLabels,
      ...manifests.filter((each) => each.kind === 'Service').map((each) => each.spec.selector),
    ]
    for (const selector of selectors) {
      expect(labels).toMatchObject(selector)
      expect(one(manifests, 'Job').spec.template.metadata.labels).not.toMatchObject(selector)
    }
    for (const each of manifests.filter(({ kind }) => kind !== 'Secret'))
      expect(JSON.stringify(each)).not.toContain(token)
  })
})

describe('the nodes of a cluster', () => {
  it('have names of their own before they are ready, start together, and are disturbed one at a time', async () => {
    const manifests = await render(['--set', 'replicas=3'])
    const set = one(manifests, 'StatefulSet')
    const nodes = one(manifests, 'Service', set.spec.serviceName)
    expect(nodes.spec).toMatchObject({ clusterIP: 'None', publishNotReadyAddresses: true })
    expect(set.spec).toMatchObject({
      replicas: 3,
      podManagementPolicy: 'Parallel',
      updateStrategy: { type: 'RollingUpdate' },
      minReadySeconds: 10,
    })
    expect(one(manifests, 'PodDisruptionBudget').spec.maxUnavailable).toBe(1)
    const address = podOf(manifests).containers[0].env.find(
      (each: Manifest) => each.name === 'HOLDFAST_CLUSTER_ADDRESS',
    )
    expect(address.value).toBe(`$(POD_NAME).${nodes.metadata.name}.sea.svc`)
    const { peerPort, raftPort } = configSchema.parse({ dataDir: '/x' })
    const [, between] = one(manifests, 'NetworkPolicy').spec.ingress
    expect(between.from).toEqual([{ podSelector: { matchLabels: set.spec.selector.matchLabels } }])
    const ports = nodes.spec.ports.map((each: Manifest) => each.port)
    expect(ports).toEqual([7443, peerPort, raftPort])
  })

  it('stand on machines of their own, unless the operator says otherwise', async () => {
    const affinity = async (mode: string) =>
      podOf(await render(['--set', `antiAffinity=${mode}`])).affinity?.podAntiAffinity
    expect(await affinity('required')).toHaveProperty('requiredDuringSchedulingIgnoredDuringExecution')
    expect(await affinity('preferred')).toHaveProperty('preferredDuringSchedulingIgnoredDuringExecution')
    expect(await affinity('none')).toBeUndefined()
  })

  it('reach nothing but each other and the name service', async () => {
    const { policyTypes, egress } = one(await render([]), 'NetworkPolicy').spec
    expect(policyTypes).toEqual(['Ingress', 'Egress'])
    expect(egress.flatMap((rule: Manifest) => rule.to.map((to: Manifest) => Object.keys(to)))).toEqual([
      ['podSelector'],
      ['namespaceSelector'],
    ])
  })

  it('ask the name service in kube-system at port 53, or the one that the operator names', async () => {
    const dns = async (...flags: string[]) => one(await render(flags), 'NetworkPolicy').spec.egress[1]
    const ports = (port: number) => ['UDP', 'TCP'].map((protocol) => ({ port, protocol }))
    const system = { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'kube-system' } } }
    expect(await dns()).toEqual({ ports: ports(53), to: [system] })
    const peers = [
      { namespaceSelector: { matchLabels: { 'kubernetes.io/metadata.name': 'openshift-dns' } } },
      { ipBlock: { cidr: '169.254.20.10/32' } },
    ]
    const file = join(folder, 'dns.yaml')
    writeFileSync(file, JSON.stringify({ networkPolicy: { dns: { peers, port: 5353 } } }))
    expect(await dns('--values', file)).toEqual({ ports: ports(5353), to: peers })
  })

  it('a single one has no budget that would keep its machine from being emptied', async () => {
    expect((await render([])).filter((each) => each.kind === 'PodDisruptionBudget')).toEqual([])
  })
})

describe('gateways', () => {
  const selector = { 'app.kubernetes.io/name': 'holdfast-gateway', 'app.kubernetes.io/instance': 'harbour' }

  it('pass lint and Kubernetes’ own schemas', async () => {
    await must([helm, 'lint', '--strict', chart, ...image, ...gateways])
    for (const each of await render(gateways)) {
      const { [each.kind]: Model } = await import(
        /* @vite-ignore */ `kubernetes-models/${each.apiVersion}/${each.kind}`
      )
      new Model(each).validate()
    }
  })

  it('take the clients, are as many as the load needs, and reach nothing but the nodes', async () => {
    const manifests = await render(gateways)
    const name = 'harbour-holdfast-gateways'
    const { spec } = one(manifests, 'Deployment', name)
    expect(spec.template.metadata.labels).toEqual(selector)
    expect(one(manifests, 'Service', 'harbour-holdfast').spec.selector).toEqual(selector)
    expect(one(manifests, 'HorizontalPodAutoscaler', name).spec).toMatchObject({
      scaleTargetRef: { kind: 'Deployment', name },
      minReplicas: 2,
      maxReplicas: 10,
    })
    // The autoscaler would be set back by every upgrade.
    expect(spec.replicas).toBeUndefined()
    const nodes = one(manifests, 'StatefulSet').spec.selector.matchLabels
    expect(selector).not.toMatchObject(nodes)
    const [toNodes] = one(manifests, 'NetworkPolicy', name).spec.egress
    expect(toNodes.to).toEqual([{ podSelector: { matchLabels: nodes } }])
    const [toHttps] = one(manifests, 'NetworkPolicy', 'harbour-holdfast').spec.ingress
    expect(toHttps.from).toEqual([{ podSelector: { matchLabels: selector } }])
  })

  it('can start while clients still reach the nodes', async () => {
    const clients = { ipBlock: { cidr: '10.0.0.0/8' } }
    const flags = [
      '--set',
      'gateways.routeClients=false',
      '--set-json',
      `networkPolicy.clients=${JSON.stringify([clients])}`,
    ]
    const manifests = await render([...gateways, ...flags])
    const nodes = one(manifests, 'StatefulSet').spec.selector.matchLabels
    expect(one(manifests, 'Service', 'harbour-holdfast').spec.selector).toEqual(nodes)
    const [toHttps] = one(manifests, 'NetworkPolicy', 'harbour-holdfast').spec.ingress
    expect(toHttps.from).toEqual([{ podSelector: { matchLabels: selector } }, clients])
  })

  it('have the rights and settings of a gateway, and the names that the Service had before them', async () => {
    const manifests = await render(gateways)
    const [container] = one(manifests, 'Deployment').spec.template.spec.containers
    const config = await loadConfig({ flags: {}, variables: variablesOf(manifests, 'Deployment') })
    expect(config.services).toContain('messaging')
    const mounted = container.volumeMounts.map(({ mountPath }: Manifest) => mountPath)
    for (const file of [config.gatewayCodeFile, config.metricsTokenFile])
      expect(mounted).toContain(dirname(file ?? ''))
    // The CA is made before they are switched on, and permits no other names.
    const before = variablesOf(await render([...gateways, '--set', 'gateways.enabled=false']))
    expect(variablesOf(manifests)).toEqual(before)
    expect(config.publicNames).toEqual(before.HOLDFAST_PUBLIC_NAMES.split(','))
    expect(container.securityContext).toMatchObject({
      readOnlyRootFilesystem: true,
      capabilities: { drop: ['ALL'] },
    })
  })
})

it('device ports reach the nodes, also beside gateways, and egress rules are appended', async () => {
  const manifests = await render([...gateways, ...devices])
  const ports = [
    { name: 'mqtt-tcp', protocol: 'TCP', port: 1883, targetPort: 1883 },
    { name: 'snmp-udp', protocol: 'UDP', port: 162, targetPort: 1162 },
    { name: 'syslog-udp', protocol: 'UDP', port: 5514, targetPort: 5514 },
    { name: 'syslog-tcp', protocol: 'TCP', port: 5514, targetPort: 5514 },
  ]
  const selector = one(manifests, 'StatefulSet').spec.selector.matchLabels
  const { spec } = one(manifests, 'Service', 'harbour-holdfast-devices')
  expect(spec).toEqual({ type: 'LoadBalancer', externalTrafficPolicy: 'Local', selector, ports })
  const { ingress, egress } = one(manifests, 'NetworkPolicy', 'harbour-holdfast').spec
  expect(ingress.at(-1)).toEqual({
    ports: ports.map(({ protocol, targetPort }) => ({ protocol, port: targetPort })),
    from: [{ ipBlock: { cidr: '10.0.1.0/24' } }],
  })
  expect(egress.slice(2)).toEqual([pager])
  expect((await render([])).filter(({ kind }) => kind === 'Service')).toHaveLength(2)
})

describe('the metrics token', () => {
  it('is mounted as a file from the Secret of the chart, or from the operator’s own', async () => {
    const own = await render(['--set', 'metrics.existingSecret=theirs'])
    expect(own.filter((each) => each.kind === 'Secret')).toEqual([])
    const made = await render(['--set', `metrics.token=${token}`])
    const name = one(made, 'Secret').metadata.name
    for (const [manifests, secretName] of [
      [own, 'theirs'],
      [made, name],
    ] as const) {
      const volume = podOf(manifests).volumes.find((each: Manifest) => each.name === 'secrets')
      expect(volume.secret.secretName).toBe(secretName)
      const mount = podOf(manifests).containers[0].volumeMounts.find(
        (each: Manifest) => each.name === 'secrets',
      )
      const { HOLDFAST_METRICS_TOKEN_FILE: file } = variablesOf(manifests)
      expect(file).toBe(`${mount.mountPath}/metrics-token`)
    }
  })
})

it('mounts a TLS Secret in nodes and gateways without subPath, so that renewals arrive', async () => {
  const manifests = await render([
    ...gateways,
    '--set',
    'tls.existingSecret=site,tls.names={a.example.org,b.example.org}',
  ])
  const config = await loadConfig({ flags: {}, variables: variablesOf(manifests) })
  const mountPath = dirname(config.tlsCertFile ?? '')
  expect(config).toMatchObject({
    tlsCertFile: `${mountPath}/tls.crt`,
    tlsKeyFile: `${mountPath}/tls.key`,
    tlsNames: ['a.example.org', 'b.example.org'],
  })
  for (const kind of ['StatefulSet', 'Deployment']) {
    const { containers, volumes } = one(manifests, kind).spec.template.spec
    expect(containers[0].volumeMounts).toContainEqual({ name: 'tls', mountPath, readOnly: true })
    expect(volumes).toContainEqual({ name: 'tls', secret: expect.objectContaining({ secretName: 'site' }) })
  }
})

/** What the chart sets itself, or nothing may change, since its ports and folders are those of its other objects. */
const ofTheChart = [
  ...['dataDir', 'backupDir', 'port', 'host', 'publicNames', 'clusterAddress', 'peerPort', 'raftPort'],
  ...['clusterNodes', 'setupFile'],
  ...['etcdPort', 'metricsTokenFile', 'tlsCertFile', 'tlsKeyFile', 'tlsNames'],
  // No scanner runs in the pod.
  'clamdSocket',
  // The chart installs no edge nodes.
  'fileCacheMb',
  // Its nodes are whole, and what is a gateway has its own Deployment.
  ...['services', 'gatewayCodeFile', 'publicPort'],
]

describe('settings', () => {
  it('are those of the node but for the chart’s own, and arrive under the names that the node reads', async () => {
    const { properties } = JSON.parse(readFileSync(join(chart, 'values.schema.json'), 'utf8'))
    const allowed = configKeys.filter((key) => !ofTheChart.includes(key))
    expect(properties.settings.propertyNames.enum).toEqual(allowed)
    const settings = Object.fromEntries(allowed.map((key) => [key, `of ${key}`]))
    expect(variablesOf(await render(['--set-json', `settings=${JSON.stringify(settings)}`]))).toMatchObject(
      Object.fromEntries(allowed.map((key) => [variableName(key), `of ${key}`])),
    )
  })

  it('regression: large numbers of a values file stay whole numbers', async () => {
    const file = join(folder, 'values.yaml')
    writeFileSync(file, 'settings:\n  hstsSeconds: 31536000\n  raftHeartbeatMs: 200\n  logFormat: text\n')
    expect(variablesOf(await render(['--values', file]))).toMatchObject({
      HOLDFAST_HSTS_SECONDS: '31536000',
      HOLDFAST_RAFT_HEARTBEAT_MS: '200',
      HOLDFAST_LOG_FORMAT: 'text',
    })
  })

  it('restart the nodes when they change, and so does the token, but scaling does not', async () => {
    const template = async (...flags: string[]) =>
      one(await render(['--set', `metrics.token=${token}`, ...flags]), 'StatefulSet').spec.template
    const before = await template()
    expect(await template('--set', `metrics.token=${token}x`)).not.toEqual(before)
    expect(await template('--set', 'settings.logLevel=debug')).not.toEqual(before)
    expect(await template('--set', 'replicas=5')).toEqual(before)
  })
})

describe('values that cannot be', () => {
  const refused: [string, string[], RegExp][] = [
    ['two nodes', ['--set', 'replicas=2'], /replicas/],
    ['a tag instead of a digest', ['--set', 'image.digest=latest'], /digest/],
    ['no digest', ['--set', 'image.digest='], /image\.digest is missing/],
    ['a misspelt value', ['--set', 'replica=3'], /replica/],
    ['a setting that is the chart’s', ['--set', 'settings.dataDir=/x'], /dataDir/],
    ['a setting that no node knows', ['--set', 'settings.retentionX=1'], /retentionX[\s\S]*maxConnections/],
    ['a setting with a slip of the pen', ['--set', 'settings.loglevel=debug'], /loglevel/],
    ['a short token', ['--set', 'metrics.token=short'], /token/],
    ['a list in a list of names', ['--set', 'publicNames={a\\,b}'], /publicNames/],
    ['a flag in a list of names', ['--set', 'publicNames={--help}'], /publicNames/],
    ['a policy without a name service', ['--set-json', 'networkPolicy.dns.peers=[]'], /peers/],
    ['gateways without a code', ['--set', 'gateways.enabled=true'], /gateways\.existingSecret is missing/],
    ['an unknown service type', ['--set', 'service.type=Ingress'], /type/],
  ]
  it.each(refused)('%s are refused with the reason', async (_, flags, reason) => {
    const { code, stderr } = await run([helm, 'template', 'x', chart, ...image, ...flags])
    expect(code).not.toBe(0)
    expect(stderr).toMatch(reason)
  })
})

describe('what Helm prints', () => {
  /** `helm template` leaves the notes out: here a template of the same chart carries them. */
  async function notes(...flags: string[]): Promise<string> {
    const place = join(mkdtempSync(join(folder, 'notes-')), 'holdfast')
    cpSync(chart, place, { recursive: true })
    cpSync(join(chart, 'templates/NOTES.txt'), join(place, 'notes'))
    const carrier = '{"kind": "Notes", "text": {{ tpl (.Files.Get "notes") . | toJson }}}\n'
    writeFileSync(join(place, 'templates/notes.yaml'), carrier)
    const only = ['--show-only', 'templates/notes.yaml', '--namespace', 'sea', ...image, ...flags]
    return parseAllDocuments(await must([helm, 'template', 'harbour', place, ...only]))[0]?.toJS().text
  }

  it('at the first installation is how to set the nodes up', async () => {
    expect(await notes()).toContain('kubectl -n sea logs harbour-holdfast-0')
    const three = await notes('--set', 'replicas=3')
    expect(three).toContain('harbour-holdfast-2.harbour-holdfast-nodes.sea.svc')
    expect(three).not.toContain('rollback')
    expect(await notes('--set', 'replicas=3,setup.existingSecret=facility')).not.toContain('set-up code')
  })

  it('regression: at an upgrade is what to look at, and the way back', async () => {
    const three = await notes('--is-upgrade', '--set', 'replicas=3')
    expect(three).toContain('kubectl -n sea rollout status statefulset/harbour-holdfast\n')
    expect(three).toContain('holdfast cluster status shows all voters as available')
    expect(three).toContain('does not start on harbour-holdfast-2, which is updated first')
    expect(three).toContain('helm -n sea rollback harbour\n')
    expect(three).not.toMatch(/read (its|the) set-up code/i)
    const alone = await notes('--is-upgrade')
    expect(alone).toContain(
      'The node restarts, and clients wait until it is back:\n\n  kubectl -n sea rollout status',
    )
    expect(alone).toContain(
      'If the new version does not start:\n\n  kubectl -n sea logs harbour-holdfast-0\n',
    )
    expect(alone).not.toMatch(/Nodes page|voters|set-up code/)
  })
})
