/** Chooses the names for which a certificate is served. */

import { X509Certificate } from 'node:crypto'
import { type CertificateView, certificateLimits } from '@holdfast/api/contract/certificate'
import { asciiHostName, hostOf } from '@holdfast/api/contract/domain'
import { msg } from '@holdfast/api/contract/node-text'
import type { Config } from '../../../config/config.ts'
import type { StateView } from '../../../data/state-view.ts'
import { coreScope } from '../../../state/site-certificate.ts'
import { coreSiteNames, reservedNames, siteCertificateOf } from '../../../state/site-names.ts'
import { quote } from '../../../trust/certificate-problem.ts'
import { hostnamesOf } from '../../../trust/certificates.ts'
import { refusal } from './refusal.ts'

export interface NameRules {
  /** Never served. */
  reserved: readonly string[]
  /** Served by the facility's CA. Programs may pin that CA, so only an explicit choice replaces it. */
  facility: readonly string[]
  /** The certificate must not even be valid for these: the core's names, for an edge node's certificate. */
  forbidden: readonly string[]
  /** For the core's certificate: the name of an edge node whose certificate is valid for a new name. */
  edgeCovering?: (name: string) => string | undefined
}

export type NameContext = Pick<StateView, 'directory' | 'folder'> & { config: Pick<Config, 'clusterAddress'> }

export function nameRules({ directory, folder, config }: NameContext, scope = coreScope): NameRules {
  const { node, domain: inDomain, former } = folder.trust
  const domain = directory.settings.get('domain')
  const hostsOf = (nodes: Iterable<{ name: string }>) =>
    domain === null ? [] : [...nodes].map(({ name }) => hostOf(name, domain))
  const ofCore = [
    ...[node, inDomain, former].flatMap((pair) => (pair ? hostnamesOf(pair.certificate) : [])),
    ...hostsOf(directory.nodes.values()),
  ]
  // A name in service stays, or its renewal would fail and the certificate would expire.
  const edgeCovering = (name: string) =>
    scope !== coreScope || coreSiteNames(directory).includes(name)
      ? undefined
      : [...directory.edges.values()].find(({ id }) => {
          const { installed } = siteCertificateOf(directory, id)
          return installed !== null && isValidFor(new X509Certificate(installed.chain), name)
        })?.name
  return {
    edgeCovering,
    reserved: [
      ...reservedNames(directory),
      ...(config.clusterAddress === null ? [] : [config.clusterAddress]),
    ],
    facility: [...ofCore, ...hostsOf(directory.edges.values())],
    forbidden:
      scope === coreScope
        ? []
        : [...coreSiteNames(directory), ...ofCore].filter((name) => name !== 'localhost'),
  }
}

const isValidFor = (leaf: X509Certificate, name: string): boolean =>
  leaf.checkHost(name, { subject: 'never', partialWildcards: false }) !== undefined

export function checkNames(names: readonly string[], rules: NameRules): void {
  const reserved = names.find((name) => rules.reserved.includes(name))
  if (reserved !== undefined)
    throw refusal(
      msg`The name ${reserved} must keep the facility’s certificate, because nodes and the trust page rely on it. Use another name.`,
    )
  refuseForbidden(names.find((name) => rules.forbidden.includes(name)))
  for (const name of names) {
    const edge = rules.edgeCovering?.(name)
    if (edge !== undefined)
      throw refusal(
        msg`The certificate of the edge node ${edge} is valid for ${name}, so the core cannot use that name. Use another name, or replace that certificate first.`,
      )
  }
}

function refuseForbidden(name: string | undefined): void {
  if (name !== undefined)
    throw refusal(msg`An edge node’s certificate must not be valid for the core’s name ${name}.`)
}

/** Without `chosen`, the previous names stay, and the names that are new in the certificate are added. */
export function chooseNames(
  leaf: X509Certificate,
  rules: NameRules,
  chosen: readonly string[] | undefined,
  previous: CertificateView | undefined,
): Pick<CertificateView, 'names' | 'unusedNames' | 'replacedNames'> {
  const listed = [...new Set(hostnamesOf(leaf.toString()).map((name) => name.toLowerCase()))]
  if (listed.length === 0)
    throw refusal(
      msg`The certificate has no DNS name in its subject alternative names, which browsers require.`,
    )
  const covers = (name: string) => isValidFor(leaf, name)
  refuseForbidden(rules.forbidden.find(covers))
  const excluded = [...rules.reserved, ...rules.facility, ...(previous?.unusedNames ?? [])]
  const added = listed.filter((name) => asciiHostName(name) === name && !excluded.includes(name))
  const kept = previous?.names.filter((name) => !rules.reserved.includes(name)) ?? []
  const names = [...new Set(chosen ?? [...kept, ...added])]
  const missing = names.find((name) => !covers(name))
  const shown = quote(listed.join(', '))
  if (missing !== undefined)
    throw refusal(
      msg`The certificate is for ${shown}, not for the name ${missing}. Use another certificate, or specify the names to serve.`,
    )
  if (names.length === 0 && listed.some((name) => name.startsWith('*')))
    throw refusal(msg`The certificate is for ${shown}. Specify the names to serve under the wildcard.`)
  if (names.length === 0) {
    if (listed.every((name) => rules.reserved.includes(name))) checkNames(listed, rules)
    throw refusal(
      msg`The facility’s CA already serves ${shown}. Pagers and programs that trust only that CA could no longer connect there. Use an additional name, or confirm by specifying the names to serve.`,
    )
  }
  if (names.length > certificateLimits.names)
    throw refusal(
      msg`The certificate has more than ${certificateLimits.names} names. Specify the names to serve.`,
    )
  checkNames(names, rules)
  return {
    names,
    unusedNames: listed.filter((name) => !names.includes(name)),
    replacedNames: names.filter((name) => rules.facility.includes(name)),
  }
}
