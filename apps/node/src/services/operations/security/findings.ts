/** Judges the facts of the security report. A fact that is not known is never `ok`. */
import type {
  FacilityCheck,
  FacilitySecurity,
  NodeCheck,
  NodeSecurity,
  SecurityFinding,
  SecurityNode,
} from '@holdfast/api/contract/security'
import type { MachineSecurity } from './machine-security.ts'

type Verdict = Omit<SecurityFinding, 'check'>

const verdict =
  (level: Verdict['level']) =>
  (summary: string, remedy: string | null = null): Verdict => ({ level, summary, remedy })
const ok = verdict('ok')
const info = verdict('info')
const warning = verdict('warning')
const unknown = verdict('unknown')

const expiryWarningMs = 30 * 86_400_000

export function encryptionVerdict({ encryption, isAppliance, hasTpm }: MachineSecurity): Verdict {
  switch (encryption) {
    case 'tpm':
      return ok(
        'The disk is encrypted, and the TPM unlocks it. This protects a removed disk, but not a stolen machine.',
        'To protect against theft, use a key stick instead, which needs a factory reset and a restore.',
      )
    case 'stick':
      return ok('The disk is encrypted, and a key stick unlocks it.', 'Lock the stick away after each boot.')
    case 'dm-crypt':
      return ok('The disk is encrypted with dm-crypt.')
    case 'recovery-key':
      return warning(
        'The TPM is missing or faulty, so the next boot will wait for the disk recovery key.',
        'Repair or replace the TPM, then reboot and type the key at the console.',
      )
    case 'unknown':
      return unknown(
        'Holdfast cannot detect whether this storage is encrypted.',
        'Check it in the host system.',
      )
    case 'none':
      return warning(
        'The disk is not encrypted. Unless the storage itself encrypts, anyone who has the disk can read its messages and keys.',
        !isAppliance
          ? 'Move the data folder to an encrypted volume, such as LUKS.'
          : hasTpm
            ? 'Create a backup, do a factory reset, then restore the backup or join the node again.'
            : 'Add a TPM 2.0 or a key stick. Create a backup, do a factory reset, then restore the backup or join the node again.',
      )
  }
}

const diskKeyVerdicts = {
  saved: ok('An owner has saved the disk recovery key.'),
  unsaved: warning(
    'No owner has saved the disk recovery key. Without it, a cleared or replaced TPM locks the disk permanently.',
    'As an owner, show the key and store it away from the machine.',
  ),
}

function secureBootVerdict({ secureBoot, bootLoader, isAppliance }: NodeSecurity): Verdict {
  const isLoaderReady = !isAppliance || bootLoader === 'current'
  switch (secureBoot) {
    case 'on':
      return ok('Secure Boot is on.')
    case 'unknown':
      return unknown('Holdfast cannot read the Secure Boot state.', 'Check it in the host system.')
    case 'off':
      return warning(
        'Secure Boot is off.',
        isLoaderReady
          ? 'Turn on Secure Boot in the firmware settings.'
          : 'Once the boot loader is current, turn on Secure Boot in the firmware settings.',
      )
    case 'bios':
      return warning(
        'The machine boots with a BIOS, which has no Secure Boot.',
        isLoaderReady
          ? 'Switch the machine to UEFI with Secure Boot.'
          : 'Once the boot loader is current, switch the machine to UEFI with Secure Boot.',
      )
  }
}

const bootLoaderVerdicts = {
  current: ok('The boot loader is current.'),
  outdated: warning('The boot loader is outdated.', 'Update the boot loader.'),
  pending: warning(
    'A new boot loader is waiting for its trial.',
    'Reboot the node. The new boot loader is kept if the node comes up healthy.',
  ),
  failed: warning(
    'The new boot loader failed its trial, and the previous one is in use.',
    'Check for a firmware update, then update the boot loader again.',
  ),
  unknown: unknown(
    'The boot loader has not been checked yet.',
    'Wait until the node has passed its health check.',
  ),
}

function expiryVerdict(remainingMs: number, remedy: string): Verdict {
  if (remainingMs <= 0) return warning('The certificate has expired.', remedy)
  if (remainingMs <= expiryWarningMs) return warning('The certificate expires within 30 days.', remedy)
  return ok('The certificate is valid.')
}

const siteCertificateVerdicts = {
  none: info(
    'No site certificate is installed, so clients must trust the facility CA.',
    'If the site has its own CA, install a certificate from it.',
  ),
  valid: ok('The certificate is valid.'),
  expiring: warning('The certificate expires soon.', 'Renew the site certificate.'),
  expired: warning('The certificate has expired.', 'Renew the site certificate.'),
}

function siteCertificateVerdict(
  { siteCertificate, certificateFileError }: NodeSecurity,
  warnings: string[],
): Verdict {
  const expiry = siteCertificateVerdicts[siteCertificate?.state ?? 'none']
  const ofFiles =
    certificateFileError === null ? [] : ['The certificate files were refused.', certificateFileError]
  const causes = [...ofFiles, ...warnings].join(' ')
  if (causes === '') return expiry
  return warning(
    expiry.level === 'warning' ? expiry.summary : 'The site certificate needs attention.',
    causes,
  )
}

