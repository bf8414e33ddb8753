/** Judges the facts of the security report. A fact that is not known is never `ok`. */

import { joinTexts, msg, type NodeText } from '@holdfast/api/contract/node-text'
import type {
  FacilityCheck,
  FacilitySecurity,
  NodeCheck,
  NodeSecurity,
  SecurityFinding,
  SecurityNode,
} from '@holdfast/api/contract/security'
import { type Text, textOf, withTexts } from '@holdfast/api/contract/text-fields'
import type { MachineSecurity } from './machine-security.ts'

type Verdict = Omit<SecurityFinding, 'check'>

const verdict =
  (level: Verdict['level']) =>
  (summary: Text, remedy: Text | null = null): Verdict => ({ level, ...withTexts({ summary, remedy }) })
const ok = verdict('ok')
const info = verdict('info')
const warning = verdict('warning')
const unknown = verdict('unknown')

const expiryWarningMs = 30 * 86_400_000

export function encryptionVerdict({ encryption, isAppliance, hasTpm }: MachineSecurity): Verdict {
  switch (encryption) {
    case 'tpm':
      return ok(
        msg`The disk is encrypted, and the TPM unlocks it. This protects a removed disk, but not a stolen machine.`,
        msg`To protect against theft, use a key stick instead, which needs a factory reset and a restore.`,
      )
    case 'stick':
      return ok(
        msg`The disk is encrypted, and a key stick unlocks it.`,
        msg`Lock the stick away after each boot.`,
      )
    case 'dm-crypt':
      return ok(msg`The disk is encrypted with dm-crypt.`)
    case 'recovery-key':
      return warning(
        msg`The TPM is missing or faulty, so the next boot will wait for the disk recovery key.`,
        msg`Repair or replace the TPM, then reboot and type the key at the console.`,
      )
    case 'unknown':
      return unknown(
        msg`Holdfast cannot detect whether this storage is encrypted.`,
        msg`Check it in the host system.`,
      )
    case 'none':
      return warning(
        msg`The disk is not encrypted. Unless the storage itself encrypts, anyone who has the disk can read its messages and keys.`,
        !isAppliance
          ? msg`Move the data folder to an encrypted volume, such as LUKS.`
          : hasTpm
            ? msg`Create a backup, do a factory reset, then restore the backup or join the node again.`
            : msg`Add a TPM 2.0 or a key stick. Create a backup, do a factory reset, then restore the backup or join the node again.`,
      )
  }
}

const diskKeyVerdicts = {
  saved: ok(msg`An owner has saved the disk recovery key.`),
  unsaved: warning(
    msg`No owner has saved the disk recovery key. Without it, a cleared or replaced TPM locks the disk permanently.`,
    msg`As an owner, show the key and store it away from the machine.`,
  ),
}

function secureBootVerdict({ secureBoot, bootLoader, isAppliance }: NodeSecurity): Verdict {
  const isLoaderReady = !isAppliance || bootLoader === 'current'
  switch (secureBoot) {
    case 'on':
      return ok(msg`Secure Boot is on.`)
    case 'unknown':
      return unknown(msg`Holdfast cannot read the Secure Boot state.`, msg`Check it in the host system.`)
    case 'off':
      return warning(
        msg`Secure Boot is off.`,
        isLoaderReady
          ? msg`Turn on Secure Boot in the firmware settings.`
          : msg`Once the boot loader is current, turn on Secure Boot in the firmware settings.`,
      )
    case 'bios':
      return warning(
        msg`The machine boots with a BIOS, which has no Secure Boot.`,
        isLoaderReady
          ? msg`Switch the machine to UEFI with Secure Boot.`
          : msg`Once the boot loader is current, switch the machine to UEFI with Secure Boot.`,
      )
  }
}

const bootLoaderVerdicts = {
  current: ok(msg`The boot loader is current.`),
  outdated: warning(msg`The boot loader is outdated.`, msg`Update the boot loader.`),
  pending: warning(
    msg`A new boot loader is waiting for its trial.`,
    msg`Reboot the node. The new boot loader is kept if the node comes up healthy.`,
  ),
  failed: warning(
    msg`The new boot loader failed its trial, and the previous one is in use.`,
    msg`Check for a firmware update, then update the boot loader again.`,
  ),
  unknown: unknown(
    msg`The boot loader has not been checked yet.`,
    msg`Wait until the node has passed its health check.`,
  ),
}

function expiryVerdict(remainingMs: number, remedy: NodeText): Verdict {
  if (remainingMs <= 0) return warning(msg`The certificate has expired.`, remedy)
  if (remainingMs <= expiryWarningMs) return warning(msg`The certificate expires within 30 days.`, remedy)
  return ok(msg`The certificate is valid.`)
}

const siteCertificateVerdicts = {
  none: info(
    msg`No site certificate is installed, so clients must trust the facility CA.`,
    msg`If the site has its own CA, install a certificate from it.`,
  ),
  valid: ok(msg`The certificate is valid.`),
  expiring: warning(msg`The certificate expires soon.`, msg`Renew the site certificate.`),
  expired: warning(msg`The certificate has expired.`, msg`Renew the site certificate.`),
}

