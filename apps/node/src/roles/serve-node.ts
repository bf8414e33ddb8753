/** Runs a node in this process, and restarts it when its cluster, its address or its whole state changes. */

import { setTimeout as sleep } from 'node:timers/promises'
import { isDeepStrictEqual } from 'node:util'
import type { Config, ConfigInput } from '../config/config.ts'
import { type Environment, readEnvironment } from '../config/env.ts'
import { leaveFallbackSettings, takeFallbackSettings } from '../config/fallback-settings.ts'
import { loadConfig } from '../config/load-config.ts'
import { coreAddress } from '../data/core-address.ts'
import { openDataFolder } from '../data/data-folder.ts'
import { makeHost } from '../data/host.ts'
import { openWorkerFolder } from '../data/worker-folder.ts'
import { systemClock } from '../platform/clock.ts'
import { recordHost } from '../platform/listening-host.ts'
import { LogFiles } from '../platform/log-files.ts'
import { createLogger, type Logger } from '../platform/logger.ts'
import { enableMemoryReducer } from '../platform/memory-reducer.ts'
import { Restarts } from '../platform/restarts.ts'
import { ServiceManager } from '../platform/sd-notify.ts'
import { version } from '../platform/version.ts'
import { narrowSecrets } from '../trust/narrow-secrets.ts'
import { finishNewIdentity } from './new-identity.ts'
import type { NodeRole, NodeRoleOptions } from './node-role.ts'
import { single } from './single.ts'

/** A restart waits so long that the call which asked for it is answered, ms. */
const restartDelayMs = 200
/** Exit status by which the service manager starts the program again (sysexits.h, EX_TEMPFAIL). */
const startAgainStatus = 75

export interface ServingNode {
  url: string
  /** The port to open in a browser: the one from socket activation, if any. */
  port: number
  /** Address it listens on. */
  host: string
  /** The one-time code, while the node is not set up. */
  setupCode: string | null
  /** An empty node looks for its facility at other nodes, or in a set-up file. */
  findsFacility: boolean
  caFingerprint: string
  stop(reason: string): Promise<void>
}

/**
 * Runs a node until `stop`.
 * @throws ConfigError, the data folder's errors, ListenError: each in one line that says how to fix it
 */
export async function serveNode(flags: ConfigInput): Promise<ServingNode> {
  const environment = readEnvironment()
  const readConfig = () => loadConfig({ flags, variables: environment.holdfast })
  const fallback = await takeFallbackSettings(flags, environment.holdfast)
  const config = await readConfig().catch((error: unknown) => fallback ?? Promise.reject(error))
  const logFiles = new LogFiles()
  process.on('uncaughtExceptionMonitor', (error) => logFiles.writeFatal('the node crashed', error))
  process.on('exit', () => logFiles.flushAtExit())
  const logger = loggerFor(config, logFiles)
  const manager = new ServiceManager({
    socket: environment.notifySocket,
    watchdogMs: environment.watchdogMs,
    logger,
  })
  const serving = new Serving(config, { flags, environment, logger, logFiles, readConfig })
  const started = fallback === null ? serving.start() : serving.startOrFallBack(fallback)
  const { host, port, caFingerprint, setupCode } = await started.catch((error: unknown) => {
    logFiles.writeFatal('the node could not start', error)
    throw error
  })
  // A worker process shares the folder, and a full disk must not prevent a start.
  if (config.services.includes('log'))
    await recordHost(config.dataDir, host).catch((err) => logger.warn({ err }, 'the host was not recorded'))
  const url = urlOf(host, port)
  if (logger.isLevelEnabled('info')) logFiles.writeStarted({ version, url })
  process.on('SIGUSR2', () => void serving.setBack())
  enableMemoryReducer()
  await manager.ready(`serving ${url}`)
  return {
    url,
    port,
    host,
    caFingerprint,
    setupCode,
    findsFacility: config.setupFile !== null || config.clusterNodes.length > 0,
    stop: async (reason) => {
      logger.info({ reason }, 'stopping')
      await manager.stopping()
      await serving.drain()
      await serving.stop()
      await manager[Symbol.asyncDispose]()
      logger.info('stopped')
      await logFiles.flush()
    },
  }
}

