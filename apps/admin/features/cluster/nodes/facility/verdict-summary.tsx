'use client'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Button, Icon, Skeleton, Title } from '@patternfly/react-core'
import { CheckCircleIcon } from '@patternfly/react-icons/dist/esm/icons/check-circle-icon'
import { ExclamationCircleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { Link } from '../../../../components/link.tsx'
import { RelativeTime } from '../../../../components/relative-time.tsx'
import { useAllowed } from '../../../../session/use-session.ts'
import css from './facility.module.css'
import type { FacilityVerdict } from './facility-verdict.ts'
import type { Facility } from './use-facility.ts'

const icons = { success: CheckCircleIcon, warning: ExclamationTriangleIcon, danger: ExclamationCircleIcon }
const stale: FacilityVerdict = {
  look: 'warning',
  title: t`No response from the node`,
  text: '',
  problems: [],
}

export function VerdictSummary({ facility, onRecover }: { facility: Facility; onRecover: () => void }) {
  const may = useAllowed()
  const { cluster, isStale, lastAt, error } = facility
  const verdict = isStale ? stale : facility.verdict
  if (verdict === undefined)
    return error === null && <Skeleton height="3rem" screenreaderText={t`Loading the cluster status`} />
  const Shape = icons[verdict.look]
  return (
    <div className={css.verdict}>
      <Icon size="xl" status={verdict.look}>
        <Shape />
      </Icon>
      <div>
        <div aria-live="polite">
          <Title headingLevel="h2" size="lg">
            {verdict.title}
          </Title>
          <p className="hf-subtle">
            {isStale ? (
              <Trans>
                Last update: <RelativeTime at={lastAt} />. This page may be out of date.
              </Trans>
            ) : (
              verdict.text
            )}
          </p>
        </div>
        {verdict.problems.length > 0 && (
          <ul className={css.problems} aria-label={t`Problems`}>
            {verdict.problems.map(({ subject, text, path }) => (
              <li key={`${subject} ${text}`}>
                <Link href={path}>{subject}</Link>: {text}
              </li>
            ))}
          </ul>
        )}
        {cluster?.mode === 'cluster' && !cluster.writable && may('cluster.recoveryPlan') && (
          <Button
            variant="danger"
            className="hf-gap-above"
            onClick={onRecover}
          >{t`Recover from loss of quorum…`}</Button>
        )}
      </div>
    </div>
  )
}
