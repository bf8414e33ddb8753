import type { FactorKind } from '@holdfast/api/contract/factors'
import { t } from '@lingui/core/macro'

export const factorTitles: Record<FactorKind, string> = { code: t`Authenticator app`, passkey: t`Passkey` }
