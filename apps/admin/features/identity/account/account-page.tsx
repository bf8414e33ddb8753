'use client'

import { t } from '@lingui/core/macro'
import { PageSection, Stack } from '@patternfly/react-core'
import type { ReactNode } from 'react'
import { Facts } from '../../../components/details/facts.tsx'
import { PageHeader } from '../../../components/page/page-header.tsx'
import { TitledCard } from '../../../components/page/titled-card.tsx'
import { roleTitles } from '../../../lib/text/role-titles.ts'
import { useAllowed, useSession } from '../../../session/use-session.ts'
import { FactorsCard } from '../factors/factors-card.tsx'
import { sourceText, useOwnProviders } from '../identities/providers.ts'
import { RenewCodes } from '../recovery/renew-codes.tsx'
import { SingleSignOnAccount } from '../single-sign-on/single-sign-on-account.tsx'
import { ChangePasswordForm } from './change-password-form.tsx'
import { SessionsTable } from './sessions-table.tsx'

export function AccountPage({ pagers }: { pagers: ReactNode }) {
  return (
    <>
      <PageHeader title={t`My account`} />
      <PageSection>
        <Account pagers={pagers} />
      </PageSection>
    </>
  )
}

/** The user's own account: profile, password, second factors, pagers, sessions and recovery codes. */
function Account({ pagers }: { pagers: ReactNode }) {
  const session = useSession()
  const may = useAllowed()
  const providers = useOwnProviders()
  return (
    <Stack hasGutter>
      <TitledCard title={t`Profile`} className="hf-form-card">
        <Facts
          label={t`Profile`}
          facts={[
            { term: t`Name`, value: session.displayName },
            { term: t`Login name`, value: session.name },
            { term: t`Role`, value: roleTitles[session.role] },
            { term: t`Source`, value: providers.length > 0 && sourceText(providers) },
          ]}
        />
      </TitledCard>
      <TitledCard title={t`Password`} className="hf-form-card">
        {providers.length === 0 ? (
          <ChangePasswordForm />
        ) : (
          <p>
            {providers.includes('ldap')
              ? t`You sign in with your directory password. To change or reset it, use your organisation’s usual procedure.`
              : t`You sign in through single sign-on and have no Holdfast password.`}
          </p>
        )}
      </TitledCard>
      <SingleSignOnAccount />
      <FactorsCard />
      {may('pagers.mine') && pagers}
      <TitledCard title={t`Active sessions`}>
        <SessionsTable />
      </TitledCard>
      <TitledCard title={t`Recovery codes`} className="hf-form-card">
        <RenewCodes />
      </TitledCard>
    </Stack>
  )
}
