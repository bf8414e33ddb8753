import type { UpdateStatusView } from '@holdfast/api/contract/updates'
import { t } from '@lingui/core/macro'
import { ProgressStep, ProgressStepper } from '@patternfly/react-core'

const steps = [
  { id: 'write', title: t`Install` },
  { id: 'restart', title: t`Restart and health check` },
  { id: 'confirm', title: t`Confirm` },
]

/** The progress of this machine's update; nothing while none runs. @param props.isOffline the node does not answer */
export function UpdateSteps({ status, isOffline }: { status: UpdateStatusView; isOffline: boolean }) {
  const phase = status.history[0]?.phase
  const isInstalled = phase === 'installed' || phase === 'trial'
  if (!status.requested && !isInstalled) return null
  const current = isInstalled || isOffline ? 1 : 0
  return (
    <ProgressStepper isVertical aria-label={t`Update progress`} className="hf-gap-below">
      {steps.map(({ id, title }, index) => (
        <ProgressStep
          key={id}
          id={`update-${id}`}
          titleId={`update-${id}-title`}
          isCurrent={index === current}
          variant={index < current ? 'success' : index === current ? 'info' : 'pending'}
          description={
            index === current && isOffline
              ? t`The node is offline until the new version passes its health check. This page reconnects automatically.`
              : undefined
          }
        >
          {title}
        </ProgressStep>
      ))}
    </ProgressStepper>
  )
}
