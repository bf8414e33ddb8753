/** The facility's policy is one versioned document on the node. Settings divides it into sections that are saved separately. */
import { HoldfastError } from '@holdfast/api/contract/errors'
import type { FacilitySettings, SettingsUpdate } from '@holdfast/api/contract/settings'
import { t } from '@lingui/core/macro'
import { failureOf } from '../../../lib/errors.ts'

/** Each setting belongs to exactly one section. */
const sectionOfSetting = {
  facility: 'facility',
  memberChannels: 'facility',
  defaultRetentionDays: 'retention',
  directRetention: 'retention',
  fileRetentionDays: 'retention',
  largestFileMb: 'files',
  personFilesGb: 'files',
  channelFilesGb: 'files',
  facilityFilesGb: 'files',
  refusedFileTypes: 'files',
  uncheckedFiles: 'files',
  browserStorage: 'clients',
  pagerText: 'clients',
  pagerAckWithoutText: 'clients',
  passwordMinLength: 'sign-in',
  lockoutAttempts: 'sign-in',
  sessionDays: 'sign-in',
  sessionIdleDays: 'sign-in',
  offlineSignInHours: 'sign-in',
  factorRules: 'second-factor',
  staffFactor: 'second-factor',
  factorGraceDays: 'second-factor',
  deviceApproval: 'devices',
  deviceRequired: 'devices',
  serviceBudget: 'programs',
  allowedOrigins: 'programs',
} as const satisfies Record<Exclude<keyof FacilitySettings, 'version'>, string>

type Setting = keyof typeof sectionOfSetting
export type PolicySection = (typeof sectionOfSetting)[Setting]

export interface PolicyStore {
  get(): Promise<FacilitySettings>
  update(change: SettingsUpdate): Promise<FacilitySettings>
}

const maxAttempts = 3

/**
 * Saves the settings of `section` that differ between `shown` and `edited`. A concurrent change to another section only renews
 * the version.
 * @throws HoldfastError `conflict` if someone else has changed this section since `shown`
 */
export async function saveSection(
  store: PolicyStore,
  section: PolicySection,
  shown: FacilitySettings,
  edited: FacilitySettings,
): Promise<FacilitySettings> {
  const settings = (Object.keys(sectionOfSetting) as Setting[]).filter(
    (key) => sectionOfSetting[key] === section,
  )
  const changedIn = (other: FacilitySettings) =>
    settings.filter((key) => JSON.stringify(other[key]) !== JSON.stringify(shown[key]))
  const change = Object.fromEntries(changedIn(edited).map((key) => [key, edited[key]]))
  for (let attempt = 1; ; attempt++) {
    const newest = await store.get()
    if (changedIn(newest).length > 0)
      throw new HoldfastError('conflict', t`Load their changes, check this section and save again.`)
    if (Object.keys(change).length === 0) return newest
    try {
      return await store.update({ ...change, version: newest.version })
    } catch (error) {
      if (attempt === maxAttempts || failureOf(error).code !== 'conflict') throw error
    }
  }
}
