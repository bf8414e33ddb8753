'use client'
import { t } from '@lingui/core/macro'
import { PageSection } from '@patternfly/react-core'
import { useCallback, useEffect, useState } from 'react'
import { FailureAlert } from '../../../../components/failures/failure-alert.tsx'
import { Link } from '../../../../components/link.tsx'
import { PageHeader } from '../../../../components/page/page-header.tsx'
import { StatusLabel } from '../../../../components/status-label.tsx'
import { failureOf } from '../../../../lib/errors.ts'
import { changeQuery, usePageQuery } from '../../../../lib/navigation/page-query.ts'
import { paths } from '../../../../lib/paths.ts'
import { useNodeName } from '../../../../session/use-node-name.ts'
import { useAllowed } from '../../../../session/use-session.ts'
import { FormerKeysAlert } from '../../membership/former-keys-alert.tsx'
import { AddMenu } from './add-menu.tsx'
import { ClusterRestart, type Restart } from './cluster-restart.tsx'
import css from './facility.module.css'
import { FacilityTabs } from './facility-tabs.tsx'
import { type Task, TaskDialog } from './task-dialog.tsx'
import { useFacility } from './use-facility.ts'
import { VerdictSummary } from './verdict-summary.tsx'

/** All nodes of the facility. The verdict and the recovery stay above the tabs, so that no tab hides a failure. */
export function FacilityPage() {
  const facility = useFacility()
  const name = useNodeName()
  const [task, setTask] = useState<Task | null>(null)
  const [restart, setRestart] = useState<Restart | null>(null)
  const endRestart = useCallback(() => setRestart(null), [])
  const { cluster, lastAt, isStale, error } = facility
  const mayReplace = useAllowed()('cluster.add')
  const toReplace = usePageQuery().get('replace')
  // An alert links here. The parameter is used once, so that it does not apply to the new node of the same name.
  useEffect(() => {
    if (toReplace === null || cluster === undefined) return
    const member = cluster.members.find((each) => each.name === toReplace)
    if (member !== undefined && mayReplace) setTask({ kind: 'replace', member })
    changeQuery(paths.nodes(), { replace: true })
  }, [toReplace, cluster, mayReplace])
  const isInVerdict = isStale && error !== null && failureOf(error).code === 'unreachable'
  return (
    <>
      <PageHeader
        title={t`Nodes`}
        status={lastAt !== null && <StatusLabel status={isStale ? 'stale' : 'live'} />}
        actions={cluster && restart === null && !isStale && <AddMenu cluster={cluster} onTask={setTask} />}
      />
      <PageSection hasBodyWrapper={false}>
        {restart !== null ? (
          <ClusterRestart restart={restart} facility={facility} onEnd={endRestart} />
        ) : (
          <div className={css.sections}>
            <VerdictSummary facility={facility} onRecover={() => setTask({ kind: 'recover' })} />
            <FailureAlert
              error={isInVerdict ? null : error}
              onRetry={facility.retry}
              // An edge node serves its own status and log while its link is down.
              otherAction={name !== undefined && <Link href={paths.nodes(name)}>{t`Status of ${name}`}</Link>}
            />
            {cluster && <FormerKeysAlert view={cluster} />}
            {cluster && <FacilityTabs facility={facility} cluster={cluster} onTask={setTask} />}
          </div>
        )}
      </PageSection>
      {cluster && task && (
        <TaskDialog
          task={task}
          cluster={cluster}
          found={facility.found}
          onTask={setTask}
          onRestart={setRestart}
        />
      )}
    </>
  )
}
