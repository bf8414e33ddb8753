/** What the console shows, as text: facts in, lines out. Facts from elsewhere cannot make a line of their own. */
import { oneLine } from '@holdfast/api/contract/printable'
import type { BootStatus } from '../boot/boot-status.ts'

export interface MachineFacts {
  version: string
  slot: string | null
  hostName: string
  /** Addresses under which browsers reach the node. */
  addresses: readonly string[]
  port: number
  /** null: the node serves; else why not. */
  fault: string | null
  /** Why nothing can be sent or changed, although it serves; null: it can. */
  readOnly: string | null
  facility: string | null
  nodeName: string | null
  caFingerprint: string | null
  /** SHA-256 of the node's own certificate, as a browser's certificate viewer shows it. */
  certificateFingerprint?: string | null
  hasSetupStick?: boolean
  /** Result of an unattended set-up; null: none was offered, or the node is set up. */
  setup: string | null
  /** The one-time code; null once the node is set up. */
  setupCode: string | null
  encryption: BootStatus['encryption']
  /** Result of the latest update, for people; null: nothing to say. */
  update: string | null
}

export const menu = [
  { key: '1', title: 'Network' },
  { key: '2', title: 'Restart' },
  { key: '3', title: 'Check and recover' },
  { key: '4', title: 'Factory reset' },
  { key: '6', title: 'Date and time' },
] as const

const encryptionText: Record<MachineFacts['encryption'], string> = {
  none: 'not encrypted',
  stick: 'encrypted; every boot needs the HF-KEY stick',
  tpm: 'encrypted; the TPM unlocks it',
  'recovery-key': 'encrypted; no working TPM: every boot needs the recovery key',
}

/** A fingerprint of 32 bytes is too long for one line of 80 columns. */
const bytesPerLine = 16
const mostColumns = 79

export function screenLines(
  facts: MachineFacts,
  more: readonly { key: string; title: string }[] = [],
): string[] {
  const lines = [
    oneLine(`Holdfast ${facts.version}${facts.slot ? `, slot ${facts.slot}` : ''} on ${facts.hostName}`),
    '',
    ...row('State', stateText(facts)),
  ]
  if (facts.facility) lines.push(...row('Facility', `${facts.facility}, node ${facts.nodeName ?? '-'}`))
  const addresses = facts.addresses.map((address) => url(address, facts.port))
  lines.push(...row('Address', ...(addresses.length > 0 ? addresses : ['none yet: check the network cable'])))
  if (facts.setupCode !== null && facts.certificateFingerprint)
    lines.push(...row('Certificate', ...fingerprintLines(facts.certificateFingerprint)))
  lines.push(...row('CA fingerprint', ...fingerprintLines(facts.caFingerprint)))
  lines.push(...row('Disk', encryptionText[facts.encryption]))
  if (facts.setup) lines.push(...row('Set-up', facts.setup))
  if (facts.setupCode !== null)
    lines.push(
      ...row('Set-up code', facts.setupCode),
      '',
      '  Open the address in a browser, compare its certificate and enter the code.',
    )
  if (facts.hasSetupStick && facts.facility)
    lines.push(...row('Set-up stick', 'remove it now: it holds a password or join code'))
  if (facts.update) lines.push(...row('Update', facts.update))
  const entries = [...menu, ...more].toSorted((a, b) => a.key.localeCompare(b.key))
  lines.push('', ...menuLines(entries))
  return lines
}

function stateText({ fault, readOnly }: MachineFacts): string {
  if (fault !== null) return `not serving: ${fault}`
  return readOnly === null ? 'serving' : `read-only: ${readOnly}`
}

/** Screens have 80 columns at least. */
function menuLines(entries: readonly { key: string; title: string }[]): string[] {
  const lines = ['']
  for (const { key, title } of entries) {
    const entry = `   [${key}] ${title}`
    if ((lines.at(-1) + entry).length > mostColumns) lines.push('')
    lines[lines.length - 1] += entry
  }
  return lines.map((line) => line.slice(1))
}

function row(name: string, ...values: string[]): string[] {
  return values.map((value, index) => `  ${(index === 0 ? name : '').padEnd(15)} ${oneLine(value)}`)
}

function url(address: string, port: number): string {
  const host = address.includes(':') ? `[${address}]` : address
  return `https://${host}${port === 443 ? '' : `:${port}`}/`
}

function fingerprintLines(fingerprint: string | null): string[] {
  if (fingerprint === null) return ['not created yet']
  const bytes = fingerprint.split(':')
  const lines: string[] = []
  for (let at = 0; at < bytes.length; at += bytesPerLine)
    lines.push(bytes.slice(at, at + bytesPerLine).join(':'))
  return lines
}
