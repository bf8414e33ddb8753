'use client'

import { renewRecoveryCodesInput } from '@holdfast/api/contract/auth'
import { plural, t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Button, Content } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { useState } from 'react'
import * as z from 'zod'
import { PasswordField } from '../../../components/forms/password-field.tsx'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { api, trpc } from '../../../lib/api.ts'
import { nodeNow } from '../../../lib/clock.ts'
import { useAllowed, useSession } from '../../../session/use-session.ts'
import { useOwnProviders } from '../identities/providers.ts'
import { KitSheet } from './kit-sheet.tsx'
import type { RecoveryKit } from './kit-text.ts'
import { useKitDiskKeys } from './use-disk-keys.ts'

const schema = renewRecoveryCodesInput.required()
/** Who has no password shows a passkey instead. */
const noPasswordSchema = z.object({ password: z.string() })
const empty = { password: '' }

/** Creates recovery codes, and holds their kit until it is closed. */
export function useNewKit() {
  const session = useSession()
  const state = useQuery(trpc.setup.state.queryOptions())
  const [kit, setKit] = useState<RecoveryKit | null>(null)
  const renew = async (proof: { password?: string }) => {
    const { recoveryCodes } = await api.auth.renewRecoveryCodes.mutate(proof)
    const { facility, nodeName = '', caFingerprint = '' } = state.data ?? {}
    setKit({
      facility: facility ?? '',
      nodeName,
      owner: session.name,
      caFingerprint,
      recoveryCodes,
      madeAt: nodeNow(),
    })
  }
  return { kit, renew, close: () => setKit(null), isReady: state.data !== undefined }
}

/** New recovery codes in place of the old ones, shown until the person says that they are kept. */
export function RenewCodes() {
  const session = useSession()
  const { kit, renew, close, isReady } = useNewKit()
  const mine = useQuery(trpc.factors.mine.queryOptions())
  const providers = useOwnProviders()
  const isLocal = providers.length === 0
  const hasPassword = isLocal ? (mine.data?.hasPassword ?? true) : providers.includes('ldap')
  const recoveryCodesLeft = mine.data?.recoveryCodesLeft
  const form = useSchemaForm({
    schema: hasPassword ? schema : noPasswordSchema,
    values: empty,
    refusals: { 'wrong-credentials': ['password', t`The password is incorrect.`] },
    send: async (checked) => {
      await renew(hasPassword ? checked : {})
      return empty
    },
  })

  if (kit !== null) return <RenewedKit kit={kit} onDone={close} />

  return (
    <SchemaForm form={form} submit={t`Create new recovery codes`} variant="secondary" isReady={isReady}>
      <Content component="p">
        {isLocal ? (
          <Trans>
            If you forget your password or lose your second factor, choose “Use a recovery code” on the
            sign-in page. Each code works once. Creating new codes invalidates all previous ones.
          </Trans>
        ) : (
          t`If you lose your second factor, enter a recovery code in its place when you sign in. Each code works once. Creating new codes invalidates all previous ones.`
        )}
      </Content>
      {recoveryCodesLeft !== undefined && (
        <Content component="p">
          {recoveryCodesLeft === 0
            ? t`You have no unused codes.`
            : plural(recoveryCodesLeft, {
                one: 'You have # unused code.',
                other: 'You have # unused codes.',
              })}
        </Content>
      )}
      <input type="text" name="username" autoComplete="username" value={session.name} readOnly hidden />
      {hasPassword && <PasswordField field={form.field('password')} label={t`Your password`} />}
    </SchemaForm>
  )
}

export function RenewedKit({ kit, onDone }: { kit: RecoveryKit; onDone: () => void }) {
  const may = useAllowed()
  const disks = useKitDiskKeys(may('security.diskKeys'))
  const finish = () => {
    void disks.markSaved()
    onDone()
  }
  return (
    <div className="hf-kit">
      <Alert variant="warning" isInline title={t`These codes are shown only once`}>
        <Trans>
          Your previous codes are no longer valid. If your previous kit contains the backup key, keep it: this
          kit does not.
        </Trans>
      </Alert>
      <KitSheet kit={kit} disks={disks} />
      <div>
        <Button onClick={finish}>
          <Trans>I have printed or saved them</Trans>
        </Button>
      </div>
    </div>
  )
}
