/** The configuration of single sign-on, and the audit events of refused sign-ins. */
import { type Handler, type Handlers, refuse } from '../applying.ts'
import { type OidcSetting, oidcSettingOf } from '../identities/oidc.ts'
import { storeSetting } from '../store-setting.ts'

const set: Handler<OidcSetting & { caFingerprints: string[] }> = (
  applying,
  { version, config, sealedSecret, caFingerprints },
  actor,
) => {
  const previous = oidcSettingOf(applying.directory)
  if (previous.version !== version)
    refuse('conflict', 'Someone else changed single sign-on; reload it and try again.')
  const { issuer, clientId, ...rest } =
    config ?? previous.config ?? refuse('not-found', 'Single sign-on is not set up.')
  const { nameClaim, groupsClaim, requiredGroup, mappings } = rest
  const isSecretChanged = sealedSecret !== previous.sealedSecret
  const roleMappings = mappings.filter(({ role }) => role !== undefined)
  applying.audit(actor, {
    action: config === null ? 'sso.removed' : 'sso.configured',
    target: 'facility',
    detail: {
      issuer,
      clientId,
      ...(config !== null && {
        caFingerprints,
        isSecretChanged,
        nameClaim,
        groupsClaim,
        requiredGroup,
        ...(config.idTokenOnly && { idTokenOnly: true }),
        ...(config.trustPromptLogin && { trustPromptLogin: true }),
        mappings: mappings.length,
        roles: [...new Set(roleMappings.map(({ role }) => role))],
      }),
    },
  })
  storeSetting(applying, 'oidc', { config, sealedSecret })
}

/** The provider authenticated a user whom the facility did not admit. */
const recordRefusal: Handler<{ name: string; reason: string }> = (applying, { name, reason }, actor) => {
  applying.audit(actor, {
    action: 'sso.refused',
    target: 'facility',
    outcome: 'refused',
    detail: { name, reason },
  })
}

export const oidcHandlers = {
  'oidc.set': { apply: set, by: 'person' },
  'oidc.recordRefusal': { apply: recordRefusal, by: 'stranger' },
} satisfies Handlers
