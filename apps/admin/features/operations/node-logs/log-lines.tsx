import { type LogLine, logFieldsText } from '@holdfast/api/contract/node-logs'
import { oneLine } from '@holdfast/api/contract/printable'
import { t } from '@lingui/core/macro'
import { memo } from 'react'
import { formatDateTime } from '../../../lib/format.ts'
import css from './log-lines.module.css'

const Line = memo(({ line }: { line: LogLine }) => (
  <li className={css.line}>
    <span className="hf-subtle">{formatDateTime(line.at)}</span>
    <span className={css.level} data-level={line.level}>
      {line.level}
    </span>
    <span className={css.text}>
      {oneLine(line.message)}
      <span className="hf-subtle">{logFieldsText(line)}</span>
    </span>
  </li>
))

/** Newest first, so that new lines appear without scrolling. */
export function LogLines({ lines }: { lines: LogLine[] }) {
  return (
    <ol className={`hf-code ${css.lines}`} aria-label={t`Log lines, newest first`}>
      {lines.toReversed().map((line) => (
        <Line key={line.position} line={line} />
      ))}
    </ol>
  )
}
