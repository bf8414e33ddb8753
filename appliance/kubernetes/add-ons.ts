/** Runs on the Kubernetes node, in the state folder: stand-ins for a volume provisioner, a load balancer controller and a log collector. */
import { existsSync, globSync, linkSync, mkdirSync, readFileSync } from 'node:fs'
import { request } from 'node:https'
import { join, resolve } from 'node:path'
import { json } from 'node:stream/consumers'
import { setTimeout as sleep } from 'node:timers/promises'
import { apiServer, devices, https, logFolder } from './layout.ts'

interface Metadata {
  name: string
  namespace: string
  uid: string
}

interface Service {
  metadata: Metadata
  spec: { type: string }
  status: { loadBalancer: { ingress?: { ip: string }[] } }
}

interface Claim {
  metadata: Metadata
  spec: { volumeName?: string; accessModes: string[]; resources: { requests: object } }
}

const intervalMs = 1000
const cert = readFileSync('cert.pem')
const key = readFileSync('key.pem')

function call<Result>(path: string, method = 'GET', body?: object): Promise<Result> {
  const headers = { 'content-type': method === 'PATCH' ? 'application/merge-patch+json' : 'application/json' }
  return new Promise((done, fail) => {
    request(`${apiServer}/api/v1/${path}`, { method, headers, cert, key, ca: cert }, (response) => {
      if (Number(response.statusCode) < 300) done(json(response) as Promise<Result>)
      else fail(new Error(`${method} ${path}: HTTP ${response.resume().statusCode}`))
    })
      .on('error', fail)
      .end(body && JSON.stringify(body))
  })
}

/** A Service stays pending while another one holds its address. */
async function assignAddresses(): Promise<void> {
  const { items } = await call<{ items: Service[] }>('services')
  const taken = new Set(items.map(({ status }) => status.loadBalancer.ingress?.[0]?.ip))
  for (const { metadata, spec, status } of items) {
    const ip = (metadata.name.endsWith('-devices') ? devices : https).address
    if (spec.type !== 'LoadBalancer' || status.loadBalancer.ingress || taken.has(ip)) continue
    taken.add(ip)
    await call(`namespaces/${metadata.namespace}/services/${metadata.name}/status`, 'PATCH', {
      status: { loadBalancer: { ingress: [{ ip }] } },
    })
  }
}

const provisioned = new Set<string>()

/** The volumes are `local`, because the kubelet does not apply fsGroup to `hostPath`. */
async function provisionVolumes(): Promise<void> {
  for (const { metadata, spec } of (await call<{ items: Claim[] }>('persistentvolumeclaims')).items) {
    const { name, namespace, uid } = metadata
    if (spec.volumeName || provisioned.has(uid)) continue
    const path = resolve('volumes', `pv-${uid}`)
    mkdirSync(path, { recursive: true })
    const matchExpressions = [{ key: 'kubernetes.io/hostname', operator: 'Exists' }]
    await call('persistentvolumes', 'POST', {
      metadata: { name: `pv-${uid}` },
      spec: {
        local: { path },
        storageClassName: 'local',
        capacity: spec.resources.requests,
        accessModes: spec.accessModes,
        claimRef: { name, namespace, uid },
        nodeAffinity: { required: { nodeSelectorTerms: [{ matchExpressions }] } },
      },
    })
    provisioned.add(uid)
  }
}

/** The kubelet deletes a log with its pod. A hard link keeps it as NAMESPACE_POD_UID_CONTAINER_RESTARTS.log. */
async function keepPodLogs(): Promise<void> {
  for (const path of globSync('*/*/*.log', { cwd: 'var-log/pods' })) {
    const link = join(logFolder, 'pods', path.replaceAll('/', '_'))
    if (!existsSync(link)) linkSync(join('var-log/pods', path), link)
  }
}

for (;;) {
  for (const job of [assignAddresses, provisionVolumes, keepPodLogs])
    await job().catch((error: Error) => console.error(`${job.name}: ${error.message}`))
  await sleep(intervalMs)
}
