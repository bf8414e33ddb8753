/** Walks DER that OpenSSL has already parsed. The ASN.1 libraries load lazily, so synchronous code cannot use them. */

export interface Element {
  tag: number
  content: Buffer
}

/** The elements inside `parent`; none if it is absent. */
export function childrenOf(parent: Pick<Element, 'content'> | undefined): Element[] {
  const elements: Element[] = []
  for (let rest = parent?.content ?? Buffer.alloc(0); rest.length >= 2; ) {
    const [tag = 0, first = 0] = rest
    const start = first < 0x80 ? 2 : 2 + (first & 0x7f)
    const length = first < 0x80 ? first : rest.subarray(2, start).reduce((sum, byte) => sum * 256 + byte, 0)
    elements.push({ tag, content: rest.subarray(start, start + length) })
    rest = rest.subarray(start + length)
  }
  return elements
}

export const childAt = (parent: Pick<Element, 'content'> | undefined, ...path: number[]) =>
  path.reduce((element, index) => childrenOf(element)[index], parent)

export const hexOf = (element: Pick<Element, 'content'> | undefined): string =>
  element?.content.toString('hex') ?? ''
