import { erasedPersonName } from '@holdfast/api/contract/node-text'
import { t } from '@lingui/core/macro'

/** A display name from the node, which stores the placeholder for erased people in English. */
export const shownName = (displayName: string): string =>
  displayName === erasedPersonName ? t`Erased person` : displayName

/** Isolates a name, which may be written in the other direction. */
export const isolated = (name: string): string => `\u2068${name}\u2069`
