/** Debian's OpenLDAP server with test users. It needs no test runner, so browser tests and benchmarks can use it too. */
import { mkdirSync, mkdtempSync, rmSync, writeFileSync } from 'node:fs'
import { tmpdir } from 'node:os'
import { join } from 'node:path'
import { ldapConfig, ldapPresets } from '@holdfast/api/contract/ldap'
import { freePorts } from '../free-ports.ts'
import { type SiteCertificate, siteCertificate } from './site-ca.ts'
import {
  crewNames,
  type DirectoryUser,
  directoryUsers,
  runProgram,
  startServer,
  type TestDirectory,
} from './test-directory.ts'

const base = 'dc=hall,dc=internal'
const readerDn = `cn=reader,${base}`
const bindPassword = 'reads-only-2026'
/** The password policy's value for "until an administrator unlocks it". */
const lockedForever = '000001010000Z'
/** The password of every user in the group `crew`. */
export const crewPassword = 'Fjord-2026-crew'

export interface SlapdOptions {
  /** Number of additional users, who form the group `crew`. */
  crew?: number
  /** Validity of the server certificate; negative for an expired one. */
  certificateDays?: number
  /** False: the server has no certificate, and only `startTlsUrl` listens. */
  hasTls?: boolean
}

export interface Slapd extends TestDirectory {
  userDn(name: string): string
  addUser(user: DirectoryUser): Promise<void>
  removeUser(...names: string[]): Promise<void>
  /** Keeps `entryUUID` and the group memberships. */
  renameUser(name: string, newName: string): Promise<void>
  setDisabled(name: string, isDisabled: boolean): Promise<void>
  /** Replaces an attribute of a user, such as `userPassword` or `cn`. */
  setAttribute(name: string, attribute: string, value: string): Promise<void>
  /** Creates the group or replaces its members, which are DNs. */
  setGroup(name: string, members: readonly string[]): Promise<void>
  /** Applies LDIF as the administrator. Records without a `changetype` are added. */
  modify(ldif: string): Promise<void>
  /** Limits the entries that one search returns to the bind account, even with paging; null lifts the limit. */
  limitResults(count: number | null): Promise<void>
  /** Loads the initial entries into an empty database, which gives each a new `entryUUID`. */
  rebuild(): Promise<void>
  stop(): Promise<void>
  /** Starts again after `stop`, with the same data and ports. */
  start(): Promise<void>
}

const tlsSettings = ({ caFile, certFile, keyFile }: SiteCertificate) => `
TLSCACertificateFile ${caFile}
TLSCertificateFile ${certFile}
TLSCertificateKeyFile ${keyFile}
security simple_bind=128`

const settings = (folder: string, tls: string, totalLimit: number | null) => `
${['core', 'cosine', 'inetorgperson', 'nis'].map((name) => `include /etc/ldap/schema/${name}.schema`).join('\n')}
# From the Kerberos schema, which FreeIPA uses.
attributetype ( 2.16.840.1.113719.1.301.4.6.1 NAME 'krbPrincipalExpiration' SYNTAX 1.3.6.1.4.1.1466.115.121.1.24 )
modulepath /usr/lib/ldap
moduleload back_mdb
moduleload ppolicy
moduleload refint
${tls}
# As in Active Directory, a DN with an empty password binds anonymously and succeeds.
allow bind_anon_dn
sizelimit size.soft=500 size.hard=1000 size.prtotal=${totalLimit ?? 'unlimited'}
authz-regexp gidNumber=.*,cn=peercred,cn=external,cn=auth cn=admin,${base}
database mdb
suffix ${base}
rootdn cn=admin,${base}
directory ${join(folder, 'data')}
maxsize 268435456
dbnosync
index objectClass,uid,member,entryUUID eq
access to attrs=userPassword by anonymous auth by * none
access to * by users read by * none
overlay refint
refint_attributes member
overlay ppolicy
ppolicy_default cn=policy,${base}
`

const line = (name: string, value: string) => `${name}:: ${Buffer.from(value).toString('base64')}\n`
const userDn = (name: string) => `uid=${name},ou=people,${base}`
const groupDn = (name: string) => `cn=${name},ou=groups,${base}`

export const ldifEntry = (dn: string, attributes: Record<string, string | readonly string[]>): string =>
  `${line('dn', dn)}${Object.entries(attributes)
    .flatMap(([name, values]) => [values].flat().map((value) => line(name, value)))
    .join('')}\n`

export const ldifReplacement = (dn: string, attribute: string, values: readonly string[]): string =>
  `${line('dn', dn)}changetype: modify\nreplace: ${attribute}\n${values.map((value) => line(attribute, value)).join('')}\n`

const userEntry = ({ name, displayName, password, isDisabled }: DirectoryUser) =>
  ldifEntry(userDn(name), {
    objectClass: 'inetOrgPerson',
    uid: name,
    cn: displayName,
    sn: displayName,
    userPassword: password,
    ...(isDisabled && { pwdAccountLockedTime: lockedForever }),
  })

/** A `groupOfNames` cannot be empty, so the bind account stands in. */
const orPlaceholder = (members: readonly string[]) => (members.length > 0 ? members : [readerDn])

