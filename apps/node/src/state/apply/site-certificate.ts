import type { CertificateView } from '@holdfast/api/contract/certificate'
import type { NodeText } from '@holdfast/api/contract/node-text'
import { type Applying, type Handler, type Handlers, refuse } from '../applying.ts'
import {
  type AcmeState,
  coreScope,
  type InstalledCertificate,
  type SiteCertificate,
} from '../site-certificate.ts'
import { siteCertificateOf } from '../site-names.ts'
import { storeSetting } from '../store-setting.ts'

type Scoped<Payload = unknown> = Handler<Payload & { scope: string }>

function update(applying: Applying, scope: string, change: Partial<SiteCertificate>): void {
  storeSetting(applying, `certificate:${scope}`, {
    ...siteCertificateOf(applying.directory, scope),
    ...change,
  })
}

const targetOf = (scope: string) => (scope === coreScope ? 'facility' : scope)

const detailOf = ({ source, names, issuer, fingerprint, notAfter }: CertificateView) => ({
  source,
  names,
  issuer,
  fingerprint,
  notAfter,
})

const request: Scoped<{ request: NonNullable<SiteCertificate['request']> }> = (applying, p, actor) => {
  update(applying, p.scope, { request: p.request })
  const { names, keyType } = p.request
  applying.audit(actor, {
    action: 'certificate.requested',
    target: targetOf(p.scope),
    detail: { names, keyType },
  })
}

/** Without `acmeId`, a user has imported the certificate, which turns ACME off. */
const install: Scoped<Omit<InstalledCertificate, 'at'> & { acmeId: string | null }> = (
  applying,
  { scope, view, chain, sealedKey, acmeId },
  actor,
) => {
  const { acme } = siteCertificateOf(applying.directory, scope)
  if (acmeId !== null && acmeId !== acme?.id) return refuse('conflict', 'The ACME settings have changed.')
  const omittedNames = acme?.config.names.filter((name) => !view.names.includes(name)) ?? []
  update(applying, scope, {
    installed: { view, chain, sealedKey, at: applying.at },
    acme: acme && acmeId !== null ? { ...acme, isPending: false, error: null, omittedNames } : null,
    ...(view.source === 'request' && { request: null }),
  })
  applying.audit(actor, { action: 'certificate.installed', target: targetOf(scope), detail: detailOf(view) })
}

const order: Scoped<{ acme: Omit<AcmeState, 'isPending' | 'error' | 'omittedNames'> }> = (
  applying,
  { scope, acme },
  actor,
) => {
  const previous = siteCertificateOf(applying.directory, scope).acme
  const omittedNames = acme.config.names.filter((name) => previous?.omittedNames.includes(name))
  update(applying, scope, { acme: { ...acme, isPending: true, error: null, omittedNames } })
  const { directoryUrl, names, challenge } = acme.config
  applying.audit(actor, {
    action: 'certificate.ordered',
    target: targetOf(scope),
    detail: { directoryUrl, names, challenge },
  })
}

const orderFailed: Scoped<{
  acmeId: string
  error: string
  errorText?: NodeText | undefined
  isHeld?: true | undefined
}> = (applying, { scope, acmeId, error, errorText, isHeld }) => {
  const { acme } = siteCertificateOf(applying.directory, scope)
  if (acme?.id === acmeId) update(applying, scope, { acme: { ...acme, error, errorText, isHeld } })
}

const remove: Scoped<{ requestOnly: boolean }> = (applying, { scope, requestOnly }, actor) => {
  update(applying, scope, requestOnly ? { request: null } : { installed: null, request: null, acme: null })
  applying.audit(actor, { action: 'certificate.removed', target: targetOf(scope), detail: { requestOnly } })
}

const delivered: Scoped<{ id: string | null }> = (applying, { scope, id }) => {
  update(applying, scope, { delivered: id })
}

/** A core node reports the certificate in its files, so that the others know its names. */
const reportFiles: Handler<{ node: string; view: CertificateView | null }> = (
  applying,
  { node, view },
  actor,
) => {
  const { nodes, settings } = applying.directory
  const others = Object.entries(settings.get('certificate.files')).filter(
    ([id]) => id !== node && nodes.has(id),
  )
  storeSetting(applying, 'certificate.files', {
    ...Object.fromEntries(others),
    ...(view && { [node]: view }),
  })
  if (view) applying.audit(actor, { action: 'certificate.installed', target: node, detail: detailOf(view) })
  else applying.audit(actor, { action: 'certificate.removed', target: node, detail: { source: 'files' } })
}

/** The oldest is forgotten first. An accepted CA matters only until its certificate is in service. */
const maxAnchors = 8

const acceptCa: Handler<{ anchor: string }> = (applying, { anchor }, actor) => {
  const others = applying.directory.settings.get('certificate.anchors').filter((each) => each !== anchor)
  storeSetting(applying, 'certificate.anchors', [...others, anchor].slice(-maxAnchors))
  applying.audit(actor, { action: 'certificate.accepted', target: 'facility', detail: { anchor } })
}

export const siteCertificateHandlers = {
  'certificate.request': { apply: request, by: 'person' },
  'certificate.install': { apply: install, by: 'node' },
  'certificate.order': { apply: order, by: 'person' },
  'certificate.orderFailed': { apply: orderFailed, by: 'node' },
  'certificate.remove': { apply: remove, by: 'person' },
  'certificate.acceptCa': { apply: acceptCa, by: 'person' },
  'certificate.delivered': { apply: delivered, by: 'node' },
  'certificate.reportFiles': { apply: reportFiles, by: 'node' },
} satisfies Handlers
