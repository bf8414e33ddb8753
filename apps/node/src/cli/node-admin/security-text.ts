/** The security report as lines for a terminal. */
import type {
  FacilityCheck,
  FacilitySecurity,
  NodeCheck,
  SecurityFinding,
  SecurityNode,
  SecurityReport,
} from '@holdfast/api/contract/security'
import { bold, dateTime } from '../output.ts'

type Details<Check extends string> = Partial<Record<Check, string[]>>

const levelChars = 9
const checkChars = 18

const timeZoneAt = (atMs: number) =>
  new Intl.DateTimeFormat('en', { timeZoneName: 'longOffset' })
    .formatToParts(atMs)
    .find(({ type }) => type === 'timeZoneName')?.value

export function reportLines(report: SecurityReport): string[] {
  return [
    `Security report of ${report.facility}, ${dateTime(report.createdAt)} ${timeZoneAt(report.createdAt)}`,
    ...section('Facility', report.findings, facilityDetails(report.facts)),
    ...report.nodes.flatMap((node) =>
      section(`${node.name} (${node.kind})`, node.findings, nodeDetails(node)),
    ),
  ]
}

function section<Check extends string>(
  title: string,
  findings: SecurityFinding<Check>[],
  details: Details<Check>,
): string[] {
  const indent = ' '.repeat(levelChars + checkChars)
  const lines = findings.flatMap(({ check, level, summary, remedy }) => [
    level.padEnd(levelChars) + check.padEnd(checkChars) + summary,
    ...(details[check] ?? []).map((detail) => `${indent}- ${detail}`),
    ...(remedy === null ? [] : [indent + remedy]),
  ])
  return ['', bold(title), ...lines]
}

function facilityDetails({
  ca,
  staff,
  auditForwarding,
  destinations,
}: FacilitySecurity): Details<FacilityCheck> {
  return {
    ca: [`valid until ${dateTime(ca.expiresAt)}`, ca.fingerprint],
    'second-factors': staff
      .filter(({ hasFactor }) => !hasFactor)
      .map(({ name, role }) => `${name} (${role})`),
    'audit-forwarding': auditForwarding ? [auditForwarding.address] : [],
    outgoing: destinations.map(
      ({ purpose, name, address, isEncrypted }) =>
        `${purpose}${name ? ` ${name}` : ''}: ${address}${isEncrypted ? '' : ' (not encrypted)'}`,
    ),
  }
}

function nodeDetails({ version, facts }: SecurityNode): Details<NodeCheck> {
  const site = facts?.siteCertificate
  return {
    version: [version],
    certificate: facts?.certificateExpiresAt ? [`valid until ${dateTime(facts.certificateExpiresAt)}`] : [],
    'site-certificate': site
      ? [site.names.join(', '), `issued by ${site.issuer}`, `valid until ${dateTime(site.expiresAt)}`]
      : [],
    ports:
      facts?.ports.map(
        ({ service, port, protocol }) =>
          `${service}: ${port}/${protocol}${service === 'acme' ? ' (only during validation)' : ''}`,
      ) ?? [],
    outgoing: facts?.destinations.map(({ purpose, address }) => `${purpose}: ${address}`) ?? [],
  }
}
