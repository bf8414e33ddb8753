import { HoldfastError } from '@holdfast/api/contract/errors'

export const exportLimits = {
  /** One line holds a post with all its replies. */
  lineBytes: 16 * 1024 * 1024,
  /** People and channels stay in memory; direct conversations count as channels. */
  people: 100_000,
  channels: 200_000,
  /** Of a user, team or channel name in the source. */
  nameLength: 256,
  pathLength: 4096,
  /** Messages of one author in one channel with the same time. Each is compared with the others. */
  simultaneousMessages: 1000,
} as const

/** The file cannot be imported at all. */
export const badExport = (message: string): HoldfastError => new HoldfastError('bad-request', message)
