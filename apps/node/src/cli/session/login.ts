import { X509Certificate } from 'node:crypto'
import { readFile, rename } from 'node:fs/promises'
import { arch, platform, release } from 'node:os'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Api, ApiOptions } from '@holdfast/api/client/api'
import type { DeviceKey } from '@holdfast/api/client/device-key'
import type { Login } from '@holdfast/api/client/login'
import type { NodeList } from '@holdfast/api/client/node-list'
import { approvalCode } from '@holdfast/api/contract/approval-code'
import { HoldfastError } from '@holdfast/api/contract/errors'
import { exactName, plainName } from '@holdfast/api/contract/name-text'
import { allowed } from '@holdfast/api/contract/policy'
import { Command, Option } from 'commander'
import { CommandError, UsageError } from '../errors.ts'
import { findNodes } from '../nodes.ts'
import { dateTime, note, print, printJson } from '../output.ts'
import {
  defaultProfile,
  loadProfile,
  type Profile,
  placeOfNewKey,
  profilePaths,
  rememberUrls,
  saveProfile,
} from '../profile.ts'
import { deviceName, programName } from '../remote.ts'
import { ask, readNewPassword, readPassword } from '../secrets.ts'

/** How long a login waits to be told about the other nodes. */
const learnMs = 3_000

interface LoginFlags {
  url?: string[]
  user?: string
  passwordFile?: string
  newPasswordFile?: string
  recover?: boolean
  recoveryCodeFile?: string
  codeFile?: string
  passkey?: boolean
  sso?: boolean
  ca?: string
  fingerprint?: string
  device: boolean
  profile: string
  json?: boolean
}

export function loginCommand(): Command {
  return new Command('login')
    .option(
      '--url <url>',
      'node address (https://NAME:7443); repeatable; default: the addresses saved in the profile',
      (url: string, before: string[] | undefined) => [...(before ?? []), url],
    )
    .option('--user <name>', 'login name; default: the name saved in the profile')
    .option('--password-file <file>', 'file with the password; - reads standard input; prompts if omitted')
    .option(
      '--code-file <file>',
      'file with an authenticator app code or a recovery code, if you have a second factor; - reads standard input',
    )
    .option('--passkey', 'sign in with a passkey in a browser instead of a password')
    .addOption(
      new Option('--sso', 'sign in with single sign-on in a browser').conflicts([
        'passkey',
        'recover',
        'passwordFile',
        'user',
      ]),
    )
    .option('--new-password-file <file>', 'file with the new password, if a password change is required')
    .option('--recover', 'set a new password with a recovery code, then sign in')
    .option(
      '--recovery-code-file <file>',
      'file with the recovery code; - reads standard input; prompts if omitted',
    )
    .option(
      '--ca <file>',
      "file with the facility's CA certificate; if omitted, you are asked to confirm its fingerprint",
    )
    .option('--fingerprint <sha256>', "accept the node's CA without confirmation if it has this fingerprint")
    .option('--no-device', 'do not enrol this machine as a device; the session is then not bound to it')
    .option('--profile <name>', 'profile in which to save the session', defaultProfile)
    .option('--json', 'print one JSON value')
    .action(login)
}

