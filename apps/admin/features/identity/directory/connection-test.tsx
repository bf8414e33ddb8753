'use client'

import type { LdapStepName, LdapTestResult } from '@holdfast/api/contract/ldap'
import { t } from '@lingui/core/macro'
import { Alert, Flex, FlexItem, FormSection, Stack, TextInput } from '@patternfly/react-core'
import { useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { type TestStep, TestSteps } from '../../../components/test-steps.tsx'

const titles: Record<LdapStepName, string> = {
  connect: t`Connection`,
  tls: 'TLS',
  bind: t`Bind`,
  users: t`Users`,
  groups: t`Groups`,
  user: t`User lookup`,
}
const regularSteps = ['connect', 'tls', 'bind', 'users', 'groups'] as const

/** Saving also runs the test, so the result may appear outside the viewport. */
const reveal = (element: HTMLElement | null) => element?.scrollIntoView({ block: 'center' })

interface ConnectionTestProps {
  test: { data: LdapTestResult | undefined; error: unknown; isPending: boolean }
  onRun: (user: string | undefined) => void
}

export function ConnectionTest({ test: { data, error, isPending }, onRun }: ConnectionTestProps) {
  const [user, setUser] = useState('')
  const run = () => onRun(user.trim() || undefined)
  return (
    <FormSection title={t`Connection test`} titleElement="h2">
      <Flex gap={{ default: 'gapSm' }}>
        <FlexItem grow={{ default: 'grow' }}>
          <TextInput
            aria-label={t`Login name to look up (optional)`}
            placeholder={t`Login name to look up (optional)`}
            value={user}
            onChange={(_event, text) => setUser(text)}
            onKeyDown={(event) => {
              if (event.key !== 'Enter') return
              // Enter would otherwise save the form.
              event.preventDefault()
              if (!isPending) run()
            }}
            autoComplete="off"
            spellCheck={false}
          />
        </FlexItem>
        <BusyButton variant="secondary" isBusy={isPending} onClick={run}>{t`Test connection`}</BusyButton>
      </Flex>
      {(data !== undefined || error !== null) && (
        <div ref={reveal}>{data === undefined ? <FailureAlert error={error} /> : <Findings {...data} />}</div>
      )}
    </FormSection>
  )
}

function stepsOf({ steps, problem }: Pick<LdapTestResult, 'steps' | 'problem'>): TestStep[] {
  const hasReplicas = new Set(steps.map(({ url }) => url)).size > 1
  const skipped = regularSteps.filter((name) => problem !== null && !steps.some(({ step }) => step === name))
  return [
    ...steps.map(
      ({ step, url, message, problem }, index): TestStep => ({
        key: String(index),
        title: titles[step],
        state: problem === null ? 'passed' : 'failed',
        detail: (
          <>
            {message}
            {hasReplicas && <div className="hf-subtle">{url}</div>}
          </>
        ),
      }),
    ),
    ...skipped.map((step): TestStep => ({ key: step, title: titles[step], state: 'skipped' })),
  ]
}

function Findings({ node, steps, problem }: LdapTestResult) {
  return (
    <Stack hasGutter>
      <Alert
        variant={problem === null ? 'success' : 'danger'}
        isInline
        role="status"
        component="p"
        title={problem === null ? t`Connection test passed on ${node}` : t`Connection test failed on ${node}`}
      />
      <TestSteps steps={stepsOf({ steps, problem })} />
    </Stack>
  )
}
