import { expect, test } from 'vitest'
import { accountState, serverError } from './problems.ts'

test.each([
  ['80090308: LdapErr: DSID-0C0903A9, comment: AcceptSecurityContext error, data 52e, v1db1', null],
  ['80090308: LdapErr: DSID-0C0903A9, comment: AcceptSecurityContext error, data 775, v1db1', 'locked'],
  ['Exceed password retry limit. Please try later.', 'locked'],
  ['Entry permanently locked.\n', 'locked'],
  ['Too many failed logins.\n', 'locked'],
])('the bind message %j means %s', (errorMessage, state) => {
  expect(accountState({ status: 49, errorMessage })).toBe(state)
})

test.each([
  ['busy\0', 'LDAP result 51: busy'],
  ['', 'LDAP result 51'],
])('a server error quotes the result and the diagnostic message %j', (errorMessage, detail) => {
  expect(serverError('ldaps://dc', { status: 51, errorMessage }).message).toBe(
    `ldaps://dc reported an error (${detail}). Check the server’s log.`,
  )
})
