/** The OpenID provider is a replicated setting. Edge nodes do not receive it. */
import type { OidcConfig } from '@holdfast/api/contract/oidc'
import type { Directory } from '../directory.ts'

export const oidcSettingKey = 'oidc'

export interface OidcSetting {
  version: number
  config: OidcConfig | null
  /** Null for a public client. */
  sealedSecret: string | null
}

export const oidcSettingOf = (directory: Pick<Directory, 'setting' | 'settings'>): OidcSetting => ({
  ...directory.setting<Omit<OidcSetting, 'version'>>(oidcSettingKey, { config: null, sealedSecret: null }),
  version: directory.settings.get(oidcSettingKey)?.version ?? 0,
})
