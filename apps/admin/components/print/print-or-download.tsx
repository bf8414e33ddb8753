'use client'
import { Trans } from '@lingui/react/macro'
import { Button, Flex } from '@patternfly/react-core'
import { DownloadIcon } from '@patternfly/react-icons/dist/esm/icons/download-icon'
import { PrintIcon } from '@patternfly/react-icons/dist/esm/icons/print-icon'
import { downloadText } from '../../lib/download.ts'

interface PrintOrDownloadProps {
  /** What the second button says. */
  download: string
  file: string
  text: () => string
}

/** For a sheet that is to be kept: on paper, or as a file. */
export function PrintOrDownload({ download, file, text }: PrintOrDownloadProps) {
  return (
    <Flex gap={{ default: 'gapSm' }}>
      <Button variant="secondary" icon={<PrintIcon />} onClick={() => window.print()}>
        <Trans>Print</Trans>
      </Button>
      <Button variant="secondary" icon={<DownloadIcon />} onClick={() => downloadText(file, text())}>
        {download}
      </Button>
    </Flex>
  )
}
