import type { Config, ConfigInput } from '../config/config.ts'
import type { Host } from '../data/host.ts'
import type { Role } from './role.ts'

export interface NodeRoleOptions {
  host: Host
  config: Config
  /** The settings that were given on the command line. */
  flags?: ConfigInput
  /** Sockets that the service manager opened for this node. */
  listeningSockets: readonly number[]
  /** Stops this node and starts it again, in this process; used when it changes what it is. */
  restart: (reason: string) => void
  /** Reads the settings as the next start would. @throws ConfigError */
  checkSettings?: () => Promise<unknown>
}

/** A node that serves people. */
export interface NodeRole {
  role: Pick<Role, 'start' | 'stop'> & {
    core: Pick<Role['core'], 'folder'>
    parts: Pick<Role['parts'], 'drain'>
  }
  /** The HTTPS port, once it has started. */
  port(): number
  /** The additional port from socket activation; null: none. */
  managedPort?(): number | null
  /** The one-time code for the console; null once the node is set up. */
  setupCode(): Promise<string | null>
  /** Records that the machine was set back to a snapshot, where no other node would notice. */
  setBack?(): Promise<void>
  /** Of the CA that clients meet here, where that is not the one in the data folder. */
  caFingerprint?: string
}
