import { t } from '@lingui/core/macro'
import { ProgressStep, ProgressStepper, type ProgressStepperProps } from '@patternfly/react-core'
import { useId } from 'react'

interface StepsProps extends Omit<ProgressStepperProps, 'ref'> {
  steps: readonly { title: string; text?: string }[]
  /** The index of the step that is under way. */
  at: number
}

function stepLabel(title: string, index: number, at: number): string {
  if (index < at) return t`${title}: done`
  return index === at ? t`${title}: in progress` : t`${title}: pending`
}

/** The progress of a change to the cluster. */
export function Steps({ steps, at, ...stepper }: StepsProps) {
  const id = useId()
  return (
    <ProgressStepper {...stepper}>
      {steps.map(({ title, text }, index) => (
        <ProgressStep
          key={title}
          id={`${id}-${index}`}
          titleId={`${id}-${index}-title`}
          variant={index < at ? 'success' : index === at ? 'info' : 'pending'}
          isCurrent={index === at}
          description={text}
          aria-label={stepLabel(title, index, at)}
        >
          {title}
        </ProgressStep>
      ))}
    </ProgressStepper>
  )
}
