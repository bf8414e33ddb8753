'use client'

import { type OidcCheck, type OidcTest, oidcChecks } from '@holdfast/api/contract/oidc'
import { t } from '@lingui/core/macro'
import { Alert, Stack } from '@patternfly/react-core'
import { Facts } from '../../../components/details/facts.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { type TestStep, TestSteps } from '../../../components/test-steps.tsx'
import { i18n } from '../../../lib/i18n.ts'

const titles: Record<OidcCheck['check'], string> = {
  connection: t`Connection`,
  discovery: t`Discovery`,
  pkce: 'PKCE',
  keys: t`Signing keys`,
  client: t`Client`,
  clock: t`Clocks`,
}

const formatClock = (at: number) =>
  new Intl.DateTimeFormat(i18n.locale, { dateStyle: 'medium', timeStyle: 'long' }).format(at)

/** The button is in a sticky bar, so the result may appear outside the viewport. */
const reveal = (element: HTMLElement | null) => element?.scrollIntoView({ block: 'center' })

export function ConnectionTest({ result, error }: { result: OidcTest | undefined; error: unknown }) {
  if (result === undefined && error === null) return null
  return (
    <section ref={reveal} aria-label={t`Connection test`}>
      {result === undefined ? <FailureAlert error={error} /> : <Findings {...result} />}
    </section>
  )
}

function Findings({ node, ok, checks, nodeTime, providerTime }: OidcTest) {
  const hasWarning = checks.some(({ outcome }) => outcome === 'warning')
  const [variant, title] = !ok
    ? (['danger', t`Connection test failed`] as const)
    : hasWarning
      ? (['warning', t`Connection test passed with warnings`] as const)
      : (['success', t`Connection test passed`] as const)
  return (
    <Stack hasGutter>
      <Alert variant={variant} isInline role="status" component="p" title={title} />
      <TestSteps
        steps={oidcChecks.flatMap((key): TestStep[] => {
          const found = checks.filter(({ check }) => check === key)
          if (found.length === 0) return [{ key, title: titles[key], state: 'skipped' }]
          return found.map(({ outcome, message }) => ({
            key: `${key} ${message}`,
            title: titles[key],
            state: outcome,
            detail: message,
          }))
        })}
      />
      <Facts
        label={t`Clocks`}
        facts={[
          { term: t`Tested from`, value: node },
          { term: t`Node’s time`, value: formatClock(nodeTime) },
          { term: t`Provider’s time`, value: providerTime === null ? t`Unknown` : formatClock(providerTime) },
        ]}
      />
    </Stack>
  )
}
