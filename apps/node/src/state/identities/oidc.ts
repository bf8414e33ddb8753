import type { Directory } from '../directory.ts'
import type { Setting } from '../settings/table.ts'

export type OidcSetting = Setting<'oidc'> & { version: number }

export const oidcSettingOf = ({ settings }: Pick<Directory, 'settings'>): OidcSetting => ({
  ...settings.get('oidc'),
  version: settings.version('oidc'),
})