async function login(flags: LoginFlags): Promise<void> {
  const last = await loadProfile(flags.profile)
  const urls = flags.url ?? last?.urls
  const given = flags.user ?? last?.user
  if (urls === undefined && flags.sso)
    throw new UsageError('The first sign-in with a profile requires --url https://NODE:7443.')
  if (urls === undefined || (given === undefined && !flags.passkey && !flags.sso))
    throw new UsageError('The first sign-in with a profile requires --url https://NODE:7443 and --user NAME.')
  const { loginOrigin } = await import('./login-origin.ts')
  const origins = urls.map((url) => loginOrigin(url, note))
  const ca = await trustedCa(origins, flags, last)
  const { NodeList } = await import('@holdfast/api/client/node-list')
  const nodes = new NodeList(origins, { discover: () => findNodes(ca) })
  const { createNodeFetch } = await import('@holdfast/api/client/node')
  using fetch = createNodeFetch({ ca, userAgent: programName() })
  const { showPasskey, signInAtProvider } = await import('./show-factor.ts')
  const passkey = flags.passkey ? await showPasskey(nodes.best, fetch) : null
  const sso = flags.sso ? await signInAtProvider(nodes.best, fetch) : null
  const name = passkey?.name ?? sso?.name ?? given ?? ''
  const recovered = flags.recover ? await recover({ nodes, name, fetch, flags }) : null
  const password =
    passkey === null && sso === null
      ? (recovered?.password ??
        (await readPassword({
          file: flags.passwordFile,
          flag: '--password-file',
          prompt: `Password for ${name}: `,
        })))
      : undefined
  // The facility is its CA: any of its nodes knows the key of this device.
  const sameDevice = last?.ca.includes(ca) === true && isNameOf(last, name)
  // Read now: somebody else's login puts another key in its place.
  const lastKey = last?.bound ? await loadKey(flags.profile) : null
  const done = await signIn({
    urls: nodes,
    name,
    ...(password !== undefined && { password }),
    ...(passkey && { ticket: passkey.ticket }),
    ...(sso && { ssoTicket: sso.ticket }),
    fetch,
    flags,
    enrolled: sameDevice && last.enrolled,
    ...(recovered && { token: recovered.token }),
  })
  await recovered?.end()
  const { loginNames = sameDevice ? last.loginNames : undefined } = done.session
  const profile: Profile = {
    urls: nodes.urls,
    user: done.session.person.name,
    ...(loginNames && { loginNames }),
    personId: done.session.person.id,
    ca,
    token: done.token,
    bound: done.binding === 'bound',
    enrolled: done.binding !== 'none',
    ...(done.session.isOfSite && sameDevice && formerOf(last)),
  }
  await saveProfile(flags.profile, profile)
  if (last?.token && last.ca.includes(ca) && !done.session.isOfSite)
    await endSession({ urls: nodes, fetch, token: last.token, ...(lastKey && { deviceKey: lastKey }) })
  if (done.session.mustChange) await chooseNewPassword({ profile, current: password, fetch, flags })
  const api = await apiOf(flags.profile, profile, fetch)
  await showTrust(api, ca)
  // Others have no connection for messages, and each try would be an event of the audit log.
  if (allowed('frame.sync', done.session.person.role)) await learnNodes(flags.profile, profile, nodes)
  tell(done, nodes.best, flags)
  if (profile.former && !flags.json) print('Commands use your previous session instead while it is valid.')
  await tellFactorDue(api)
}

/** Ends the session that the profile had before: nobody could sign out of it later. */
async function endSession(session: ApiOptions): Promise<void> {
  const { createApi } = await import('@holdfast/api/client/api')
  try {
    await createApi({ ...session, quorumWaitMs: 0 }).auth.logout.mutate()
  } catch (error) {
    // Mostly it has ended already.
    if (!(error instanceof HoldfastError)) throw error
  }
}

/** Who never opens the browser would learn it only when nothing works any more. */
async function tellFactorDue(api: Api): Promise<void> {
  // The login is good without an answer.
  const me = await api.auth.me.query().catch(() => null)
  const due = me?.factorDue ?? me?.staffFactorDue
  if (due === undefined) return
  const [what, how] =
    due.demand === 'passkey'
      ? ['a passkey', 'In the browser: Settings, My account.']
      : ['a second factor', 'Run: holdfast factor add']
  const when = due.isOver ? 'now. You' : `by ${dateTime(due.until)}. After that, you`
  const lost = me?.factorDue ? 'use your account' : 'make privileged changes'
  note(`Add ${what} ${when} cannot ${lost} without it. ${how}`)
}

/** A session that is good at a site alone does not take the place of one that is good everywhere, and for longer. */
function formerOf({ token, bound, former }: Profile): Pick<Profile, 'former'> {
  if (former !== undefined) return { former }
  return token === null ? {} : { former: { token, bound } }
}

type NodeFetch = ReturnType<typeof import('@holdfast/api/client/node').createNodeFetch>

/**
 * Sets a new password with a recovery code. The session that comes with it stands for a second factor until the login has
 * made its own.
 */
async function recover(options: {
  nodes: NodeList
  name: string
  fetch: NodeFetch
  flags: LoginFlags
}): Promise<{ password: string; token: string; end: () => Promise<void> }> {
  const { nodes, name, fetch, flags } = options
  if (flags.passwordFile !== undefined)
    throw new UsageError('--recover sets a new password: use --new-password-file instead of --password-file.')
  const code = await readPassword({
    file: flags.recoveryCodeFile,
    flag: '--recovery-code-file',
    prompt: `Recovery code for ${name}: `,
    what: 'recovery code',
  })
  const newPassword = await readNewPassword({
    file: flags.newPasswordFile,
    flag: '--new-password-file',
    prompt: 'New password: ',
  })
  const { createApi } = await import('@holdfast/api/client/api')
  const recovered = await createApi({ urls: nodes, fetch }).auth.recover.mutate({
    name,
    code: code.trim(),
    newPassword,
  })
  if (recovered.token === undefined)
    throw new CommandError(
      `${nodes.best} returned no session token. Check whether a proxy is between this machine and the node.`,
    )
  const { token } = recovered
  const end = () => createApi({ urls: nodes, fetch, token }).auth.logout.mutate()
  return { password: newPassword, token, end }
}

