/** Payloads of the identity commands, for property tests. */
import * as fc from 'fast-check'
import { line, pick } from '../value-fixture.ts'

const personId = pick('p', 6)
const provider = fc.constantFrom('ldap', 'oidc')
const subject = fc.constantFrom('s1', 's2', 's3')
const name = fc.constantFrom('anna', 'ben', 'cleo')
const role = fc.constantFrom('member', 'operator')
const groups = fc.uniqueArray(pick('g', 3), { maxLength: 2 })
const account = { personId, subject, loginName: name, displayName: line, role, addGroups: groups }
const change = fc.oneof(
  fc.record({ kind: fc.constant('create'), ...account, name, look: name }),
  fc.record({ kind: fc.constant('update'), ...account, removeGroups: groups, reactivate: fc.constant(true) }),
  fc.record({ kind: fc.constant('suspend'), personId, reason: fc.constantFrom('disabled', 'removed') }),
)

export const identityPayloads = {
  'identity.provision': fc.record({ provider, changes: fc.array(change, { maxLength: 4 }) }),
  'identity.link': fc.record({
    provider,
    links: fc.array(fc.record({ personId, subject: fc.option(subject), name }), { maxLength: 3 }),
    keepDevices: fc.boolean(),
  }),
  'identity.unlink': fc.record({ personId, provider, keepDevices: fc.boolean() }),
  'identity.reconnect': fc.record({
    links: fc.array(fc.record({ personId, subject, name }), { maxLength: 3 }),
  }),
  'identity.signedIn': fc.record({ personId, provider, cachedHash: fc.option(line) }),
  'identity.dropCachedPassword': fc.record({ personId }),
}
