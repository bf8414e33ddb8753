import { limits } from '@holdfast/api/contract/limits'
import type { FacilitySettings } from '@holdfast/api/contract/settings'
import type { ChannelRecord, Directory } from './directory.ts'

/** The value of each setting that a facility has not stored. */
export const defaultPolicy = {
  deviceApproval: 'manual',
  deviceRequired: false,
  sessionDays: limits.sessionMs / 86_400_000,
  sessionIdleDays: 7,
  offlineSignInHours: limits.siteSignInMs / 3_600_000,
  lockoutAttempts: 5,
  passwordMinLength: limits.passwordMinLength,
  defaultRetentionDays: null,
  directRetention: false,
  memberChannels: false,
  factorRules: {},
  staffFactor: false,
  factorGraceDays: 14,
  browserStorage: true,
  pagerText: true,
  pagerAckWithoutText: false,
  serviceBudget: 20,
  allowedOrigins: '',
  largestFileMb: limits.fileBytes / 1024 ** 2,
  personFilesGb: 50,
  channelFilesGb: 0,
  facilityFilesGb: 0,
  refusedFileTypes: '',
  uncheckedFiles: 'send',
  fileRetentionDays: null,
} satisfies Omit<FacilitySettings, 'facility' | 'version'>

/** What a new facility starts with. An update must not apply the differences: they would delete messages or stop scripts. */
export const initialPolicy = { ...defaultPolicy, directRetention: true, staffFactor: true }

export const offlineLeaseMs = (directory: Directory): number =>
  facilitySettings(directory).offlineSignInHours * 3_600_000

/** The number of days for which a channel keeps its messages now; null: forever. */
export function retentionDaysOf(
  directory: Pick<Directory, 'settings'>,
  channel: Pick<ChannelRecord, 'kind' | 'retentionDays'>,
): number | null {
  const { directRetention, defaultRetentionDays } = facilitySettings(directory)
  const followsFacility = channel.kind === 'direct' && directRetention
  return followsFacility ? defaultRetentionDays : channel.retentionDays
}

/** What was last made of the settings, and of which rows. */
interface Made {
  policy: unknown
  facility: unknown
  settings: Readonly<FacilitySettings>
}
/** By the settings of a directory: each frame asks for the policy, and people change it once a month. */
const made = new WeakMap<object, Made>()

/** The facility's policy as memory has it, with defaults for the fields that are not stored. */
export function facilitySettings({ settings }: Pick<Directory, 'settings'>): Readonly<FacilitySettings> {
  const policy = settings.get('policy')
  const facility = settings.get('facility')
  const last = made.get(settings)
  if (last !== undefined && last.policy === policy && last.facility === facility) return last.settings
  const now = { ...defaultPolicy, ...policy, facility, version: settings.version('policy') }
  made.set(settings, { policy, facility, settings: now })
  return now
}
