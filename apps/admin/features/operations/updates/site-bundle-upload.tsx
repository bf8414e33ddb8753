'use client'

import { checkBundle } from '@holdfast/api/client/check-bundle'
import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { FileUpload, Flex, FlexItem, Progress, Stack } from '@patternfly/react-core'
import { useMutation } from '@tanstack/react-query'
import { useState } from 'react'
import { BusyButton } from '../../../components/busy-button.tsx'
import { FailureAlert } from '../../../components/failures/failure-alert.tsx'
import { api, queryClient, trpc } from '../../../lib/api.ts'
import { uploadFile } from '../../../lib/upload.ts'

/** Stores a bundle for the sites on the core, without installing it there. */
export function SiteBundleUpload() {
  const [file, setFile] = useState<File | null>(null)
  const [sentBytes, setSentBytes] = useState(0)
  const upload = useMutation({
    mutationFn: async (bundle: File) => {
      await uploadFile(bundle, { purpose: 'siteUpdates', onProgress: (bytes) => setSentBytes(bytes) })
      await checkBundle(api.siteUpdates)
    },
    onSuccess: () => setFile(null),
    onSettled: () => queryClient.invalidateQueries(trpc.siteUpdates.list.pathFilter()),
  })
  const choose = (chosen: File | null) => {
    upload.reset()
    setSentBytes(0)
    setFile(chosen)
  }
  return (
    <Stack hasGutter>
      <Flex gap={{ default: 'gapSm' }}>
        <FlexItem grow={{ default: 'grow' }}>
          <FileUpload
            id="site-bundle"
            filename={file?.name ?? ''}
            filenamePlaceholder="holdfast-VERSION.raucb"
            browseButtonText={t`Choose file…`}
            hideDefaultPreview
            isDisabled={upload.isPending}
            isClearButtonDisabled={file === null || upload.isPending}
            onFileInputChange={(_event, chosen) => choose(chosen)}
            onClearClick={() => choose(null)}
          />
        </FlexItem>
        <BusyButton
          variant="secondary"
          isDisabled={file === null}
          isBusy={upload.isPending}
          onClick={() => file && upload.mutate(file)}
        >
          <Trans>Upload for the sites</Trans>
        </BusyButton>
      </Flex>
      {upload.isPending && file && (
        <Progress
          value={Math.round((sentBytes / file.size) * 100)}
          title={sentBytes < file.size ? t`Uploading` : t`Verifying the signature`}
        />
      )}
      <FailureAlert error={upload.error} />
    </Stack>
  )
}
