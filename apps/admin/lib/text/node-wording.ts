/**
 * The UI's wording for some of the node's texts. Scripts read their English, so it cannot change, but it
 * contains an alert's code or uses a word that has another meaning in the UI.
 */
import type { Wording } from '@holdfast/api/client/translation/render'
import { t } from '@lingui/core/macro'

export const nodeWording: Wording = new Map([
  ['Alert: {0} on {1}', ([, node = '']) => t`Alert on ${node}`],
  ['Warning: {0} on {1}', ([, node = '']) => t`Warning on ${node}`],
  ['Notice: {0} on {1}', ([, node = '']) => t`Notice on ${node}`],
  ['Resolved: {0} on {1}', ([, node = '']) => t`Resolved on ${node}`],
  [
    'Silenced "{0}" for {1} of maintenance: "{2}".',
    ([subject = '', duration = '', reason = '']) =>
      t`Started maintenance of “${subject}” for ${duration}: “${reason}”.`,
  ],
  [
    'Ended the maintenance silence of "{0}".',
    ([subject = '']) => t`Ended the maintenance or shelving of “${subject}”.`,
  ],
])
