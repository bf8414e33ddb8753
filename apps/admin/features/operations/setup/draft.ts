/**
 * What has been entered during the first boot, kept for this tab so that a reload loses nothing. Passwords are never
 * kept. The recovery kit is kept only until it is confirmed as saved: it cannot be shown a second time.
 */
import { readJson, tabItems } from '../../../lib/storage/items.ts'
import type { RecoveryKit } from '../../identity/recovery/kit-text.ts'

/** A facility of its own, a place in one that there is, or one that comes back. */
export const modes = ['new', 'join', 'restore'] as const
export type Mode = (typeof modes)[number]
export type Step = 'code' | 'facility' | 'owner' | 'kit' | 'join' | 'wait' | 'backup' | 'restoring'

export const stepsOf: Record<Mode, readonly Step[]> = {
  new: ['code', 'facility', 'owner', 'kit'],
  join: ['code', 'join', 'wait'],
  restore: ['code', 'backup', 'restoring'],
}

export interface Draft {
  mode: Mode
  step: Step
  code: string
  facility: string
  /** Empty: made from the facility's name. */
  domain: string
  publicNames: string
  nodeName: string
  owner: string
  displayName: string
  /** Where the other nodes reach this one; empty: they see it themselves. */
  address: string
}

export const emptyDraft: Draft = {
  mode: 'new',
  step: 'code',
  code: '',
  facility: '',
  domain: '',
  publicNames: '',
  nodeName: '',
  owner: '',
  displayName: '',
  address: '',
}

const draftKey = 'holdfast-setup-draft'
const kitKey = 'holdfast-recovery-kit'

const read = (key: string): unknown => readJson(tabItems, key)
const write = (key: string, value: unknown): void =>
  void tabItems.write(key, value === null ? null : JSON.stringify(value))

const textOf = (value: unknown) => (typeof value === 'string' ? value : '')

export function loadDraft(): Draft {
  const kept = read(draftKey)
  if (typeof kept !== 'object' || kept === null) return emptyDraft
  const fields = kept as Partial<Record<keyof Draft, unknown>>
  const mode = modes.find((each) => each === fields.mode) ?? 'new'
  const step = stepsOf[mode].find((each) => each === fields.step)
  return {
    mode,
    // The kit's own record brings its step back; a draft never does.
    step: step === undefined || step === 'kit' ? 'code' : step,
    code: textOf(fields.code),
    facility: textOf(fields.facility),
    domain: textOf(fields.domain),
    publicNames: textOf(fields.publicNames),
    nodeName: textOf(fields.nodeName),
    owner: textOf(fields.owner),
    displayName: textOf(fields.displayName),
    address: textOf(fields.address),
  }
}

export const saveDraft = (draft: Draft | null) => write(draftKey, draft)
export const saveKit = (kit: RecoveryKit | null) => write(kitKey, kit)

export function loadKit(): RecoveryKit | null {
  const kept = read(kitKey)
  if (typeof kept !== 'object' || kept === null || !('recoveryCodes' in kept)) return null
  return Array.isArray(kept.recoveryCodes) ? (kept as RecoveryKit) : null
}
