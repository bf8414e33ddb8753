import { erasedPersonName } from '@holdfast/api/contract/node-text'
import { t } from '@lingui/core/macro'

/** A display name from the node, which stores the placeholder for erased people in English. */
export const shownName = (displayName: string): string =>
  displayName === erasedPersonName ? t`Erased person` : displayName
