'use client'
import { createBrowserKey, loadBrowserKey, removeBrowserKey } from '@holdfast/api/client/browser-key-store'
import type { DeviceKey } from '@holdfast/api/client/device-key'
import { enrol } from '@holdfast/api/client/login'
import { deviceEnrol } from '@holdfast/api/contract/devices'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import {
  Alert,
  Button,
  Content,
  ExpandableSection,
  ModalBody,
  ModalFooter,
  Spinner,
} from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { BusyButton } from '../../../components/busy-button.tsx'
import { CopyableText } from '../../../components/copyable-text.tsx'
import { Facts } from '../../../components/details/facts.tsx'
import { Dialog } from '../../../components/dialogs/dialog.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { SchemaForm } from '../../../components/forms/schema-form.tsx'
import { TextField } from '../../../components/forms/text-field.tsx'
import { useSchemaForm } from '../../../components/forms/use-schema-form.ts'
import { useToasts } from '../../../components/notice/toasts.tsx'
import { QrPlace } from '../../../components/print/qr-code.tsx'
import { RelativeTime } from '../../../components/relative-time.tsx'
import { StatusLabel } from '../../../components/status-label.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { browserKeyOptions } from '../../../lib/auth/call-proof.ts'
import { paths } from '../../../lib/paths.ts'
import { ApprovalCode } from '../registry/approval-code.tsx'
import { ApprovedElsewhere } from './approved-elsewhere.tsx'
import { browserName, platformName } from './browser-name.ts'
import { useBrowserDevice } from './use-browser-device.ts'

export function BrowserDeviceDialog({ onClose }: { onClose: () => void }) {
  const { key, mine, device, isLoaded } = useBrowserDevice()
  return (
    <Dialog
      title={t`This browser as a device`}
      description={t`An enrolled browser authenticates with its own key. Where approved devices are required, a stolen password or cookie is useless elsewhere.`}
      variant="small"
      onClose={onClose}
    >
      <ModalBody>
        <FailureAlert error={key.error ?? mine.error} />
        {!isLoaded ? (
          key.error === null && mine.error === null && <Spinner aria-label={t`Loading`} />
        ) : device === undefined ? (
          <>
            <ApprovedElsewhere />
            <EnrolForm />
          </>
        ) : (
          <EnrolledDevice device={device} deviceKey={key.data ?? null} />
        )}
      </ModalBody>
      <ModalFooter>
        <Button variant="secondary" onClick={onClose}>
          <Trans>Close</Trans>
        </Button>
      </ModalFooter>
    </Dialog>
  )
}

const schema = deviceEnrol.pick({ name: true })

function EnrolForm() {
  const toasts = useToasts()
  const form = useSchemaForm({
    schema,
    values: { name: browserName(navigator.userAgent) },
    send: async ({ name }) => {
      const deviceKey = (await loadBrowserKey()) ?? (await createBrowserKey())
      const platform = platformName(navigator.userAgent)
      const device = await enrol(api, { deviceKey, device: { name, platform } })
      toasts.success(
        t`${{ name: device.name }} is enrolled`,
        device.status === 'approved' ? t`It is approved.` : t`It is waiting for approval.`,
      )
      await Promise.all([
        queryClient.invalidateQueries({ queryKey: browserKeyOptions.queryKey }),
        queryClient.invalidateQueries(trpc.devices.pathFilter()),
      ])
    },
  })
  return (
    <SchemaForm form={form} submit={t`Enrol this browser`}>
      <TextField
        field={form.field('name')}
        label={t`Name of this browser`}
        help={t`The key is created in this browser and cannot be copied out of it. The person who approves devices sees this name.`}
        isRequired
      />
    </SchemaForm>
  )
}

type MyDevice = NonNullable<ReturnType<typeof useBrowserDevice>['device']>

function EnrolledDevice({ device, deviceKey }: { device: MyDevice; deviceKey: DeviceKey | null }) {
  const forget = useMutation({
    mutationFn: removeBrowserKey,
    onSuccess: () => queryClient.invalidateQueries({ queryKey: browserKeyOptions.queryKey }),
  })
  return (
    <>
      {device.status === 'pending' && (
        <Alert variant="info" isInline title={t`Waiting for approval`}>
          <Trans>
            Read the approval code to the person who approves devices, or let them scan the QR code.
          </Trans>
        </Alert>
      )}
      {device.status === 'pending' && deviceKey && (
        <QrPlace
          text={`${window.location.origin}${paths.approveDevice(device.id)}`}
          label={t`QR code that opens the approval`}
        >
          <p>{t`Approval code`}</p>
          <ApprovalCode thumbprint={deviceKey.thumbprint} isLarge />
        </QrPlace>
      )}
      {device.status === 'revoked' && (
        <Alert variant="danger" isInline title={t`This device was revoked`}>
          <Trans>
            Its key is permanently rejected. Forget the key to enrol this browser again with a new one.
          </Trans>
        </Alert>
      )}
      <Facts
        label={t`This browser`}
        facts={[
          { term: t`Name`, value: device.name },
          { term: t`Status`, value: <StatusLabel status={device.status} /> },
          {
            term: t`In use`,
            value: device.status === 'approved' && t`This page authenticates its connection with this key.`,
          },
          { term: t`Enrolled`, value: <RelativeTime at={device.enrolledAt} /> },
          {
            term: t`Certificate expires`,
            value: device.expiresAt !== null && <RelativeTime at={device.expiresAt} />,
          },
        ]}
      />
      {deviceKey && (
        <ExpandableSection toggleText={t`Technical details`}>
          <p>{t`Key thumbprint (RFC 7638)`}</p>
          <CopyableText text={deviceKey.thumbprint} label={t`key thumbprint`} isWrapped />
        </ExpandableSection>
      )}
      <FailureAlert error={forget.error} />
      {device.status === 'revoked' && (
        <Content>
          <BusyButton variant="secondary" isBusy={forget.isPending} onClick={() => forget.mutate()}>
            <Trans>Forget this key</Trans>
          </BusyButton>
        </Content>
      )}
    </>
  )
}