/** A connection tells which nodes there are. Without one, only the nodes that the user gave are known. */
async function learnNodes(name: string, profile: Profile, nodes: NodeList): Promise<void> {
  const { connectNode } = await import('@holdfast/api/client/node')
  const key = profile.bound ? await loadKey(name) : null
  const client = connectNode({
    urls: nodes,
    ca: profile.ca,
    token: profile.token ?? '',
    ...(key ? { deviceKey: key } : {}),
    program: programName(),
    follow: () => false,
    firstAttempts: 1,
  })
  try {
    await Promise.race([client.live(), sleep(learnMs, undefined, { ref: false })])
    await rememberUrls(name, profile, nodes.urls)
  } catch (error) {
    if (!(error instanceof HoldfastError)) throw error
  } finally {
    client.close()
  }
}

async function apiOf(name: string, { urls, token, bound }: Profile, fetch: NodeFetch): Promise<Api> {
  const { createApi } = await import('@holdfast/api/client/api')
  const deviceKey = bound ? await loadKey(name) : null
  return createApi({ urls, fetch, token: token ?? '', ...(deviceKey ? { deviceKey } : {}) })
}

/** While a new CA takes the place of another one, the nodes want to know who trusts it already. */
async function showTrust({ ca: api }: Api, ca: string): Promise<void> {
  try {
    const check = await api.check.query()
    if (check?.fingerprint === new X509Certificate(ca).fingerprint256) await api.confirm.mutate(check)
  } catch (error) {
    // The login is good all the same.
    if (!(error instanceof HoldfastError)) throw error
  }
}

async function loadKey(name: string): Promise<DeviceKey | null> {
  const { loadKeyFile } = await import('@holdfast/api/client/node-key-file')
  return loadKeyFile(profilePaths(name).key)
}

const isNameOf = ({ user, loginNames = [] }: Profile, typed: string): boolean =>
  [exactName(typed), plainName(typed)].includes(user) || loginNames.includes(exactName(typed).normalize())

async function signIn(options: {
  urls: NodeList
  name: string
  password?: string
  ticket?: string
  ssoTicket?: string
  fetch: NodeFetch
  flags: LoginFlags
  enrolled: boolean
  token?: string
}): Promise<Login> {
  const { flags, ...given } = options
  const { showFactor } = await import('./show-factor.ts')
  const { codeFile } = flags
  const factor = (needed: 'code-needed' | 'passkey-needed') =>
    showFactor(needed, { url: options.urls.best, fetch: options.fetch, codeFile })
  const rest = { ...given, factor }
  const { login: signInWith } = await import('@holdfast/api/client/login')
  if (!flags.device) return signInWith({ ...rest, enrolled: false })
  const { key } = profilePaths(flags.profile)
  const { createKeyFile, loadKeyFile } = await import('@holdfast/api/client/node-key-file')
  const device = { name: deviceName(), platform: `${platform()} ${release()} ${arch()}`.slice(0, 64) }
  // A key belongs to one person; somebody else's login on this profile gets a key of its own, which takes the place of the other one when
  // they are in.
  const place = options.enrolled ? key : await placeOfNewKey(flags.profile)
  const deviceKey = (await loadKeyFile(place)) ?? (await createKeyFile(place))
  const done = await signInWith({ ...rest, deviceKey, device }).catch((cause: unknown) => {
    if (!(cause instanceof HoldfastError) || cause.code !== 'device-revoked') throw cause
    throw new HoldfastError(
      cause.code,
      `This device was revoked. To enrol it as a new one, delete its key ${key} and sign in again.`,
      { cause },
    )
  })
  if (place !== key) await rename(place, key)
  return done
}

