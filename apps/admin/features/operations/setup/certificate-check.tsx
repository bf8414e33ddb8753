import { t } from '@lingui/core/macro'
import { Trans } from '@lingui/react/macro'
import { Content, ExpandableSection } from '@patternfly/react-core'

/** A forged page could show any fingerprint, so only the browser's certificate viewer can verify the node. */
export function CertificateCheck() {
  return (
    <ExpandableSection toggleText={t`Verify this node before you enter the code`}>
      <Content component="ol">
        <li>
          <Trans>
            Select the warning or padlock icon in the address bar, and open the certificate details.
          </Trans>
        </li>
        <li>
          <Trans>
            Compare the certificate’s SHA-256 fingerprint with “Certificate” on the appliance’s console.
            Ignore case and colons. For other installations, see “First boot” in the manual.
          </Trans>
        </li>
        <li>
          <Trans>If they differ, stop: another machine is answering at this address.</Trans>
        </li>
      </Content>
    </ExpandableSection>
  )
}
