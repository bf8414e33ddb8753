'use client'

import type { SecurityFinding } from '@holdfast/api/contract/security'
import { textOf } from '@holdfast/api/contract/text-fields'
import { t } from '@lingui/core/macro'
import { Label } from '@patternfly/react-core'
import { QuestionCircleIcon } from '@patternfly/react-icons/dist/esm/icons/question-circle-icon'
import { Fragment, type ReactNode } from 'react'
import { HelpLink } from '../../../components/page/help-link.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { securityHelp } from '../../../lib/help.ts'
import { RenderedText } from '../../../live/use-node-text.ts'
import { checkTitles } from './labels.ts'
import css from './security.module.css'

type Check = SecurityFinding['check']

interface FindingsCardProps {
  title: string
  subtitle?: string
  findings: readonly SecurityFinding[]
  /** The facts behind each finding, as label and value. */
  details: Partial<Record<Check, [string, string][] | undefined>>
  actions: Partial<Record<Check, ReactNode>>
}

const levels: Record<SecurityFinding['level'], ReactNode> = {
  ok: <StatusLabel status="ok" />,
  info: null,
  warning: <StatusLabel status="warning" />,
  unknown: <Label isCompact variant="outline" icon={<QuestionCircleIcon />}>{t`Unknown`}</Label>,
}

/** Lets a fingerprint wrap between bytes. */
const breakAfterColons = (text: string) =>
  Array.from(text.matchAll(/[^:]*:|[^:]+/g), (match) => (
    <Fragment key={match.index}>
      {match[0]}
      <wbr />
    </Fragment>
  ))

export function FindingsCard({ title, subtitle, findings, details, actions }: FindingsCardProps) {
  return (
    <section className={css.card} aria-label={title}>
      <h2>
        {title} <span className="hf-subtle">{subtitle}</span>
      </h2>
      <ul>
        {findings.map(({ check, level, ...finding }) => (
          <li key={check} className={css.finding} aria-label={checkTitles[check]}>
            <h3>{checkTitles[check]}</h3>
            <div>{levels[level]}</div>
            <div className={css.text}>
              <p>
                <RenderedText text={textOf(finding, 'summary')} />
              </p>
              {details[check]?.map(([label, value]) => (
                <p key={label + value} className={css.detail}>
                  <span className="hf-subtle">{label}</span> <bdi>{breakAfterColons(value)}</bdi>
                </p>
              ))}
              {finding.remedy !== null && (
                <p className="hf-subtle">
                  <RenderedText text={textOf(finding, 'remedy')} />
                </p>
              )}
            </div>
            <div className={css.actions}>
              {actions[check]}
              {finding.remedy !== null && <HelpLink section={securityHelp[check]}>{t`Help`}</HelpLink>}
            </div>
          </li>
        ))}
      </ul>
    </section>
  )
}