/** The CA to trust: given, remembered, or offered by the node and confirmed by the person. */
async function trustedCa(
  origins: readonly string[],
  flags: LoginFlags,
  last: Profile | null,
): Promise<string> {
  if (flags.ca !== undefined) return readCa(flags.ca)
  const answer = await offeredCa(origins)
  if (answer instanceof Error) {
    // Other nodes of the facility may be found on the network; they have to show a certificate of its CA.
    if (flags.url === undefined && last !== null) return last.ca
    throw answer
  }
  const { origin, offered } = answer
  // IP addresses and localhost never have a site certificate.
  if (flags.fingerprint === undefined && !/^([\d.]+|\[.*|localhost)$/.test(new URL(origin).hostname)) {
    const siteCa = await (await import('./site-ca.ts')).trustedSiteCa(origin, last?.ca)
    if (siteCa !== null) return siteCa
  }
  const fingerprint = new X509Certificate(offered).fingerprint256
  if (last?.ca.includes(offered)) return offered
  if (flags.fingerprint !== undefined) {
    if (bare(flags.fingerprint) === bare(fingerprint)) return offered
    throw new CommandError(
      `The CA of ${origin} has the fingerprint ${fingerprint}, which does not match --fingerprint. Do not trust it. Check the fingerprint on the node's console.`,
    )
  }
  if (!process.stdin.isTTY || flags.passwordFile === '-')
    throw new UsageError(
      `The CA of ${origin} is not trusted yet. Use --ca FILE, or compare the fingerprint with the node's console and use: --fingerprint ${fingerprint}`,
    )
  if (last?.urls.includes(origin))
    note(
      `The CA of ${origin} has CHANGED since you last signed in. Someone may be intercepting the connection.`,
    )
  note(
    `The CA of ${origin} has the fingerprint\n  ${fingerprint}\nCompare it with the one on the node's console.`,
  )
  if ((await ask('Do the fingerprints match? Type yes: ')).trim().toLowerCase() !== 'yes')
    throw new CommandError('The CA was not accepted. No credentials were sent.')
  return offered
}

/** The CA that the first node to answer offers, or why none did. */
async function offeredCa(origins: readonly string[]): Promise<{ origin: string; offered: string } | Error> {
  const { fetchUntrustedCa } = await import('@holdfast/api/client/node')
  let failure = new Error('No node address was specified.')
  for (const origin of origins)
    try {
      return { origin, offered: await fetchUntrustedCa(origin, { hasNext: origin !== origins.at(-1) }) }
    } catch (error) {
      failure = error as Error
    }
  return failure
}

async function readCa(path: string): Promise<string> {
  let text: string
  try {
    text = await readFile(path, 'utf8')
  } catch (cause) {
    throw new CommandError(`The CA file ${path} cannot be read: ${(cause as Error).message}.`, { cause })
  }
  try {
    return certificatesIn(text)
  } catch (cause) {
    throw new CommandError(`${path} contains no PEM certificate.`, { cause })
  }
}

/** The certificates of a PEM text, and nothing else that may stand in it. */
function certificatesIn(text: string): string {
  const found = text.match(/-----BEGIN CERTIFICATE-----[\s\S]+?-----END CERTIFICATE-----/g)
  if (!found) throw new CommandError('No PEM certificate was found.')
  for (const pem of found) new X509Certificate(pem)
  return `${found.join('\n')}\n`
}

function bare(fingerprint: string): string {
  return fingerprint.replaceAll(/[^0-9a-fA-F]/g, '').toLowerCase()
}

async function chooseNewPassword(options: {
  profile: Profile
  /** Absent after a passkey. */
  current: string | undefined
  fetch: NodeFetch
  flags: LoginFlags
}): Promise<void> {
  const { profile, current, fetch, flags } = options
  if (flags.newPasswordFile === undefined && !process.stdin.isTTY)
    throw new UsageError('You must choose a new password first. Use --new-password-file FILE.')
  if (flags.newPasswordFile === undefined) note('You must choose a new password.')
  const next = await readNewPassword({
    file: flags.newPasswordFile,
    flag: '--new-password-file',
    prompt: 'New password: ',
  })
  const { createApi } = await import('@holdfast/api/client/api')
  const deviceKey = profile.bound ? await loadKey(flags.profile) : null
  const token = profile.token === null ? {} : { token: profile.token }
  const api = createApi({ urls: profile.urls, fetch, ...token, ...(deviceKey ? { deviceKey } : {}) })
  await api.auth.changePassword.mutate({ ...(current !== undefined && { current }), next })
}

function tell(done: Login, origin: string, flags: LoginFlags): void {
  const { session, binding, device } = done
  if (flags.json) {
    printJson({
      url: origin,
      profile: flags.profile,
      person: session.person,
      sessionId: session.sessionId,
      expiresAt: session.expiresAt,
      binding,
      ...(session.isOfSite && { isOfSite: true }),
      deviceId: session.deviceId ?? device?.id ?? null,
    })
    return
  }
  print(
    `Signed in to ${origin} as ${session.person.name} (${session.person.role}) until ${dateTime(session.expiresAt)}.`,
  )
  if (session.isOfSite)
    print(
      "The link to the core is down. This session has a member's rights only, is valid only at this site and ends when the link is restored.",
    )
  if (binding === 'bound') print('The session is bound to the key of this device.')
  if (binding === 'pending')
    print(
      `This device is awaiting approval (${device?.id ?? 'device'}). Once it is approved, sign in again to bind the session to it.`,
    )
  if (binding === 'pending' && device) print(`Approval code: ${approvalCode(device.thumbprint)}`)
}
