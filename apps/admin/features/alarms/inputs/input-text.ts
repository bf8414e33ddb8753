import type { DropReason, InputKey, Platform } from '@holdfast/api/contract/node-config'
import { t } from '@lingui/core/macro'

export const inputTitles: Record<InputKey, string> = {
  syslogPort: t`Syslog`,
  snmpPort: t`SNMP traps`,
  smtpPort: t`Mail (SMTP)`,
  mqttPort: t`MQTT`,
}

export const dropReasons: Record<DropReason, string> = {
  'unknown-sender': t`Unknown address`,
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

export const firewallNotes: Record<Platform, string> = {
  appliance: t`The appliance opens its firewall for each input that is on.`,
  container: t`This node runs in a container, so each input’s port must also be published.`,
  package: t`Allow each input’s port in this machine’s firewall.`,
  program: t`Allow each input’s port in this machine’s firewall.`,
}

export const isPort = (text: string): boolean => /^[1-9]\d{0,4}$/.test(text) && Number(text) <= 65_535

export const endpointOf = (address: string, port: number): string =>
  `${address.includes(':') ? `[${address}]` : address}:${port}`