const loggerFor = ({ logLevel: level, logFormat }: Config, copy: LogFiles): Logger =>
  createLogger(logFormat === 'auto' ? { level, copy } : { level, copy, readable: logFormat === 'text' })

type Started = Pick<ServingNode, 'host' | 'port' | 'caFingerprint' | 'setupCode'>

interface ServingOptions {
  flags: ConfigInput
  environment: Environment
  logger: Logger
  logFiles: LogFiles
  readConfig: () => Promise<Config>
}

class Serving {
  private readonly environment: Environment
  private readonly readConfig: () => Promise<Config>
  private readonly logFiles: LogFiles
  private logger: Logger
  private config: Config
  private readonly flags: ConfigInput
  private node: NodeRole | null = null
  private starting: Promise<unknown> | null = null
  private readonly stopping = new AbortController()
  private readonly restarts = new Restarts({
    stop: (reason) => this.stopToStart(reason),
    start: () => this.startAgain(),
  })

  constructor(config: Config, { flags, environment, logger, logFiles, readConfig }: ServingOptions) {
    this.readConfig = readConfig
    this.flags = flags
    this.config = config
    this.environment = environment
    this.logger = logger
    this.logFiles = logFiles
  }

  start(): Promise<Started> {
    const started = this.open()
    this.starting = started.catch(() => {})
    return started
  }

  private async open(): Promise<Started> {
    const { config } = this
    const node = config.services.includes('log') ? await this.ownRole() : await this.workerRole()
    const { folder } = node.role.core
    try {
      await node.role.start()
      this.node = node
      const port = node.port()
      // A port that was chosen stays the same over restarts.
      this.config = { ...config, port }
      const caFingerprint = node.caFingerprint ?? folder.caFingerprint.colons
      const setupCode = await node.setupCode()
      return { host: config.host, port: node.managedPort?.() ?? port, caFingerprint, setupCode }
    } catch (error) {
      await node.role.stop()
      throw error
    }
  }

  private readonly restart = (reason: string) => this.restarts.ask(reason)

  /** A process that has the data folder for itself. */
  private async ownRole(): Promise<NodeRole> {
    const { config, logger, environment, restart } = this
    const openFolder = () =>
      openDataFolder({
        dataDir: config.dataDir,
        facility: 'Holdfast',
        nodeName: null,
        publicNames: config.publicNames,
        clock: systemClock,
      })
    const exposed = narrowSecrets(config.dataDir)
    let folder = await openFolder()
    await this.logFiles.open(folder.path)
    if (exposed.length > 0)
      logger.warn({ files: exposed }, 'other users had access to secret files; the node has removed it')
    if (await finishNewIdentity(folder, logger)) folder = await openFolder()
    if (config.gatewayCodeFile !== null && folder.identity.facility === '') {
      folder.close()
      const { joinAsGateway } = await import('../services/network/enrolment/join-gateway.ts')
      await joinAsGateway({ ...config, codeFile: config.gatewayCodeFile, logger })
      folder = await openFolder()
    }
    try {
      const host = makeHost(folder, logger)
      const { listeningSockets } = environment
      return await nodeRole({
        host,
        config,
        flags: this.flags,
        listeningSockets,
        restart,
        checkSettings: this.readConfig,
      })
    } catch (error) {
      folder.close()
      throw error
    }
  }

  /** A process that works on the data folder of another one. */
  private async workerRole(): Promise<NodeRole> {
    const { config, logger, restart } = this
    const { dataDir, services } = config
    const { linkToLog } = await import('../log/worker/worker-log.ts')
    const { worker } = await import('./worker.ts')
    const link = await linkToLog({ dataDir, services, version, logger, signal: this.stopping.signal })
    const host = makeHost(openWorkerFolder(dataDir, services.join('-')), logger)
    return worker({ host, config, listeningSockets: [], restart }, link)
  }