function siteCertificateVerdict(facts: NodeSecurity, warnings: Text[]): Verdict {
  const { siteCertificate } = facts
  const certificateFileError = textOf(facts, 'certificateFileError')
  const expiry = siteCertificateVerdicts[siteCertificate?.state ?? 'none']
  const ofFiles =
    certificateFileError === null ? [] : [msg`The certificate files were refused.`, certificateFileError]
  const causes = [...ofFiles, ...warnings]
  if (causes.length === 0) return expiry
  return warning(
    expiry.level === 'warning' ? textOf(expiry, 'summary') : msg`The site certificate needs attention.`,
    joinTexts(causes),
  )
}

const missingReport = unknown(
  msg`The node did not answer, so its security state is unknown.`,
  msg`Check its power and network.`,
)

/** @param isBehind another node of the facility has a newer version */
export function nodeFindings(
  { facts }: Pick<SecurityNode, 'facts'>,
  {
    now,
    isBehind,
    certificateWarnings = [],
  }: { now: number; isBehind: boolean; certificateWarnings?: Text[] },
): SecurityFinding<NodeCheck>[] {
  const version = isBehind
    ? warning(msg`Another node runs a newer version.`, msg`Update the node.`)
    : info(msg`Holdfast does not look for new releases.`, msg`Compare this version with the latest release.`)
  if (facts === null)
    return findings<NodeCheck>([
      ['report', missingReport],
      ['version', isBehind ? version : unknown(msg`This is the last known version.`)],
    ])
  return findings<NodeCheck>([
    ['encryption', encryptionVerdict(facts)],
    ['disk-key', facts.diskKey && diskKeyVerdicts[facts.diskKey]],
    ['secure-boot', secureBootVerdict(facts)],
    ['boot-loader', facts.isAppliance ? bootLoaderVerdicts[facts.bootLoader ?? 'unknown'] : null],
    [
      'certificate',
      facts.certificateExpiresAt === null
        ? info(msg`A relay forwards TLS connections, so clients see the certificate of a core node.`)
        : expiryVerdict(
            facts.certificateExpiresAt - now,
            msg`Automatic renewal has failed. Check the log and the clock of the node.`,
          ),
    ],
    [
      'site-certificate',
      facts.certificateExpiresAt === null ? null : siteCertificateVerdict(facts, certificateWarnings),
    ],
    [
      'ports',
      info(msg`Holdfast listens on these ports.`, msg`Allow them only from the networks that need them.`),
    ],
    [
      'outgoing',
      info(
        facts.isAppliance
          ? msg`The node connects to these addresses. DHCP may add DNS and time servers.`
          : msg`The node connects to these addresses. The host system may use others.`,
      ),
    ],
    ['version', version],
  ])
}

function factorVerdict(staff: FacilitySecurity['staff']): Verdict {
  const lacking = staff.filter(({ hasFactor }) => !hasFactor)
  const isRequired = staff.every((person) => person.isRequired)
  const remedy = isRequired
    ? msg`Ask them to add one on their account page.`
    : msg`Require a second factor for every staff role under Settings > Second factor.`
  if (lacking.some(({ usesSingleSignOn }) => !usesSingleSignOn))
    return warning(msg`Some staff have no second factor.`, remedy)
  if (lacking.length > 0)
    return unknown(
      msg`Some staff use single sign-on and have no second factor in Holdfast.`,
      msg`Check that the identity provider requires one.`,
    )
  return isRequired
    ? ok(msg`All staff have a second factor, and it is required.`)
    : warning(msg`All staff have a second factor, but it is optional for some.`, remedy)
}

function forwardingVerdict(forwarding: FacilitySecurity['auditForwarding']): Verdict {
  if (forwarding === null)
    return warning(
      msg`Audit events are not forwarded.`,
      msg`Forward them to a log server that other staff administer.`,
    )
  if (forwarding.isPaused) return warning(msg`Audit forwarding is paused during the restore drill.`)
  if (forwarding.failure !== null)
    return warning(msg`Audit forwarding is failing.`, forwarding.failure.text ?? forwarding.failure.message)
  return forwarding.deliveredAt === null
    ? unknown(
        msg`No audit event has reached the log server yet.`,
        msg`Test the connection on the Audit page.`,
      )
    : ok(msg`Audit events are forwarded over TLS.`)
}

function outgoingVerdict(destinations: FacilitySecurity['destinations']): Verdict {
  if (destinations.length === 0) return info(msg`No connections to other servers are configured.`)
  return destinations.every(({ isEncrypted }) => isEncrypted)
    ? info(
        msg`Core nodes connect to these servers.`,
        msg`Block other destinations in the firewall of the site.`,
      )
    : warning(
        msg`Some connections are not encrypted.`,
        msg`Use HTTPS for webhooks, and TLS for the mail relay.`,
      )
}

export const facilityFindings = (facts: FacilitySecurity, now: number) =>
  findings<FacilityCheck>([
    ['ca', expiryVerdict(facts.ca.expiresAt - now, msg`Replace the CA.`)],
    ['second-factors', factorVerdict(facts.staff)],
    ['audit-forwarding', forwardingVerdict(facts.auditForwarding)],
    ['outgoing', outgoingVerdict(facts.destinations)],
  ])

/** A check without a verdict does not apply. */
function findings<Check>(rows: [Check, Verdict | null][]): SecurityFinding<Check>[] {
  return rows.flatMap(([check, result]) => (result === null ? [] : [{ check, ...result }]))
}
