import { isPager } from '@holdfast/api/contract/pager-link'
import { t } from '@lingui/core/macro'

/** A device's platform as the console shows it. */
export const platformOf = (device: { platform: string }): string =>
  isPager(device) ? t`Pager` : device.platform
