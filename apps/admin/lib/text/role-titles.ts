import type { Role } from '@holdfast/api/contract/policy'
import { t } from '@lingui/core/macro'

export const roleTitles: Record<Role, string> = {
  owner: t`Owner`,
  security: t`Security officer`,
  operator: t`Operator`,
  installer: t`Installer`,
  auditor: t`Auditor`,
  helpdesk: t`Helpdesk`,
  member: t`Member`,
}
