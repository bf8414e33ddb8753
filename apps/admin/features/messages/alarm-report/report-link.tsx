import { t } from '@lingui/core/macro'
import { changeQuery } from '../../../lib/page-query.ts'
import { paths } from '../../../lib/paths.ts'
import { TextButton } from '../ui/text-button.tsx'

export function ReportLink() {
  return <TextButton onClick={() => changeQuery(paths.alarmReport())}>{t`Report`}</TextButton>
}
