/** How each system learns to trust the facility's CA, and how its own tools show the fingerprint of the file. */
import { paths } from '../../lib/paths.ts'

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
        text: 'Open PowerShell as administrator and enter:',
        command:
          'Import-Certificate "$HOME\\Downloads\\holdfast-ca.crt" -CertStoreLocation Cert:\\LocalMachine\\Root',
      },
      {
        text: 'Without administrator’s rights: open the file, choose Install Certificate, Current User, and the store Trusted Root Certification Authorities.',
      },
      { text: 'Restart the browser.' },
    ],
    many: {
      text: 'For all computers of a domain: Group Policy, Computer Configuration, Windows Settings, Security Settings, Public Key Policies, Trusted Root Certification Authorities.',
    },
  },
  mac: {
    title: 'macOS',
    file: crt,
    check: 'shasum -a 256 ~/Downloads/holdfast-ca.crt',
    steps: [
      {
        text: 'Open Terminal and enter:',
        command:
          'sudo security add-trusted-cert -d -r trustRoot -k /Library/Keychains/System.keychain ~/Downloads/holdfast-ca.crt',
      },
      { text: 'Restart the browser.' },
    ],
    many: { text: 'With a device management, distribute the profile for iPhone and iPad.' },
  },
  ios: {
    title: 'iPhone, iPad',
    file: { path: paths.caCertificate('mobileconfig'), name: 'holdfast-ca.mobileconfig' },
    steps: [
      { text: 'Download the profile in Safari, and allow it.' },
      {
        text: 'Open Settings, Profile Downloaded. Under More Details the certificate shows its fingerprint; then choose Install.',
      },
      { text: 'Open Settings, General, About, Certificate Trust Settings, and switch the CA on.' },
    ],
  },
  android: {
    title: 'Android',
    file: crt,
    steps: [
      {
        text: 'Open Settings, search for “CA certificate”, choose it and Install anyway, and pick the file in Downloads.',
      },
      {
        text: 'Settings, Trusted credentials, User shows the certificate with its fingerprint: remove it if that is another one.',
      },
    ],
  },
  debian: {
    title: 'Debian, Ubuntu',
    file: crt,
    check: 'sha256sum ~/Downloads/holdfast-ca.crt',
    steps: [
      {
        text: 'For programs:',
        command:
          'openssl x509 -in ~/Downloads/holdfast-ca.crt | sudo tee /usr/local/share/ca-certificates/holdfast-{id}.crt && sudo update-ca-certificates',
      },
      {
        text: 'For Chromium and Chrome, which have a list of their own (certutil is in libnss3-tools):',
        command:
          'mkdir -p ~/.pki/nssdb && certutil -d sql:$HOME/.pki/nssdb -A -t C,, -n holdfast-{id} -i ~/Downloads/holdfast-ca.crt',
      },
      { text: 'For Firefox, choose Firefox in the list above.' },
    ],
  },
  fedora: {
    title: 'Fedora, Red Hat',
    file: crt,
    check: 'sha256sum ~/Downloads/holdfast-ca.crt',
    steps: [
      {
        text: 'For programs, Firefox and Chromium:',
        command: 'sudo trust anchor ~/Downloads/holdfast-ca.crt',
      },
      { text: 'Restart the browser.' },
    ],
  },
  firefox: {
    title: 'Firefox',
    file: pem,
    steps: [
      {
        text: 'On Windows, macOS and Fedora it trusts what the system trusts. Elsewhere open Settings, search for “certificates”, and choose View Certificates, Authorities, Import.',
      },
      {
        text: 'View the certificate and compare its SHA-256, then tick “Trust this CA to identify websites”.',
      },
    ],
    many: {
      text: 'For all people of a computer: put the file into /usr/lib/mozilla/certificates, and this into /etc/firefox/policies/policies.json:',
      command: '{"policies": {"Certificates": {"Install": ["holdfast-ca.pem"]}}}',
    },
  },
  command: {
    title: 'holdfast',
    // The fingerprint of a PEM file is that of its first certificate, whatever stands behind it.
    file: crt,
    check: 'sha256sum holdfast-ca.crt',
    steps: [
      { text: 'Programs take it as PEM:', command: 'openssl x509 -in holdfast-ca.crt -out holdfast-ca.pem' },
      {
        text: 'The command shows the fingerprint when you sign in, and asks. A script names the file:',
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
