'use client'
import { voucherPagePath } from '@holdfast/api/contract/device-voucher'
import { Trans } from '@lingui/react/macro'
import { Button, Flex } from '@patternfly/react-core'
import { useQuery } from '@tanstack/react-query'
import { trpc } from '../../../lib/api.ts'
import { clockOffsetMs } from '../../../lib/clock.ts'
import { useSession } from '../../../session/use-session.ts'
import { useBrowserDevice } from './use-browser-device.ts'

const maxLinks = 6

/** For a browser without a voucher cookie: links to the addresses at which it may have been approved. */
export function ApprovedElsewhere() {
  const { isApprovedElsewhere } = useBrowserDevice()
  const { others } = useSession()
  const sessions = useQuery(trpc.auth.sessions.queryOptions(undefined, { enabled: isApprovedElsewhere }))
  const to = window.location.origin
  const used = sessions.data?.flatMap(({ origin }) => origin ?? []) ?? []
  const origins = [...new Set([...used, ...others.map(({ url }) => url)])].filter((origin) => origin !== to)
  if (!isApprovedElsewhere || origins.length === 0) return null
  const request = new URLSearchParams({ to, offsetMs: String(clockOffsetMs()) })
  return (
    <div className="hf-gap-below">
      <p>
        <Trans>
          If this browser was approved at another address, select that address to use its approval here.
        </Trans>
      </p>
      <Flex display={{ default: 'inlineFlex' }} gap={{ default: 'gapMd' }}>
        {origins.slice(0, maxLinks).map((origin) => (
          <Button
            key={origin}
            variant="link"
            isInline
            component="a"
            href={`${origin}${voucherPagePath}#${request}`}
          >
            {new URL(origin).host}
          </Button>
        ))}
      </Flex>
    </div>
  )
}
