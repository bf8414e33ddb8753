'use client'

import { jobState, type NodeJob } from '@holdfast/api/contract/jobs'
import { plural, t } from '@lingui/core/macro'
import { Button, Flex } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import { QueryState } from '../../../components/failures/query-state.tsx'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { trpc } from '../../../lib/api.ts'
import { polling } from '../../../lib/connection/polling.ts'
import { jobTable } from '../../../lib/help.ts'
import { jobTitle } from './job-titles.ts'
import css from './node-jobs.module.css'

/** An edge node's list counts against the quota of its link. */
const refreshMs = 15_000

/** Shows the failing jobs, and the others on request. */
export function NodeJobs({ node }: { node: string }) {
  const query = useQuery(trpc.nodeJobs.list.queryOptions({ node }, polling(refreshMs)))
  const [isExpanded, setExpanded] = useState(false)
  if (query.data === undefined || query.isError)
    return <QueryState query={query} loading={t`Loading the jobs`} />
  const failing = query.data.filter(({ error }) => error !== null)
  const count = failing.length
  const shown = isExpanded ? query.data : failing
  return (
    <>
      <Flex>
        <StatusLabel status={count === 0 ? 'ok' : 'warning'}>
          {count === 0
            ? t`No job is failing`
            : plural(count, { one: '# job is failing', other: '# jobs are failing' })}
        </StatusLabel>
        <Button variant="link" isInline aria-expanded={isExpanded} onClick={() => setExpanded(!isExpanded)}>
          {isExpanded ? t`Show only failing jobs` : t`Show all jobs`}
        </Button>
        <HelpLink section={jobTable}>{t`Job reference`}</HelpLink>
      </Flex>
      {shown.length > 0 && (
        <ul className={css.jobs} aria-label={t`Background jobs`}>
          {shown.map((job) => (
            <JobItem key={`${job.name} ${job.worker}`} job={job} />
          ))}
        </ul>
      )}
    </>
  )
}

function JobItem({ job }: { job: NodeJob }) {
  const { name, worker, error, lastSuccessAt } = job
  const state = jobState(job)
  return (
    <li className={state === 'failing' ? css.failing : undefined}>
      <div>{jobTitle(name)}</div>
      <code className={css.key}>{worker === null ? name : `${name} (${worker})`}</code>
      {error !== null && <div>{error}</div>}
      <div className="hf-subtle">
        {state === 'standby' && t`Runs on the leader`}
        {state === 'scheduled' && t`Scheduled`}
        {(state === 'ok' || state === 'failing') && (
          <>
            {t`Last success`}: <RelativeTime at={lastSuccessAt} />
          </>
        )}
      </div>
    </li>
  )
}
