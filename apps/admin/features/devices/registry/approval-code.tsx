import { approvalCode } from '@holdfast/api/contract/approval-code'
import css from './devices.module.css'

/** The digits that a device's user and its approver compare. */
export function ApprovalCode({ thumbprint, isLarge = false }: { thumbprint: string; isLarge?: boolean }) {
  return (
    <span dir="ltr" className={isLarge ? `${css.code} ${css.large}` : css.code}>
      {approvalCode(thumbprint)}
    </span>
  )
}
