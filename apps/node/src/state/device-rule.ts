/** A device's alarm rule is a replicated setting of its program. A removed rule is stored as null, so that edge nodes learn of it. */
import type { DeviceRule } from '@holdfast/api/contract/tokens'
import type { Directory } from './directory.ts'

const keyPrefix = 'alarms.rule.'

export const deviceRuleKey = (programId: string): string => `${keyPrefix}${programId}`

/** Null: the key belongs to another setting. */
export const programOfDeviceRule = (key: string): string | null =>
  key.startsWith(keyPrefix) ? key.slice(keyPrefix.length) : null

/** Valid on core and edge nodes. */
export const deviceRuleOf = (directory: Pick<Directory, 'setting'>, programId: string): DeviceRule | null =>
  directory.setting<DeviceRule | null>(deviceRuleKey(programId), null)
