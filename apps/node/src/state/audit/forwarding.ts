/** The log server and the forwarding position are replicated settings. Edge nodes do not receive them. */
import type { ForwardingFailure, LogServer } from '@holdfast/api/contract/audit-forwarding'
import type { Directory } from '../directory.ts'

export const forwardingConfigKey = 'audit.forwarding'
export const forwardingProgressKey = 'audit.forwarding.progress'

export interface ForwardingConfig {
  version: number
  server: LogServer | null
  /** The audit event that records this configuration. */
  eventSeq: number
}

export interface ForwardingProgress {
  position: number
  deliveredAt: number | null
  failure: ForwardingFailure | null
}

export const forwardingConfigOf = (directory: Pick<Directory, 'setting' | 'settings'>): ForwardingConfig => ({
  ...directory.setting<Omit<ForwardingConfig, 'version'>>(forwardingConfigKey, { server: null, eventSeq: 0 }),
  version: directory.settings.get(forwardingConfigKey)?.version ?? 0,
})

export const forwardingProgressOf = (directory: Pick<Directory, 'setting'>): ForwardingProgress =>
  directory.setting<ForwardingProgress>(forwardingProgressKey, {
    position: 0,
    deliveredAt: null,
    failure: null,
  })
