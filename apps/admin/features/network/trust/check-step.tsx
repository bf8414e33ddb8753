'use client'

import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Alert, Content } from '@patternfly/react-core'
import { useEffect } from 'react'
import { api } from '../../../lib/api.ts'
import { urlOf } from '../../../lib/navigation/url-of.ts'
import { paths } from '../../../lib/paths.ts'

interface CheckStepProps {
  /** Every node answers there, with a certificate that only the present CA vouches for. */
  host: string
  /** By which the node knows whose browser it is; null: nobody is signed in. */
  code: string | null
}

/** Opening this page by `host` without a warning is the proof that a browser trusts the CA. */
export function CheckStep({ host, code }: CheckStepProps) {
  const isThere = window.location.hostname === host
  useEffect(() => {
    // A code that has ended changes nothing for the person, who has done all there is to do.
    if (isThere && code !== null) api.ca.confirm.mutate({ code }).catch(() => {})
  }, [isThere, code])
  const url = urlOf(host)
  if (isThere)
    return (
      <Alert
        variant="success"
        isInline
        component="h3"
        title={t`If the browser showed no warning, you are done`}
      >
        <Trans>This page opens without a warning only in browsers that trust the CA.</Trans>
      </Alert>
    )
  return (
    <Content component="p">
      <Trans>
        Open <a href={`${url}${paths.trust(code ?? undefined)}`}>{url}</a>. If the browser shows no warning,
        you are done. If the page is not found, your network’s DNS has no records for the facility: continue
        to use your current address.
      </Trans>
    </Content>
  )
}
