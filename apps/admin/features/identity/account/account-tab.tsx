'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Card, CardBody, CardTitle, Stack, StackItem } from '@patternfly/react-core'
import type { ReactNode } from 'react'
import { Facts } from '../../../components/details/facts.tsx'
import { roleTitles } from '../../../lib/text/role-titles.ts'
import { useAllowed, useSession } from '../../../session/use-session.ts'
import { FactorsCard } from '../factors/factors-card.tsx'
import { sourceText, useOwnProviders } from '../identities/providers.ts'
import { RenewCodes } from '../recovery/renew-codes.tsx'
import { SingleSignOnAccount } from '../single-sign-on/single-sign-on-account.tsx'
import { ChangePasswordForm } from './change-password-form.tsx'
import { SessionsTable } from './sessions-table.tsx'

/** The user's own account: profile, password, second factors, pagers, sessions and recovery codes. */
export function AccountTab({ pagers }: { pagers: ReactNode }) {
  const session = useSession()
  const may = useAllowed()
  const providers = useOwnProviders()
  return (
    <Stack hasGutter>
      <StackItem>
        <Card className="hf-form-card">
          <CardTitle component="h2">
            <Trans>Profile</Trans>
          </CardTitle>
          <CardBody>
            <Facts
              label={t`Profile`}
              facts={[
                { term: t`Name`, value: session.displayName },
                { term: t`Login name`, value: session.name },
                { term: t`Role`, value: roleTitles[session.role] },
                { term: t`Source`, value: providers.length > 0 && sourceText(providers) },
              ]}
            />
          </CardBody>
        </Card>
      </StackItem>
      <StackItem>
        <Card className="hf-form-card">
          <CardTitle component="h2">
            <Trans>Password</Trans>
          </CardTitle>
          <CardBody>
            {providers.length === 0 ? (
              <ChangePasswordForm />
            ) : (
              <p>
                {providers.includes('ldap')
                  ? t`You sign in with your directory password. To change or reset it, use your organisation’s usual procedure.`
                  : t`You sign in through single sign-on and have no Holdfast password.`}
              </p>
            )}
          </CardBody>
        </Card>
      </StackItem>
      <SingleSignOnAccount />
      <StackItem>
        <FactorsCard />
      </StackItem>
      {may('pagers.mine') && <StackItem>{pagers}</StackItem>}
      <StackItem>
        <Card>
          <CardTitle component="h2">
            <Trans>Active sessions</Trans>
          </CardTitle>
          <CardBody>
            <SessionsTable />
          </CardBody>
        </Card>
      </StackItem>
      <StackItem>
        <Card className="hf-form-card">
          <CardTitle component="h2">
            <Trans>Recovery codes</Trans>
          </CardTitle>
          <CardBody>
            <RenewCodes />
          </CardBody>
        </Card>
      </StackItem>
    </Stack>
  )
}
