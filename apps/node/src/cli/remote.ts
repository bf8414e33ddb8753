/** What every command that talks to a node needs: the profile, the API, the messaging client. */
import type { X509Certificate } from 'node:crypto'
import { hostname } from 'node:os'
import type { Client, ClientOptions } from '@holdfast/api/client'
import type { Api } from '@holdfast/api/client/api'
import type { DeviceKey } from '@holdfast/api/client/device-key'
import type { NodeList } from '@holdfast/api/client/node-list'
import type { ProveInput } from '@holdfast/api/contract/auth'
import { Command } from 'commander'
import { version } from '../platform/version.ts'
import { CommandError } from './errors.ts'
import { followCa } from './new-ca.ts'
import { findNodes } from './nodes.ts'
import { note } from './output.ts'
import {
  defaultProfile,
  loadProfile,
  type Profile,
  profilePaths,
  rememberUrls,
  saveProfile,
} from './profile.ts'

/** The flags of all these commands. */
export interface RemoteFlags {
  profile: string
  json?: boolean
  /** With the person's own password, for what needs it again. */
  passwordFile?: string
  /** Which flag names that file, where `--password-file` is about somebody else. */
  passwordFlag?: string
  /** With a code of their app or a recovery code, which somebody with a second factor shows instead. */
  codeFile?: string
}

/** A command with the flags of all that talk to a node. */
export function remoteCommand(name: string): Command {
  return new Command(name)
    .option('--profile <name>', 'profile to use', defaultProfile)
    .option('--json', 'print JSON: one value, or one per line')
}

export const codeOption = [
  '--code-file <file>',
  'file with an authenticator app code or a recovery code, to re-authenticate with a second factor',
] as const

/** A command that gives power or cannot be undone: the node may want to know again who is sitting here. */
export function provenCommand(command: Command): Command {
  return command
    .option(
      '--password-file <file>',
      'file with your password, if you must re-authenticate; - reads standard input',
    )
    .option(...codeOption)
}

export interface Remote extends AsyncDisposable {
  profile: Profile
  api: Api
  /** What uploads and downloads need. */
  access: { urls: NodeList; ca: string; token: string; deviceKey?: DeviceKey }
  /** The procedures of the node at this address, which answers for itself alone. */
  at(url: string): Api
  /**
   * Opens the messaging connection; closed together with the remote.
   * @param begin called before anything comes
   */
  connect(options?: Partial<ClientOptions>, begin?: (client: Client) => void): Promise<Client>
}

/** How this machine is called in the device registry. */
export function deviceName(): string {
  return `holdfast on ${hostname()}`.slice(0, 120)
}

/** The name of this program, for the nodes' logs. */
export function programName(): string {
  return `holdfast-cli/${version}`
}

/** Attempts to reach each node before a command gives up. */
const firstAttempts = 3

/**
 * @param only address of the one node to talk to, for commands that are about that node
 * @throws CommandError when nobody has signed in with this profile.
 */
export async function openRemote(flags: RemoteFlags, only?: string): Promise<Remote> {
  const last = await loadProfile(flags.profile)
  const profile = last?.former ? await withFormer(flags.profile, last, last.former) : last
  if (profile?.token == null) {
    const hint = flags.profile === defaultProfile ? '' : ` --profile ${flags.profile}`
    throw new CommandError(
      `You are not signed in. Run: holdfast login --url https://NODE:7443 --user NAME${hint}`,
    )
  }
  const { token, ca } = profile
  const deviceKey = await keyOf(flags.profile, profile)
  const [{ createApi }, { createNodeFetch, connectNode }, { NodeList }] = await Promise.all([
    import('@holdfast/api/client/api'),
    import('@holdfast/api/client/node'),
    import('@holdfast/api/client/node-list'),
  ])
  const nodes =
    only === undefined ? new NodeList(profile.urls, { discover: () => findNodes(ca) }) : new NodeList([only])
  const userAgent = programName()
  let shown: X509Certificate | undefined
  const onCertificate = (certificate: X509Certificate) => {
    shown = certificate
  }
  const fetch = createNodeFetch({ ca, userAgent, onCertificate })
  const credentials = { token, ...(deviceKey ? { deviceKey } : {}) }
  const prove = async (): Promise<ProveInput | null> => {
    const { showAgain } = await import('./session/show-factor.ts')
    const { passwordFile, passwordFlag, codeFile } = flags
    return showAgain(createApi({ urls: nodes, fetch, ...credentials }), {
      url: nodes.best,
      fetch,
      passwordFile,
      passwordFlag,
      codeFile,
    })
  }
  let client: Client | undefined
  const api = createApi({ urls: nodes, fetch, prove, ...credentials })
  const tell = (error: Error) => note(error.message)
  return {
    profile,
    api,
    access: { urls: nodes, ca, ...credentials },
    at: (url) => createApi({ urls: [url], fetch, prove, quorumWaitMs: 0, ...credentials }),
    async connect(options = {}, begin = () => {}) {
      client = connectNode({
        urls: nodes,
        ca,
        program: userAgent,
        userAgent,
        onCertificate,
        firstAttempts,
        ...credentials,
        ...options,
      })
      begin(client)
      await client.live()
      return client
    },
    async [Symbol.asyncDispose]() {
      client?.close()
      if (shown) await followCa(flags.profile, profile, { shown, url: nodes.best, fetch, api }).catch(tell)
      fetch[Symbol.dispose]()
      if (only === undefined) await rememberUrls(flags.profile, profile, nodes.urls).catch(tell)
    },
  }
}

/** Goes back to the session of before the last login, which was at a site that was cut off, as soon as a node takes it. */
async function withFormer(
  name: string,
  profile: Profile,
  { token, bound }: NonNullable<Profile['former']>,
): Promise<Profile> {
  const { former: _, ...rest } = { ...profile, token, bound }
  const { createApi } = await import('@holdfast/api/client/api')
  const { createNodeFetch } = await import('@holdfast/api/client/node')
  using fetch = createNodeFetch({ ca: profile.ca, userAgent: programName() })
  const deviceKey = await keyOf(name, rest)
  const shown = { urls: profile.urls, token, ...(deviceKey && { deviceKey }) }
  try {
    await createApi({ ...shown, fetch, quorumWaitMs: 0 }).auth.me.query()
  } catch {
    return profile
  }
  await saveProfile(name, rest)
  return rest
}

async function keyOf(name: string, profile: Profile): Promise<DeviceKey | null> {
  if (!profile.bound) return null
  const { key: path } = profilePaths(name)
  const { loadKeyFile } = await import('@holdfast/api/client/node-key-file')
  const key = await loadKeyFile(path)
  if (!key) throw new CommandError(`The device key ${path} of this profile is missing. Sign in again.`)
  return key
}
