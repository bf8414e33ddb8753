/** How each system learns to trust the facility's CA, and how its own tools show the fingerprint of the file. */
import { t } from '@lingui/core/macro'
import { paths } from '../../../lib/paths.ts'

interface Step {
  text: string
  command?: string
}

export interface Guide {
  title: string
  file: { path: string; name: string }
  /** Shows the file's fingerprint, where the system has a tool for it. */
  check?: string
  steps: readonly Step[]
  /** For people who look after many machines. */
  many?: Step
}

const crt = { path: paths.caCertificate('crt'), name: 'holdfast-ca.crt' }
const pem = { path: paths.caCertificate('pem'), name: 'holdfast-ca.pem' }

export const guides = {
  windows: {
    title: 'Windows',
    file: crt,
    check: 'Get-FileHash "$HOME\\Downloads\\holdfast-ca.crt"',
    steps: [
      {
        text: t`Open PowerShell as administrator and enter:`,
        command:
          'Import-Certificate "$HOME\\Downloads\\holdfast-ca.crt" -CertStoreLocation Cert:\\LocalMachine\\Root',
      },
      {
        text: t`Without administrator rights: open the file, then choose Install Certificate > Current User and the store Trusted Root Certification Authorities.`,
      },
      { text: t`Restart the browser.` },
    ],
    many: {
      text: t`For all computers in a domain, use Group Policy: Computer Configuration > Windows Settings > Security Settings > Public Key Policies > Trusted Root Certification Authorities.`,
    },
  },
  mac: {
    title: 'macOS',
    file: crt,
    check: 'shasum -a 256 ~/Downloads/holdfast-ca.crt',
    steps: [
      {
        text: t`Open Terminal and enter:`,
        command:
          'sudo security add-trusted-cert -d -r trustRoot -k /Library/Keychains/System.keychain ~/Downloads/holdfast-ca.crt',
      },
      { text: t`Restart the browser.` },
    ],
    many: { text: t`With mobile device management (MDM), distribute the profile for iPhone and iPad.` },
  },
  ios: {
    title: 'iPhone, iPad',
    file: { path: paths.caCertificate('mobileconfig'), name: 'holdfast-ca.mobileconfig' },
    steps: [
      { text: t`Open this page in Safari and allow the profile to download.` },
      {
        text: t`Open Settings > Profile Downloaded. Compare the certificate’s fingerprint under More Details, then choose Install.`,
      },
      {
        text: t`Open Settings > General > About > Certificate Trust Settings, and turn on full trust for the CA.`,
      },
    ],
  },
  android: {
    title: 'Android',
    file: crt,
    steps: [
      {
        text: t`Open Settings, search for “CA certificate” and select it. Choose Install anyway, then select the file in Downloads.`,
      },
      {
        text: t`Open Settings > Trusted credentials > User and compare the certificate’s fingerprint. If it differs, remove the certificate.`,
      },
    ],
  },
  debian: {
    title: 'Debian, Ubuntu',
    file: crt,
    check: 'sha256sum ~/Downloads/holdfast-ca.crt',
    steps: [
      {
        text: t`For programs:`,
        command:
          'openssl x509 -in ~/Downloads/holdfast-ca.crt | sudo tee /usr/local/share/ca-certificates/holdfast-{id}.crt && sudo update-ca-certificates',
      },
      {
        text: t`For Chromium and Chrome, which have their own certificate store (certutil is in libnss3-tools):`,
        command:
          'mkdir -p ~/.pki/nssdb && certutil -d sql:$HOME/.pki/nssdb -A -t C,, -n holdfast-{id} -i ~/Downloads/holdfast-ca.crt',
      },
      { text: t`For Firefox, choose Firefox in the list above.` },
    ],
  },
  fedora: {
    title: 'Fedora, Red Hat',
    file: crt,
    check: 'sha256sum ~/Downloads/holdfast-ca.crt',
    steps: [
      {
        text: t`For programs, Firefox and Chromium:`,
        command: 'sudo trust anchor ~/Downloads/holdfast-ca.crt',
      },
      { text: t`Restart the browser.` },
    ],
  },
  firefox: {
    title: 'Firefox',
    file: pem,
    steps: [
      {
        text: t`On Windows, macOS and Fedora, Firefox uses the system’s certificate store. On other systems, open Settings, search for “certificates”, and choose View Certificates > Authorities > Import.`,
      },
      {
        text: t`View the certificate and compare its SHA-256 fingerprint, then tick “Trust this CA to identify websites”.`,
      },
    ],
    many: {
      text: t`For all users of a computer, copy the file to /usr/lib/mozilla/certificates and add this to /etc/firefox/policies/policies.json:`,
      command: '{"policies": {"Certificates": {"Install": ["holdfast-ca.pem"]}}}',
    },
  },
  command: {
    title: 'holdfast',
    // The fingerprint of a PEM file is that of its first certificate, whatever stands behind it.
    file: crt,
    check: 'sha256sum holdfast-ca.crt',
    steps: [
      {
        text: t`Convert it to PEM format for programs:`,
        command: 'openssl x509 -in holdfast-ca.crt -out holdfast-ca.pem',
      },
      {
        text: t`When you sign in, the command shows the fingerprint and asks you to confirm it. In a script, pass the file instead:`,
        command: 'holdfast login --url https://NODE --user NAME --password-file FILE --ca holdfast-ca.pem',
      },
    ],
  },
} as const satisfies Record<string, Guide>

/** A system keeps each CA under a name of its own: it may have that of another facility, or the one before. */
export const commandFor = (command: string, fingerprint: string): string =>
  command.replaceAll('{id}', fingerprint.replaceAll(':', '').slice(0, 8).toLowerCase())

export type System = keyof typeof guides
export const systems = Object.keys(guides) as System[]

/** The system of the browser that shows the page. */
export function systemOf(userAgent: string, touchPoints: number): System {
  if (/Android/.test(userAgent)) return 'android'
  // An iPad says that it is a Mac.
  if (/iPhone|iPad/.test(userAgent) || (/Macintosh/.test(userAgent) && touchPoints > 1)) return 'ios'
  if (/Macintosh/.test(userAgent)) return 'mac'
  if (/Windows/.test(userAgent)) return 'windows'
  if (/Fedora|Red Hat/.test(userAgent)) return 'fedora'
  return 'debian'
}
