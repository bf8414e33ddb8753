/** The provider's configuration. The client secret is stored sealed and leaves this class only towards the provider. */
import type { Caller, Origin } from '@holdfast/api/contract/calls'
import { HoldfastError } from '@holdfast/api/contract/errors'
import {
  keepsClientSecret,
  type OidcConfig,
  type OidcSet,
  type OidcStatus,
  type OidcTest,
  type OidcTestInput,
} from '@holdfast/api/contract/oidc'
import type { Authority } from '../../../data/authority.ts'
import { callerActor } from '../../../state/commands.ts'
import { type OidcSetting, oidcSettingOf } from '../../../state/identities/oidc.ts'
import { caFingerprints } from '../../../trust/certificate-problem.ts'
import type { FactorKey } from '../factors/factor-key.ts'
import { redirectUriOf, redirectUris } from './redirect-uris.ts'
import type { Registration, RelyingParty } from './relying-party.ts'

/** Lifetime of the cached discovery document. */
const discoveryMs = 5 * 60_000

export type SettingsOptions = Pick<Authority, 'directory' | 'proposer' | 'clock' | 'folder'> & {
  key: Pick<FactorKey, 'seal' | 'unseal'>
  httpsPort: () => number
}

export const notSetUp = () => new HoldfastError('not-found', 'Single sign-on is not set up.')

export class OidcSettings {
  readonly #o: SettingsOptions
  #discovered: { version: number; until: number; party: Promise<RelyingParty> } | null = null

  constructor(options: SettingsOptions) {
    this.#o = options
  }

  get(origin: Origin): OidcStatus {
    const { directory, clock, httpsPort } = this.#o
    const { version, config, sealedSecret } = oidcSettingOf(directory)
    return {
      version,
      config,
      hasClientSecret: sealedSecret !== null,
      redirectUris: redirectUris(directory, { origin, now: clock.now(), httpsPort: httpsPort() }),
    }
  }

  offer(): { label: string } | null {
    const { config } = oidcSettingOf(this.#o.directory)
    return config && { label: config.label }
  }

  async set({ version, config, clientSecret }: OidcSet, caller: Caller, origin: Origin): Promise<OidcStatus> {
    const sealedSecret =
      clientSecret === undefined
        ? this.#storedSecretFor(config)
        : clientSecret && (await this.#o.key.seal(clientSecret, 'oidc'))
    await this.#store({ version, config: this.#withStoredOptions(config), sealedSecret }, caller)
    return this.get(origin)
  }

  async remove({ version }: { version: number }, caller: Caller, origin: Origin): Promise<OidcStatus> {
    await this.#store({ version, config: null, sealedSecret: null }, caller)
    return this.get(origin)
  }

  async test(draft: OidcTestInput, origin: Origin): Promise<OidcTest> {
    const registration = this.#registration(draft)
    caFingerprints(registration.config.ca)
    const { testConnection } = await import('./connection-test.ts')
    const result = await testConnection(registration, redirectUriOf(origin))
    return { node: this.#o.folder.identity.nodeName, ...result }
  }

  /** @throws HoldfastError `not-found`; `busy` if the provider is unreachable */
  async relyingParty(): Promise<RelyingParty> {
    const { RelyingParty } = await import('./relying-party.ts')
    const { version } = oidcSettingOf(this.#o.directory)
    const now = this.#o.clock.monotonic()
    if (this.#discovered?.version !== version || this.#discovered.until <= now)
      this.#discovered = {
        version,
        until: now + discoveryMs,
        party: RelyingParty.discover(this.#registration({})),
      }
    const discovered = this.#discovered
    try {
      return await discovered.party
    } catch (error) {
      if (this.#discovered === discovered) this.#discovered = null
      throw error
    }
  }

  async #store(setting: OidcSetting, caller: Caller): Promise<void> {
    await this.#o.proposer.propose('oidc.set', callerActor(caller), {
      ...setting,
      caFingerprints: caFingerprints(setting.config?.ca ?? null),
    })
  }

  /** Completes a draft with the stored configuration and secret. */
  #registration(draft: OidcTestInput): Registration {
    const { directory, clock, key } = this.#o
    const config = draft.config ? this.#withStoredOptions(draft.config) : oidcSettingOf(directory).config
    if (config === null) throw notSetUp()
    if (draft.clientSecret !== undefined) return { config, clock, clientSecret: draft.clientSecret }
    const sealed = this.#storedSecretFor(config)
    try {
      return { config, clock, clientSecret: sealed && key.unseal(sealed, 'oidc') }
    } catch (error) {
      if (error instanceof HoldfastError && error.code === 'busy') throw error
      throw new HoldfastError(
        'conflict',
        'This node cannot decrypt the client secret. An owner must enter it again.',
      )
    }
  }

  /** An option that the draft omits keeps its stored value. */
  #withStoredOptions(draft: OidcConfig): OidcConfig {
    const { config } = oidcSettingOf(this.#o.directory)
    if (config?.issuer !== draft.issuer) return draft
    const { idTokenOnly = config.idTokenOnly, trustPromptLogin = config.trustPromptLogin } = draft
    return { ...draft, ...(idTokenOnly && { idTokenOnly }), ...(trustPromptLogin && { trustPromptLogin }) }
  }

  /** A public client stays public. */
  #storedSecretFor(draft: OidcConfig): string | null {
    const { config, sealedSecret } = oidcSettingOf(this.#o.directory)
    if (keepsClientSecret(config, draft) || (config !== null && sealedSecret === null)) return sealedSecret
    throw new HoldfastError(
      'bad-request',
      'clientSecret: enter the client secret for this issuer, client ID and CA',
    )
  }
}