  /** A load balancer needs time to notice that the node is leaving, and would send connections to a closed port. */
  async drain(): Promise<void> {
    this.node?.role.parts.drain()
    await sleep(this.config.shutdownDelayMs)
  }

  async stop(): Promise<void> {
    this.stopping.abort()
    await this.restarts.end()
    await this.node?.role.stop()
    this.node = null
  }

  /**
   * The machine was set back to a snapshot with its memory (holdfast-snapshot-watch.service). The process ends: it would draw the
   * same random numbers again, and a member has to compare its Raft log with what the others remember, as at each start.
   */
  async setBack(): Promise<void> {
    if (this.stopping.signal.aborted) return
    this.logger.error('this machine was rolled back to a snapshot; the node is exiting and must be restarted')
    try {
      await this.node?.setBack?.()
      await this.stop()
    } catch (error) {
      this.fail(error)
    }
    process.exit(startAgainStatus)
  }

  private async stopToStart(reason: string): Promise<void> {
    this.logger.info({ reason }, 'the node is restarting')
    try {
      await sleep(restartDelayMs)
      // A state may arrive while the node is still starting.
      await this.starting
      await this.node?.role.stop()
      this.node = null
    } catch (error) {
      this.fail(error)
    }
    // Sockets of the service manager are handed out once for each process.
    if (this.environment.listeningSockets.length === 0) return
    await leaveFallbackSettings(this.config).catch((err: unknown) =>
      this.logger.error({ err }, 'the running settings could not be saved as a fallback'),
    )
    process.exit(startAgainStatus)
  }

  private async startAgain(): Promise<void> {
    try {
      await this.startOrFallBack(this.config)
    } catch (error) {
      // It waited for another process when it was told to stop.
      if (!this.stopping.signal.aborted) this.fail(error)
    }
  }

  /** Reads the settings again. If the node cannot start with them, it starts with the previous ones. */
  async startOrFallBack(previous: Config): Promise<Started> {
    try {
      const config = await this.readConfig()
      this.use({ ...config, port: config.port === 0 ? previous.port : config.port })
      return await this.start()
    } catch (error) {
      const isSame = this.config !== previous && isDeepStrictEqual(this.config, previous)
      if (isSame || this.stopping.signal.aborted) throw error
      this.use(previous)
      this.logger.error(
        { err: error },
        'the node cannot start with its new settings and uses the previous ones',
      )
      return await this.start()
    }
  }

  private use(config: Config): void {
    const { logLevel, logFormat } = this.config
    if (config.logLevel !== logLevel || config.logFormat !== logFormat)
      this.logger = loggerFor(config, this.logFiles)
    this.config = config
  }

  private fail(error: unknown): never {
    this.logger.fatal({ err: error }, 'the node could not restart')
    process.exit(startAgainStatus)
  }
}

/** What this node is, by its data folder. */
async function nodeRole(options: NodeRoleOptions): Promise<NodeRole> {
  const { folder, values } = options.host
  const remoteAddress = coreAddress(values)
  if (remoteAddress?.relay !== undefined) {
    const { relay } = await import('./relay.ts')
    return await relay(options, { ...remoteAddress, relay: remoteAddress.relay })
  }
  if (remoteAddress !== null) {
    const { edge } = await import('./edge.ts')
    return await edge(options, remoteAddress)
  }
  const membership = folder.membership.read()
  if (membership === null) return single(options)
  // Loaded only by members: a single node never pays for it.
  const { member } = await import('./member.ts')
  return await member(options, membership)
}

/** Where a node that listens on `host` is reached from its own machine. */
export function urlOf(host: string, port: number): string {
  if (['::', '0.0.0.0', '::1', '127.0.0.1'].includes(host)) return `https://localhost:${port}`
  return `https://${host.includes(':') ? `[${host}]` : host}:${port}`
}
