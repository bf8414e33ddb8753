/** Reads a signed message (RFC 5652, SignedData). Loaded only where there is one: the library costs time and memory. */
import {
  Attribute,
  ContentInfo,
  id_contentType,
  id_data,
  id_messageDigest,
  id_signedData,
  SignedData,
} from '@peculiar/asn1-cms'
import {
  AsnArray,
  AsnConvert,
  AsnObjectIdentifierConverter,
  AsnType,
  AsnTypeTypes,
  OctetString,
} from '@peculiar/asn1-schema'

export interface SignedMessage {
  content: Buffer
  /** In DER. */
  certificates: Buffer[]
  /** Object identifiers of the digest and of the signature's method. */
  digest: string
  method: string
  signature: Buffer
  /** What is signed in place of the content, and the digest of the content in it. */
  attributes: { signed: Buffer; messageDigest: Buffer } | null
}

/** @throws Error when it is not one in DER, with its content and one signature */
export function readSignedMessage(der: Buffer): SignedMessage {
  const info = read(der, ContentInfo)
  if (info.contentType !== id_signedData) throw new Error('it has the wrong content type')
  const { encapContentInfo, certificates, signerInfos } = read(info.content, SignedData)
  const content = encapContentInfo.eContent?.single
  if (encapContentInfo.eContentType !== id_data || !content) throw new Error('it has no content')
  const [signer, another] = signerInfos
  if (!signer || another) throw new Error('it does not have exactly 1 signature')
  return {
    content: Buffer.from(content.buffer),
    certificates: [...(certificates ?? [])].map(({ certificate }) => written(certificate)),
    digest: signer.digestAlgorithm.algorithm,
    method: signer.signatureAlgorithm.algorithm,
    signature: Buffer.from(signer.signature.buffer),
    attributes: signer.signedAttrs ? attributesOf(signer.signedAttrs) : null,
  }
}

const written = (value: unknown) => Buffer.from(AsnConvert.serialize(value))

/**
 * The library takes BER and leaves out what it does not know. What is written again as the same bytes is DER and was read
 * whole, so that nothing can be in a message beside what is checked. It keeps indefinite lengths, up to the outermost one.
 */
function read<T>(bytes: Buffer | ArrayBuffer, type: new () => T): T {
  const given = Buffer.from(bytes as ArrayBuffer)
  const value = AsnConvert.parse(given, type)
  if (given[1] === 0x80 || !written(value).equals(given)) throw new Error('it is not in DER')
  return value
}

/** Stored under a context tag, signed as a SET (RFC 5652, section 5.4). */
class SignedAttributes extends AsnArray<Attribute> {}
AsnType({ type: AsnTypeTypes.Set, itemType: Attribute })(SignedAttributes)
const dataType = Buffer.from(AsnObjectIdentifierConverter.toASN(id_data).toBER())

function attributesOf(attributes: Attribute[]): SignedMessage['attributes'] {
  const valueIn = (type: string) => {
    const [found, another] = attributes.filter(({ attrType }) => attrType === type)
    if (found?.attrValues.length !== 1 || another) throw new Error(`it must have exactly 1 attribute ${type}`)
    return Buffer.from(found.attrValues[0] as ArrayBuffer)
  }
  if (!valueIn(id_contentType).equals(dataType)) throw new Error('its content type attribute is wrong')
  return {
    signed: written(new SignedAttributes(attributes)),
    messageDigest: Buffer.from(read(valueIn(id_messageDigest), OctetString).buffer),
  }
}
