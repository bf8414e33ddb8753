'use client'

import { isFacilityAlert } from '@holdfast/api/contract/alerts'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Alert,
  AlertGroup,
  Button,
  Card,
  CardBody,
  Flex,
  FlexItem,
  Icon,
  Title,
} from '@patternfly/react-core'
import { CheckCircleIcon } from '@patternfly/react-icons/dist/esm/icons/check-circle-icon'
import { ExclamationCircleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-circle-icon'
import { ExclamationTriangleIcon } from '@patternfly/react-icons/dist/esm/icons/exclamation-triangle-icon'
import { type ReactNode, useState } from 'react'
import { Link } from '../../../components/link.tsx'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { paths } from '../../../lib/paths.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { useAllowed, useSession } from '../../../session/use-session.ts'
import { manualSectionOf, remedyOf } from '../alerts/remedy.ts'
import type { Problem } from './problems.ts'
import type { Verdict } from './verdict.ts'

interface OverviewHealthProps {
  verdict: Verdict
  problems: Problem[]
  isStale: boolean
  lastAt: number | null
  /** Shown between the headline and the problems. */
  children: ReactNode
}

const variants = { alert: 'danger', warning: 'warning', info: 'info' } as const
const icons = { success: CheckCircleIcon, warning: ExclamationTriangleIcon, danger: ExclamationCircleIcon }
/** More would push the tiles out of view. */
const problemsShown = 3

/** The headline of the status board, then the most severe problems. */
export function OverviewHealth({ verdict, problems, isStale, lastAt, children }: OverviewHealthProps) {
  const [isExpanded, setIsExpanded] = useState(false)
  const shown = isExpanded ? problems : problems.slice(0, problemsShown)
  const isSilent = isStale || lastAt === null
  const look = isSilent ? 'warning' : verdict.look
  const StateIcon = icons[look]
  return (
    <Card isCompact className="hf-health" data-state={look}>
      <CardBody>
        <Flex alignItems={{ default: 'alignItemsCenter' }} flexWrap={{ default: 'nowrap' }}>
          <Icon size="xl" status={look}>
            <StateIcon />
          </Icon>
          <FlexItem className="hf-shrink">
            <Title headingLevel="h2" size="lg">
              {isSilent ? t`No response from the node` : verdict.title}
            </Title>
            <p className="hf-subtle">
              {isSilent ? (
                <Trans>
                  Last update: <RelativeTime at={lastAt} />. This page may be out of date.
                </Trans>
              ) : (
                verdict.text
              )}
            </p>
          </FlexItem>
        </Flex>
        {children}
        {problems.length > 0 && (
          <AlertGroup className="hf-gap-above" aria-label={t`Problems`}>
            {shown.map((problem) => (
              <ProblemRow key={`${problem.code} ${problem.message}`} problem={problem} />
            ))}
          </AlertGroup>
        )}
        {problems.length > problemsShown && (
          <p className="hf-gap-above">
            <Button variant="link" isInline onClick={() => setIsExpanded(!isExpanded)}>
              {isExpanded ? t`Show fewer` : t`Show all ${{ count: problems.length }} problems`}
            </Button>
          </p>
        )}
      </CardBody>
    </Card>
  )
}

function ProblemRow({ problem }: { problem: Problem }) {
  const { level, code, text, message, since, nodes, remedy, help } = problem
  const may = useAllowed()
  const { role } = useSession()
  const page = remedy ? may(remedy.action) && remedy : remedyOf({ code, node: nodes[0] ?? '' }, role)
  return (
    <Alert variant={variants[level]} isInline component="h3" title={<RenderedText text={text ?? message} />}>
      <Flex columnGap={{ default: 'columnGapMd' }} rowGap={{ default: 'rowGapNone' }}>
        {page && page.path !== paths.overview() && <Link href={page.path}>{page.label}</Link>}
        <HelpLink section={help ?? manualSectionOf(problem)}>
          <Trans>How to fix this</Trans>
        </HelpLink>
        {nodes.length > 0 && !isFacilityAlert(code) && <span className="hf-subtle">{nodes.join(', ')}</span>}
        {since !== undefined && (
          <span className="hf-subtle">
            <Trans>
              Raised <RelativeTime at={since} />
            </Trans>
          </span>
        )}
      </Flex>
    </Alert>
  )
}
