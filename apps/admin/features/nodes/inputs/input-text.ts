import type { DropReason, InputKey } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'

export const inputTitles: Record<InputKey, string> = {
  syslogPort: t`Syslog`,
  snmpPort: t`SNMP traps`,
  smtpPort: t`Mail (SMTP)`,
  mqttPort: t`MQTT`,
}

export const dropReasons: Record<DropReason, string> = {
  'unknown-sender': t`No program has this address`,
  unauthenticated: t`Wrong SNMPv3 user, password or security level`,
  'too-many-connections': t`Too many connections`,
  'refused-envelope': t`SMTP command refused`,
  malformed: t`Malformed input or failed TLS handshake`,
  'too-large': t`Too large`,
  empty: t`No content`,
  severity: t`Severity below warning`,
  repeat: t`Repeat of the previous alarm`,
  'rate-limit': t`Rate limit exceeded`,
  'not-stored': t`Could not be stored`,
  truncated: t`Posted with truncated text`,
  attachment: t`Posted without an attachment`,
}

export const endpointOf = (address: string, port: number): string =>
  `${address.includes(':') ? `[${address}]` : address}:${port}`
