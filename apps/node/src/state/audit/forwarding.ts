import type { Directory } from '../directory.ts'
import type { Setting } from '../settings/table.ts'

export type ForwardingConfig = Setting<'audit.forwarding'> & { version: number }
export type ForwardingProgress = Setting<'audit.forwarding.progress'>

export const forwardingConfigOf = ({ settings }: Pick<Directory, 'settings'>): ForwardingConfig => ({
  ...settings.get('audit.forwarding'),
  version: settings.version('audit.forwarding'),
})
