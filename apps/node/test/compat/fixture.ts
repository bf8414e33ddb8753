/** The format of the archives in fixtures/. Checked-in archives are never rewritten, so this format may only grow. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'
import semver from 'semver'

export interface Account {
  id: string
  name: string
  password: string
  /** Base32 secret of the second factor. */
  totpSecret?: string
}

/** A query, the name of the account that made it, and the release's result. */
export interface RecordedQuery {
  as: string
  procedure: string
  input?: unknown
  result: unknown
  /** Only the data folder has the result: a backup omits it, or a restore deletes it. */
  isLocal?: true
}

export interface Manifest {
  version: string
  commit: string
  /** When the release's node last stopped, ms since 1970. */
  stoppedAt: number
  /** PEM. */
  ca: string
  owner: Account
  /** Everyone who can sign in, including the owner. */
  accounts: Account[]
  /** A suspended and an erased account. */
  lockedOut: Account[]
  recoveryCode: string
  /** CLI profiles that signed in on the first day and sent a message to `channel` every day since. */
  agedProfiles: { profile: string; channel: string }[]
  /** A program's token and the channel that it may read. */
  token?: { secret: string; channel: string }
  queries: RecordedQuery[]
  /** Commands of the owner's profile that look up unusual names, with their JSON output. */
  commands: { args: string[]; output: unknown[] }[]
  /** A signed checkpoint of the audit log. */
  checkpoint: string
  /** Attachments that the owner can read, with the SHA-256 of the release's download. */
  files: { id: string; sha256: string }[]
  /** Relative to the fixture's folder. */
  backup: { file: string; isSigned: boolean }
  edge?: EdgeManifest
  /** Since 0.3.0, as are the following fields: `initialState` of operations.ts, by account name. */
  initialStates?: Record<string, object>
  /** Responses to the owner's GET requests, decoded as UTF-8, by path. */
  downloads?: Record<string, string>
  /** ben's approved pager. */
  pager?: { topic: string; user: string; password: string }
  metricsToken?: string
  /** The loopback ports of the external servers in the core's settings. */
  serverPorts?: Record<ServerName, number>
  /** Since 0.4.0, as is the following field: the token of the program whose heartbeat is missing. */
  heartbeatToken?: string
  /** An alert mail that waits for this recipient. */
  deferredMail?: { to: string; messageId: string }
  /** Since 0.5.0: the token of the source that has rules. */
  sourceToken?: string
}

/** Of fixtures/VERSION-cluster.tar.gz, in which each member's data folder has the member's name. */
export interface ClusterManifest
  extends Pick<Manifest, 'version' | 'commit' | 'stoppedAt' | 'accounts' | 'queries'> {
  /** In this order: the member that applied the whole log, one that received it without applying its end, and one that lacks it. */
  members: [ClusterMember, ClusterMember, ClusterMember]
}

export interface ClusterMember {
  name: string
  httpsPort: number
  /** Its other ports, as environment variables. */
  env: Record<string, string>
  /** The number of batches that its cluster.db has applied. */
  appliedIndex: number
}

export type ServerName = 'ldap' | 'oidc' | 'sftp' | 'mail' | 'webhook' | 'logServer'

/** The edge node's state during the outage. */
export interface SiteManifest {
  /** ben's session. */
  token: string
  /** The account and CLI profile that can sign in during the outage. */
  offlineUser: string
  /** The id of a file in the cache. */
  cachedFile: string
  queries: RecordedQuery[]
  initialState: object
}

export interface EdgeManifest {
  /** The core's address in the edge node's node.db. */
  coreUrl: string
  /** A CLI profile that signed in at the edge node before the outage. */
  profile: string
  channel: string
  /** Message texts in sending order. All except `replicated` are still in the outbox. */
  texts: {
    replicated: string[]
    /** Stored by the core, whose courier response has not been imported at the edge node. */
    inResponse: string[]
    /** In the courier request, which has not been imported at the core. */
    inRequest: string[]
    onlyInOutbox: string[]
  }
  /** Since 0.3.0. */
  site?: SiteManifest
}

/** Paths within a fixture. */
export const fixturePaths = (folder: string) => ({
  manifest: join(folder, 'manifest.json'),
  core: join(folder, 'core'),
  edge: join(folder, 'edge'),
  /** XDG_CONFIG_HOME of the CLI profiles. */
  config: join(folder, 'config'),
  backups: join(folder, 'backups'),
  recoveryKey: join(folder, 'recovery.key'),
  chatExport: join(folder, 'export.zip'),
  courierRequest: join(folder, 'courier-request'),
  courierResponse: join(folder, 'courier-response'),
})

/** @param name `VERSION` or `VERSION-cluster` */
export const archiveOf = (name: string): string => join(import.meta.dirname, 'fixtures', `${name}.tar.gz`)

/** etcd checks certificates by the machine's date, and only those of 0.2.0 and later are valid long before their issue. */
export const hasClusterFixture = (version: string): boolean => semver.gte(version, '0.2.0')

export interface Fixture<M = Manifest> extends Disposable {
  folder: string
  paths: ReturnType<typeof fixturePaths>
  manifest: M
}

/** Unpacks a release's fixture into a temporary folder. */
export async function unpackFixture<M = Manifest>(name: string): Promise<Fixture<M>> {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-fixture-'))
  const remove = () => rmSync(folder, { recursive: true, force: true })
  try {
    const flags = ['--extract', '--gzip', '--no-same-owner', '--same-permissions']
    await promisify(execFile)('tar', [...flags, '--file', archiveOf(name), '--directory', folder])
    const paths = fixturePaths(folder)
    const manifest: M = JSON.parse(readFileSync(paths.manifest, 'utf8'))
    return { folder, paths, manifest, [Symbol.dispose]: remove }
  } catch (error) {
    remove()
    throw error
  }
}
