import { t } from '@lingui/core/macro'
import type { ActionWords } from './action-words.ts'

export const oidcActions: Record<string, ActionWords> = {
  'sso.configured': {
    title: t`Single sign-on configured`,
    meaning: t`Users can sign in through the OpenID provider shown in the details.`,
  },
  'sso.removed': {
    title: t`Single sign-on removed`,
    meaning: t`Users can no longer sign in through the OpenID provider. Their accounts and sessions remain.`,
  },
  'sso.refused': {
    title: t`Single sign-on refused`,
    meaning: t`The OpenID provider authenticated a user, but the facility refused the sign-in. The details show the reason.`,
  },
}