const missingReport = {
  unreachable: unknown(
    'The node did not answer, so its security state is unknown.',
    'Check its power and network.',
  ),
  unsupported: unknown(
    'The node runs an older version, so its security state is unknown.',
    'Update the node.',
  ),
}

/** @param isBehind another node of the facility has a newer version */
export function nodeFindings(
  { state, facts }: Pick<SecurityNode, 'state' | 'facts'>,
  {
    now,
    isBehind,
    certificateWarnings = [],
  }: { now: number; isBehind: boolean; certificateWarnings?: string[] },
): SecurityFinding<NodeCheck>[] {
  const version = isBehind
    ? warning('Another node runs a newer version.', 'Update the node.')
    : info('Holdfast does not look for new releases.', 'Compare this version with the latest release.')
  if (facts === null)
    return findings<NodeCheck>([
      ['report', missingReport[state === 'unsupported' ? state : 'unreachable']],
      ['version', isBehind ? version : unknown('This is the last known version.')],
    ])
  return findings<NodeCheck>([
    ['encryption', encryptionVerdict(facts)],
    ['disk-key', facts.diskKey && diskKeyVerdicts[facts.diskKey]],
    ['secure-boot', secureBootVerdict(facts)],
    ['boot-loader', facts.isAppliance ? bootLoaderVerdicts[facts.bootLoader ?? 'unknown'] : null],
    [
      'certificate',
      facts.certificateExpiresAt === null
        ? info('A relay forwards TLS connections, so clients see the certificate of a core node.')
        : expiryVerdict(
            facts.certificateExpiresAt - now,
            'Automatic renewal has failed. Check the log and the clock of the node.',
          ),
    ],
    [
      'site-certificate',
      facts.certificateExpiresAt === null ? null : siteCertificateVerdict(facts, certificateWarnings),
    ],
    ['ports', info('Holdfast listens on these ports.', 'Allow them only from the networks that need them.')],
    [
      'outgoing',
      info(
        facts.isAppliance
          ? 'The node connects to these addresses. DHCP may add DNS and time servers.'
          : 'The node connects to these addresses. The host system may use others.',
      ),
    ],
    ['version', version],
  ])
}

function factorVerdict(staff: FacilitySecurity['staff']): Verdict {
  const lacking = staff.filter(({ hasFactor }) => !hasFactor)
  const isRequired = staff.every((person) => person.isRequired)
  const remedy = isRequired
    ? 'Ask them to add one on their account page.'
    : 'Require a second factor for every staff role in the facility policy.'
  if (lacking.some(({ usesSingleSignOn }) => !usesSingleSignOn))
    return warning('Some staff have no second factor.', remedy)
  if (lacking.length > 0)
    return unknown(
      'Some staff use single sign-on and have no second factor in Holdfast.',
      'Check that the identity provider requires one.',
    )
  return isRequired
    ? ok('All staff have a second factor, and it is required.')
    : warning('All staff have a second factor, but it is optional for some.', remedy)
}

function forwardingVerdict(forwarding: FacilitySecurity['auditForwarding']): Verdict {
  if (forwarding === null)
    return warning(
      'Audit events are not forwarded.',
      'Forward them to a log server that other staff administer.',
    )
  if (forwarding.isPaused) return warning('Audit forwarding is paused during the restore drill.')
  if (forwarding.failure !== null) return warning('Audit forwarding is failing.', forwarding.failure.message)
  return forwarding.deliveredAt === null
    ? unknown('No audit event has reached the log server yet.', 'Test the connection on the Audit page.')
    : ok('Audit events are forwarded over TLS.')
}

function outgoingVerdict(destinations: FacilitySecurity['destinations']): Verdict {
  if (destinations.length === 0) return info('No connections to other servers are configured.')
  return destinations.every(({ isEncrypted }) => isEncrypted)
    ? info('Core nodes connect to these servers.', 'Block other destinations in the firewall of the site.')
    : warning('Some connections are not encrypted.', 'Use HTTPS for webhooks, and TLS for the mail relay.')
}

export const facilityFindings = (facts: FacilitySecurity, now: number) =>
  findings<FacilityCheck>([
    ['ca', expiryVerdict(facts.ca.expiresAt - now, 'Replace the CA.')],
    ['second-factors', factorVerdict(facts.staff)],
    ['audit-forwarding', forwardingVerdict(facts.auditForwarding)],
    ['outgoing', outgoingVerdict(facts.destinations)],
  ])

/** A check without a verdict does not apply. */
function findings<Check>(rows: [Check, Verdict | null][]): SecurityFinding<Check>[] {
  return rows.flatMap(([check, result]) => (result === null ? [] : [{ check, ...result }]))
}