const groupEntry = (name: string, members: readonly string[]) =>
  ldifEntry(groupDn(name), { objectClass: 'groupOfNames', cn: name, member: orPlaceholder(members) })

function initialEntries(crew: readonly string[]): string {
  const users = Object.values(directoryUsers)
  return [
    ldifEntry(base, { objectClass: ['organization', 'dcObject'], o: 'Hall', dc: 'hall' }),
    ...['people', 'groups'].map((ou) =>
      ldifEntry(`ou=${ou},${base}`, { objectClass: 'organizationalUnit', ou }),
    ),
    ldifEntry(readerDn, {
      objectClass: ['organizationalRole', 'simpleSecurityObject'],
      cn: 'reader',
      userPassword: bindPassword,
    }),
    // OpenLDAP ignores `pwdAccountLockedTime` without a policy that locks.
    ldifEntry(`cn=policy,${base}`, {
      objectClass: ['organizationalRole', 'pwdPolicy'],
      cn: 'policy',
      pwdAttribute: 'userPassword',
      pwdLockout: 'TRUE',
      pwdMustChange: 'TRUE',
      // 3 years, with a warning throughout.
      pwdMaxAge: '94608000',
      pwdExpireWarning: '94607999',
    }),
    ...users.map(userEntry),
    ...crew.map((name) => userEntry({ name, displayName: name, password: crewPassword })),
    groupEntry(
      'watch',
      users.map(({ name }) => userDn(name)),
    ),
    groupEntry('officers', [groupDn('watch')]),
    groupEntry('crew', crew.map(userDn)),
  ].join('')
}

export async function startSlapd(options: SlapdOptions = {}): Promise<Slapd> {
  const { crew = 0, certificateDays = 1, hasTls = true } = options
  const folder = mkdtempSync(join(tmpdir(), 'holdfast-slapd-'))
  const certificate = siteCertificate(folder, 'localhost', certificateDays)
  const settingsFile = join(folder, 'slapd.conf')
  const configure = (totalLimit: number | null) =>
    writeFileSync(settingsFile, settings(folder, hasTls ? tlsSettings(certificate) : '', totalLimit))
  const load = async () => {
    rmSync(join(folder, 'data'), { recursive: true, force: true })
    mkdirSync(join(folder, 'data'))
    await runProgram('/usr/sbin/slapadd', ['-q', '-f', settingsFile], initialEntries(crewNames(crew)))
  }
  configure(null)
  await load()

  const [port = 0, tlsPort = 0] = await freePorts(2)
  const socket = `ldapi://${encodeURIComponent(join(folder, 'socket'))}`
  const urls = [socket, ...(hasTls ? [`ldaps://127.0.0.1:${tlsPort}`] : []), `ldap://127.0.0.1:${port}`]
  let kill = async () => {}
  const start = async () => {
    // With -d, slapd stays in the foreground.
    const args = ['-f', settingsFile, '-h', urls.join(' '), '-d', '0']
    kill = await startServer('/usr/sbin/slapd', args, { host: '127.0.0.1', port })
  }
  // The relax control allows writing `pwdAccountLockedTime`.
  const modify = (ldif: string) =>
    runProgram('ldapmodify', ['-a', '-Q', '-Y', 'EXTERNAL', '-H', socket, '-e', 'relax'], ldif)
  const groups = new Set(['watch', 'officers', 'crew'])
  await start()
  return {
    config: ldapConfig.parse({
      kind: 'openldap',
      ...ldapPresets.openldap,
      urls: [`ldaps://localhost:${tlsPort}`],
      ca: certificate.ca,
      bindDn: readerDn,
      userBase: `ou=people,${base}`,
      groupBase: `ou=groups,${base}`,
      syncMinutes: 0,
    }),
    bindPassword,
    startTlsUrl: `ldap://localhost:${port}`,
    caFile: certificate.caFile,
    userDn,
    groupDn,
    modify,
    addUser: (user) => modify(userEntry(user)),
    removeUser: (...names) =>
      modify(names.map((name) => `${line('dn', userDn(name))}changetype: delete\n\n`).join('')),
    renameUser: (name, newName) =>
      modify(
        `${line('dn', userDn(name))}changetype: modrdn\n${line('newrdn', `uid=${newName}`)}deleteoldrdn: 1\n`,
      ),
    setDisabled: (name, isDisabled) =>
      modify(ldifReplacement(userDn(name), 'pwdAccountLockedTime', isDisabled ? [lockedForever] : [])),
    setAttribute: (name, attribute, value) => modify(ldifReplacement(userDn(name), attribute, [value])),
    async setGroup(name, members) {
      await modify(
        groups.has(name)
          ? ldifReplacement(groupDn(name), 'member', orPlaceholder(members))
          : groupEntry(name, members),
      )
      groups.add(name)
    },
    async limitResults(count) {
      await kill()
      configure(count)
      await start()
    },
    async rebuild() {
      await kill()
      await load()
      await start()
    },
    start,
    stop: () => kill(),
    async [Symbol.asyncDispose]() {
      await kill()
      rmSync(folder, { recursive: true, force: true })
    },
  }
}
