'use client'
import { t } from '@lingui/core/macro'
import { CheckCircleIcon } from '@patternfly/react-icons/dist/esm/icons/check-circle-icon'
import { CheckDoubleIcon } from '@patternfly/react-icons/dist/esm/icons/check-double-icon'
import { CheckIcon } from '@patternfly/react-icons/dist/esm/icons/check-icon'
import css from './messages.module.css'
import { type MemberMark, type Receipts, receiptText } from './receipts.ts'
import { Popup } from './ui/popup.tsx'
import { useLive } from './use-messaging.tsx'

function Names({ title, people }: { title: string; people: MemberMark[] }) {
  if (people.length === 0) return null
  return (
    <div className={css.receiptPart}>
      <strong>
        {title} ({people.length})
      </strong>
      <ul>
        {people.map((mark) => (
          <li key={mark.person}>
            <bdi>{mark.name}</bdi>
          </li>
        ))}
      </ul>
    </div>
  )
}

/** How far a message has come; the popover answers "who has not received this?". */
export function ReceiptMark({ receipts, tabIndex }: { receipts: Receipts; tabIndex: number }) {
  const isAtEdge = useLive((state) => state.home !== null)
  const text = receiptText(receipts, isAtEdge)
  const allRead = receipts.audience > 0 && receipts.read.length === receipts.audience
  const Icon =
    receipts.read.length > 0 ? CheckCircleIcon : receipts.delivered.length > 0 ? CheckDoubleIcon : CheckIcon
  return (
    <Popup
      label={t`Delivery and read receipts`}
      align="start"
      trigger={(button) => (
        <button type="button" tabIndex={tabIndex} className={css.receipt} data-all-read={allRead} {...button}>
          <Icon />
          {text}
        </button>
      )}
    >
      {() => (
        <div className={css.details}>
          <h2>{t`Delivery and read receipts`}</h2>
          {receipts.audience === 0 ? (
            t`No one else was in this channel at the time.`
          ) : (
            // biome-ignore lint/a11y/noNoninteractiveTabindex: the keyboard scrolls it
            <div className={css.members} tabIndex={0}>
              <Names title={t`Not delivered yet`} people={receipts.waiting} />
              <Names title={t`Delivered, not read`} people={receipts.delivered} />
              <Names title={t`Read`} people={receipts.read} />
            </div>
          )}
        </div>
      )}
    </Popup>
  )
}
