/** Real etcd members for tests, without a Holdfast node around them. */
import { mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { onTestFinished } from 'vitest'
import { freePorts } from '../../../test/free-ports.ts'
import { createLogger } from '../../platform/logger.ts'
import { createInterconnect, interconnectPaths } from '../../trust/interconnect.ts'
import { findEtcd } from './etcd-binary.ts'
import { EtcdClient } from './etcd-client.ts'
import { until } from './etcd-fixture.ts'
import { EtcdProcess, type EtcdProcessOptions } from './etcd-process.ts'

/** Writes a script that runs etcd with flags that override the node's, and returns its path. */
export function etcdWithFlags(folder: string, flags: string): string {
  const script = join(folder, 'etcd')
  writeFileSync(script, `#!/bin/sh\nexec '${findEtcd(null).path}' "$@" ${flags}\n`, { mode: 0o755 })
  return script
}

/** Repeats a call that etcd refuses while it starts, elects a leader or catches up. */
export async function retried<T>(what: string, call: () => Promise<T>): Promise<T> {
  const results: T[] = []
  await until(what, () =>
    call().then(
      (result) => results.push(result) > 0,
      () => false,
    ),
  )
  return results[0] as T
}

export class TestMember {
  readonly options: EtcdProcessOptions
  readonly client: EtcdClient
  /** The reason for each exit that the test did not ask for. */
  readonly exits: string[] = []
  #process: EtcdProcess | null = null

  constructor(options: Omit<EtcdProcessOptions, 'onExit'>, client: EtcdClient) {
    this.options = { ...options, onExit: (why) => this.exits.push(why) }
    this.client = client
  }

  start(changes: Partial<EtcdProcessOptions> = {}): void {
    this.#process = new EtcdProcess({ ...this.options, ...changes })
    this.#process.start()
  }

  async kill(): Promise<void> {
    const pid = this.#process?.pid
    if (pid) process.kill(pid, 'SIGKILL')
    await this.#process?.stop()
  }
}

/** Creates members that are not started yet, and removes them after the test. By default they bootstrap 1 cluster together. */
export async function createMembers(count: number, flags = ''): Promise<TestMember[]> {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-etcd-'))
  const names = { hostnames: ['localhost'], ipAddresses: ['127.0.0.1'], nowMs: Date.now() }
  const { authority, node } = await createInterconnect(folder, { ...names, nodeName: 'n', facility: 'Test' })
  const binary = etcdWithFlags(folder, flags)
  const ports = await freePorts(2 * count)
  const hosts = ports.slice(0, count).map((raftPort, n) => ({
    name: `m${n}`,
    raftPort,
    peerUrl: `https://127.0.0.1:${raftPort}`,
    clientPort: ports[count + n] as number,
  }))
  const members = hosts.map(
    (place) =>
      new TestMember(
        {
          ...place,
          binary,
          listenAddresses: () => ['127.0.0.1'],
          folder: join(folder, place.name),
          initialCluster: hosts.map(({ name, peerUrl }) => `${name}=${peerUrl}`).join(','),
          initialState: 'new',
          clusterToken: 'test',
          forceNew: false,
          heartbeatMs: 100,
          electionMs: 1000,
          keyFile: interconnectPaths(folder).node,
          authorities: () => authority.certificate,
          logger: createLogger({ level: 'silent' }),
        },
        new EtcdClient(`127.0.0.1:${place.clientPort}`, { ca: authority.certificate, ...node }),
      ),
  )
  onTestFinished(async () => {
    for (const member of members) {
      member.client.close()
      await member.kill()
    }
    rmSync(folder, { recursive: true })
  })
  return members
}
