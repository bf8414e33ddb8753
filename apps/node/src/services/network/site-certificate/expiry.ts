import type { CertificateView } from '@holdfast/api/contract/certificate'
import { msg } from '@holdfast/api/contract/node-text'
import { type Finding, utcValue } from '../../../platform/alerts.ts'
import type { InstalledCertificate } from '../../../state/site-certificate.ts'

const maxWarningMs = 30 * 86_400_000

/** Counted from the installation, so that a backdated certificate is not due at once. */
export const renewalTime = ({ at, view }: InstalledCertificate): number =>
  Math.round(at + ((view.notAfter - at) * 2) / 3)

/** ACME and cert-manager renew with a third of the lifetime left, which must not raise a warning. */
const warningMs = ({ source, notBefore, notAfter }: CertificateView): number =>
  source === 'acme' || source === 'files' ? Math.min(maxWarningMs, (notAfter - notBefore) / 4) : maxWarningMs

export function expiryState(view: CertificateView, now: number): 'valid' | 'expiring' | 'expired' {
  if (now >= view.notAfter) return 'expired'
  return view.notAfter - now <= warningMs(view) ? 'expiring' : 'valid'
}

export function expiryFindings(view: CertificateView, now: number): Finding[] {
  const state = expiryState(view, now)
  if (state === 'valid') return []
  const [name, time] = [view.names[0] ?? view.subject, utcValue(view.notAfter)]
  return [
    {
      level: view.notAfter - now <= warningMs(view) / 4 ? 'alert' : 'warning',
      code: 'site-certificate-expiry',
      message:
        state === 'expired'
          ? msg`The site certificate for ${name} expired at ${time}. Browsers and pagers cannot connect by that name until you renew it.`
          : msg`The site certificate for ${name} expires at ${time}. Renew it before then.`,
    },
  ]
}
