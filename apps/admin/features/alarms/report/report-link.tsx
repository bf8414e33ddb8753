import { t } from '@lingui/core/macro'
import { TextButton } from '../../../components/chat/text-button.tsx'
import { changeQuery } from '../../../lib/navigation/page-query.ts'
import { paths } from '../../../lib/paths.ts'

export function ReportLink() {
  return <TextButton onClick={() => changeQuery(paths.alarmReport())}>{t`Report`}</TextButton>
}
