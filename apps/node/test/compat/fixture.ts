/** The format of fixtures/VERSION.tar.gz. Checked-in archives are never rewritten, so this format may only grow. */
import { execFile } from 'node:child_process'
import { mkdtempSync, readFileSync, rmSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { promisify } from 'node:util'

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

export const archiveOf = (version: string): string =>
  join(import.meta.dirname, 'fixtures', `${version}.tar.gz`)

export interface Fixture extends Disposable {
  folder: string
  paths: ReturnType<typeof fixturePaths>
  manifest: Manifest
}

/** Unpacks a release's fixture into a temporary folder. */
export async function unpackFixture(version: string): Promise<Fixture> {
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-fixture-'))
  const remove = () => rmSync(folder, { recursive: true, force: true })
  try {
    const flags = ['--extract', '--gzip', '--no-same-owner', '--same-permissions']
    await promisify(execFile)('tar', [...flags, '--file', archiveOf(version), '--directory', folder])
    const paths = fixturePaths(folder)
    const manifest: Manifest = JSON.parse(readFileSync(paths.manifest, 'utf8'))
    return { folder, paths, manifest, [Symbol.dispose]: remove }
  } catch (error) {
    remove()
    throw error
  }
}
