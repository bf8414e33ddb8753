/** Finds the faults of settings that would stop a start, without touching the data folder or a running node. */

import { existsSync } from 'node:fs'
import { inputKeys, inputKinds } from '@holdfast/api/contract/node-config'
import { inEnglish } from '@holdfast/api/contract/node-text'
import type { Config, ConfigInput } from '../config/config.ts'
import { readEnvironment } from '../config/env.ts'
import { ConfigError } from '../config/errors.ts'
import { loadConfig } from '../config/load-config.ts'
import { readSecretFile } from '../config/secrets.ts'
import { findEtcd } from '../log/etcd/etcd-binary.ts'
import { appliancePaths } from '../machine/paths.ts'
import { readRelease } from '../machine/release.ts'
import { listenProblem, probeTcpPort } from '../platform/listen-problem.ts'
import { readOwnSetup } from '../services/cluster/bootstrap/own-setup.ts'

const transportsOf = {
  port: ['TCP'],
  peerPort: ['TCP'],
  etcdPort: ['TCP'],
  raftPort: ['TCP'],
  ...Object.fromEntries(inputKeys.map((key) => [key, inputKinds[key].transports])),
} as Partial<Record<keyof Config, readonly string[]>>

/** @throws ConfigError, SetupFileError */
export async function checkSettings(flags: ConfigInput): Promise<void> {
  const config = await loadConfig({ flags, variables: readEnvironment().holdfast })
  await checkPorts(config)
  if (config.etcdPath !== null) findEtcd(config.etcdPath)
  if (config.uiDir !== null && !existsSync(config.uiDir))
    throw new ConfigError(`The setting uiDir is invalid: ${config.uiDir} does not exist.`)
  if (config.metricsTokenFile !== null) await readSecretFile(config.metricsTokenFile, 'the metrics token')
  await readOwnSetup(config)
}

async function checkPorts(config: Config): Promise<void> {
  const { host } = config
  const platform = readRelease(appliancePaths(readEnvironment().machineRoot)).kind
  const users = new Map<string, string>()
  for (const [key, transports] of Object.entries(transportsOf)) {
    const port = config[key as keyof Config] as number
    if (port === 0) continue
    for (const transport of transports) {
      const other = users.get(`${transport} ${port}`)
      if (other !== undefined)
        throw new ConfigError(`The settings ${other} and ${key} both use ${transport} port ${port}.`)
      users.set(`${transport} ${port}`, key)
    }
    await probeTcpPort(host, port).catch((error: NodeJS.ErrnoException) => {
      // The node that will get these settings may be using the port.
      if (error.code !== 'EADDRINUSE')
        throw new ConfigError(
          `The setting ${key} cannot be used. ${inEnglish(listenProblem(error, { host, port, platform }))}`,
        )
    })
  }
}
