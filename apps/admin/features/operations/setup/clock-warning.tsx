import { sameTimeMs } from '@holdfast/api/contract/time'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert } from '@patternfly/react-core'
import { clockOffsetMs, nodeNow } from '../../../lib/clock.ts'
import { formatDateTime } from '../../../lib/format.ts'

/** Before the first message is dated: whether the node's clock and this computer's agree. */
export function ClockWarning() {
  if (Math.abs(clockOffsetMs()) <= sameTimeMs) return null
  return (
    <Alert
      variant="warning"
      isInline
      component="h2"
      className="hf-gap-below"
      title={t`The node’s clock shows ${{ nodeTime: formatDateTime(nodeNow()) }}, but this computer’s shows ${{ localTime: formatDateTime(Date.now()) }}`}
    >
      <Trans>
        Correct the wrong clock before you continue. You can set the node’s clock on its console under “Date
        and time”, or later on its Time tab under Nodes.
      </Trans>
    </Alert>
  )
}
