/**
 * Signing in. With a device key the session is bound to the device, so that a stolen token is of no use elsewhere:
 * 1. an enrolled key proves itself with the password · 2. an unknown key signs in by password alone · 3. asks for a
 * challenge · 4. enrols with a proof over its nonce · 5. once approved, signs in again with a proof.
 * A second factor is asked for once: later steps show the session of the first.
 */
import type { LoginResult } from '../contract/auth.ts'
import type { DeviceDetail } from '../contract/devices.ts'
import { type ErrorCode, HoldfastError } from '../contract/errors.ts'
import type { FactorProof } from '../contract/factors.ts'
import { type Api, clockDifference, clockToleranceMs, createApi, type Fetch, whileNoMajority } from './api.ts'
import type { DeviceKey } from './device-key.ts'
import { NodeList } from './node-list.ts'
import { trpcPath } from './urls.ts'

export interface LoginOptions {
  /** Addresses of nodes of the facility, `https://host:port`, the best first; or a list that is shared. */
  urls: readonly string[] | NodeList
  name: string
  /** Absent with a ticket. */
  password?: string
  /** Stands for a passkey that the person showed in a browser (`terminals.answer`). */
  ticket?: string
  /** Stands for a single sign-on in a browser (`terminals.answer`). */
  ssoTicket?: string
  deviceKey?: DeviceKey
  /** How the device is called in the registry when it must be enrolled. */
  device?: { name: string; platform?: string }
  /** Whether the key has been enrolled before: then the first attempt proves it. */
  enrolled?: boolean
  /** Asked when the node wants to see more than the password; without it the node's refusal is thrown. */
  factor?: (needed: 'code-needed' | 'passkey-needed') => Promise<FactorProof>
  /** Token of a session of this person that was opened a moment ago: it stands for the second factor. */
  token?: string
  fetch?: Fetch
}

export interface Login {
  token: string
  session: Omit<LoginResult, 'token'>
  /** The device as the registry has it; null without a key, or when the session was bound at once. */
  device: DeviceDetail | null
  /**
   * `bound`: the token works only together with this device's key. `pending`: the device waits for approval, the token
   * stands alone until then; sign in again afterwards. `none`: no key was given.
   */
  binding: 'bound' | 'pending' | 'none'
}

/** Refusals that speak of the device and not of the person: the password may still do. */
const deviceRefusals: readonly ErrorCode[] = [
  'device-pending',
  'device-required',
  'proof-invalid',
  'not-found',
]

/**
 * Signs a person in.
 * @throws HoldfastError `wrong-credentials`, `locked-out`, `device-revoked` and the others of auth.login;
 * UnreachableError when no node answered.
 */
export async function login(given: LoginOptions): Promise<Login> {
  const clock: NodeClock = { offsetMs: 0 }
  // One list for all steps: a challenge is answered at the node that gave it.
  const nodes = NodeList.of(given.urls)
  const options: SignInOptions = {
    ...given,
    urls: nodes,
    fetch: timingFetch(given.fetch ?? ((url, init) => fetch(url, init)), clock),
    clock,
  }
  const { deviceKey } = given
  if (!deviceKey) return { ...(await signIn(options, false)), device: null, binding: 'none' }
  let shown: SignedIn | undefined
  if (options.enrolled) {
    try {
      shown = await signIn(options, true)
      if (shown.session.deviceId !== null && shown.session.deviceStatus === 'approved')
        return { ...shown, device: null, binding: 'bound' }
    } catch (error) {
      if (!(error instanceof HoldfastError) || !deviceRefusals.includes(error.code)) throw error
    }
  }
  // A session that was opened with the key ends with the device, also while that waits; another one would not.
  const unbound = shown ?? (await signIn(options, false))
  const api = createApi({ urls: nodes, token: unbound.token, fetch: options.fetch })
  const device = await enrol(api, { ...options, deviceKey })
  if (device.status !== 'approved') return { ...unbound, device, binding: 'pending' }
  const bound = await signIn({ ...options, token: unbound.token }, true)
  // The first session is not needed any more, and an unused session is only a risk.
  await api.auth.logout.mutate()
  return { ...bound, device, binding: bound.session.deviceId === null ? 'pending' : 'bound' }
}

/**
 * Enrols a key as a device of the person that `api` is signed in as. A key that is enrolled already is found, not
 * enrolled twice.
 */
