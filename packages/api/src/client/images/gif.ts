/** A GIF file is a header and a sequence of images and extensions, each of which ends in sub-blocks (GIF89a, sections 15 to 27). */
import { demand, Reader, startsWith, type Writer } from './bytes.ts'

const [extension, image, trailer] = [0x21, 0x2c, 0x3b]
/** How the allowed extensions begin: delay and transparency, 2 kinds of loop count, and the colour profile. */
const allowed = ['!\xf9\x04', '!\xff\x0bNETSCAPE2.0', '!\xff\x0bANIMEXTS1.0', '!\xff\x0bICCRGBG1012']

export function cleanGif(file: Uint8Array, out: Writer): void {
  const reader = new Reader(file)
  reader.skip(10)
  reader.skip(2 + colourTableBytes(reader.uint(1)))
  out.write(reader.since(0))
  for (;;) {
    const start = reader.at
    const introducer = reader.uint(1)
    if (introducer === trailer) break
    demand(introducer === image || introducer === extension, 'The file has an unknown block.')
    if (introducer === image) {
      reader.skip(8)
      reader.skip(colourTableBytes(reader.uint(1)))
    }
    // An image's code size, or an extension's label.
    reader.skip(1)
    for (let length = reader.uint(1); length > 0; length = reader.uint(1)) reader.skip(length)
    const block = reader.since(start)
    if (introducer === image || allowed.some((prefix) => startsWith(block, prefix))) out.write(block)
  }
  out.write(Uint8Array.of(trailer))
}

const colourTableBytes = (flags: number) => (flags & 0x80 ? 3 * 2 ** ((flags & 7) + 1) : 0)
