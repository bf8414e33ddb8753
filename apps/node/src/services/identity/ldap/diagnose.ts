/** The connection test, which takes the steps of a sign-in and a sync one at a time. */
import type { LdapConfig, LdapStepName, LdapTestResult, LdapUser } from '@holdfast/api/contract/ldap'
import { firstValue } from './dn.ts'
import { LdapError, ldapError } from './ldap-error.ts'
import { LdapSession, type SessionOptions } from './session.ts'

type Report = Omit<LdapTestResult, 'node'>
/** Each returns its finding or throws `LdapError`. */
type Checks = Partial<Record<LdapStepName, () => Promise<string>>>

const count = (number: number, noun: string) =>
  `${number.toLocaleString('en')} ${noun}${number === 1 ? '' : 's'}`

export async function diagnose(options: SessionOptions, userName?: string): Promise<Report> {
  const report: Report = { steps: [], problem: null, user: null }
  const run = async ({ connection: { url } }: LdapSession, checks: Checks): Promise<boolean> => {
    for (const [step, check] of Object.entries(checks) as [LdapStepName, () => Promise<string>][]) {
      try {
        report.steps.push({ step, url, message: await check(), problem: null })
      } catch (error) {
        if (!(error instanceof LdapError)) throw error
        report.steps.push({ step, url, message: error.message, problem: error.problem.code })
        report.problem ??= error.problem
        return false
      }
    }
    return true
  }
  let hasRead = false
  for (const url of options.config.urls) {
    using session = new LdapSession(url, options)
    if (!(await run(session, connectionChecks(session, options.config))) || hasRead) continue
    hasRead = true
    if (!(await run(session, contentChecks(session, options.config))) || userName === undefined) continue
    await run(session, {
      user: async () => {
        report.user = await session.find(userName)
        return describeUser(report.user, userName, options.config)
      },
    })
  }
  return report
}

function connectionChecks(session: LdapSession, config: LdapConfig): Checks {
  const { connection } = session
  return {
    connect: async () => {
      await connection.connect()
      return `Connected to ${connection.url}.`
    },
    tls: async () => {
      const version = (await connection.secure()).replace('v', ' ')
      return `${connection.usesStartTls ? 'StartTLS' : 'LDAPS'} uses ${version}, and the certificate is valid.`
    },
    bind: async () => {
      await session.bind()
      return `Authenticated as ${config.bindDn}.`
    },
  }
}

function contentChecks(session: LdapSession, config: LdapConfig): Checks {
  let entries: Awaited<ReturnType<LdapSession['userEntries']>> = []
  return {
    users: async () => {
      entries = await session.userEntries()
      return `Found ${count(entries.length, 'user')} in ${config.userBase}.`
    },
    groups: async () => {
      const { groups, hasMore } = await session.groups.search('')
      const found = `Found ${hasMore ? 'more than ' : ''}${count(groups.length, 'group')} in ${config.groupBase ?? config.userBase}.`
      if (config.mappings.length === 0) return found
      const members = (await session.withGroups(entries)).filter((user) => user.groups.length > 0)
      return `${found} The mapped groups contain ${count(members.length, 'user')}.`
    },
  }
}

function describeUser(user: LdapUser | null, name: string, config: LdapConfig): string {
  if (user === null)
    throw ldapError(
      'user-not-found',
      `No user in ${config.userBase} has the ${config.nameAttribute} ${name}. Check the name, the user base and the user filter.`,
    )
  const groups = user.groups.map(firstValue).join(', ') || 'none'
  return `${user.name} (${user.displayName}) is ${user.isDisabled ? 'disabled' : 'enabled'}. DN: ${user.dn}. Mapped groups: ${groups}.`
}
