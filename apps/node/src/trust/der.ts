/** Finds the fields of a certificate that Node's parser does not expose (RFC 5280, section 4.1). */
import type { X509Certificate } from 'node:crypto'
import { type AsnType, Constructed, fromBER, ObjectIdentifier, OctetString } from 'asn1js'

/** The tag class of the fields that ASN.1 writes as `[0]`, `[1]` and so on. */
export const contextClass = 3
const extensionsTag = 3

/** The elements inside `parent`; none if it is absent. */
export const childrenOf = (parent: AsnType | undefined): AsnType[] =>
  parent instanceof Constructed ? parent.valueBlock.value : []

export const childAt = (parent: AsnType | undefined, ...path: number[]): AsnType | undefined =>
  path.reduce((element, index) => childrenOf(element)[index], parent)

export const isTagged = ({ idBlock }: AsnType, tagNumber: number): boolean =>
  idBlock.tagClass === contextClass && idBlock.tagNumber === tagNumber

/** In dotted notation; empty if the element is not an OID. */
export const oidOf = (element: AsnType | undefined): string =>
  element instanceof ObjectIdentifier ? element.getValue() : ''

/** The value of an extension; undefined if the certificate lacks it. */
export function extensionOf({ raw }: X509Certificate, oid: string): AsnType | undefined {
  const extensions = childrenOf(childAt(fromBER(raw).result, 0)).find((each) => isTagged(each, extensionsTag))
  const extension = childrenOf(childAt(extensions, 0)).find((each) => oidOf(childAt(each, 0)) === oid)
  const value = childrenOf(extension).at(-1)
  return value instanceof OctetString ? fromBER(value.getValue()).result : undefined
}