export async function enrol(
  api: Api,
  options: {
    deviceKey: DeviceKey
    device?: { name: string; platform?: string }
    clock?: NodeClock
  },
): Promise<DeviceDetail> {
  const { deviceKey, device = { name: 'unnamed device' } } = options
  const mine = await api.devices.mine.query()
  const known = mine.find((row) => row.thumbprint === deviceKey.thumbprint && row.status !== 'revoked')
  if (known) return known
  const prove = async () => {
    const { nonce } = await api.devices.challenge.mutate()
    const proof = await deviceKey.proof({
      htm: 'POST',
      htu: target('devices.enrol'),
      nonce,
      atMs: Date.now() + (options.clock?.offsetMs ?? 0),
    })
    return api.devices.enrol.mutate({ ...device, proof })
  }
  return whileNoMajority(async () => {
    try {
      return await prove()
    } catch (error) {
      // Only the node that gave a challenge knows it, and once: another one may have got the answer.
      if (!(error instanceof HoldfastError) || error.code !== 'proof-invalid') throw error
      return prove()
    }
  })
}

type SignInOptions = LoginOptions & { urls: NodeList; fetch: Fetch; clock: NodeClock }
interface SignedIn {
  token: string
  session: Omit<LoginResult, 'token'>
}

/** Signs in; a proof that is refused because of this machine's clock is made once more by the node's. */
async function signIn(options: SignInOptions, prove: boolean): Promise<SignedIn> {
  const { clock } = options
  const before = clock.offsetMs
  try {
    return await whileNoMajority(() => attempt(options, prove))
  } catch (error) {
    const clockMoved = Math.abs(clock.offsetMs - before) >= clockToleranceMs
    if (!prove || !clockMoved || !(error instanceof HoldfastError) || error.code !== 'proof-invalid')
      throw error
    return whileNoMajority(() => attempt(options, prove))
  }
}

async function attempt(options: SignInOptions, prove: boolean): Promise<SignedIn> {
  const { urls, name, password, ticket, ssoTicket, deviceKey, fetch, clock, token: shown } = options
  const proofFor = async (procedure: string) => {
    if (!prove || !deviceKey) return {}
    const atMs = Date.now() + clock.offsetMs
    return { proof: await deviceKey.proof({ htm: 'POST', htu: target(procedure), atMs }) }
  }
  /** A proof is valid once, but the transport repeats a request after a 429 response or a lost connection. */
  const renewingProof = (): Fetch => {
    let isRepeat = false
    return async (url, init) => {
      const renewed = isRepeat && (await proofFor(url.slice(url.lastIndexOf('/') + 1)))
      isRepeat = true
      if (!renewed) return await fetch(url, init)
      return await fetch(url, {
        ...init,
        body: JSON.stringify({ ...JSON.parse(String(init.body)), ...renewed }),
      })
    }
  }
  const send = async (factor?: FactorProof) => {
    // Signing in twice leaves a session that nobody uses, and does no other harm; but a code or an SSO ticket is valid once.
    const repeatable = factor === undefined && ssoTicket === undefined
    const api = createApi({
      urls,
      fetch: renewingProof(),
      repeatable,
      ...(shown !== undefined && { token: shown }),
    })
    if (ticket !== undefined)
      return await api.auth.loginWithPasskey.mutate({
        factor: { kind: 'ticket', ticket },
        ...(await proofFor('auth.loginWithPasskey')),
      })
    if (ssoTicket !== undefined)
      return await api.oidc.login.mutate({
        ticket: ssoTicket,
        ...(factor && { factor }),
        ...(await proofFor('oidc.login')),
      })
    return await api.auth.login.mutate({
      name,
      password: password ?? '',
      ...(factor && { factor }),
      ...(await proofFor('auth.login')),
    })
  }
  const answer = await send().catch(async (error: unknown) => {
    if (!(error instanceof HoldfastError) || options.factor === undefined) throw error
    if (error.code !== 'code-needed' && error.code !== 'passkey-needed') throw error
    return send(await options.factor(error.code)).catch(withoutRetry)
  })
  const { token, ...session } = answer
  if (token === undefined)
    throw new HoldfastError(
      'internal',
      `${urls.best} returned no token. Is there a proxy between this machine and the node?`,
    )
  return { token, session }
}

/** The node may have consumed the second factor before it lost its quorum, and `options.factor` may have no other. */
function withoutRetry(cause: unknown): never {
  if (!(cause instanceof HoldfastError) || cause.code !== 'no-quorum') throw cause
  throw new HoldfastError('no-quorum', `${cause.message} Sign in again with a new code.`, { cause })
}

/** How far the node's clock is ahead of this machine's, as its last answer told. */
interface NodeClock {
  offsetMs: number
}

function timingFetch(send: Fetch, clock: NodeClock): Fetch {
  return async (url, init) => {
    const response = await send(url, init)
    clock.offsetMs = clockDifference(response)
    return response
  }
}

/**
 * What a proof names as its target for a procedure. A node compares the path only, because it has many names; so a proof
 * is as good at the next node.
 */
function target(procedure: string): string {
  return `https://holdfast${trpcPath}/${procedure}`
}
