/** A WebP file is a RIFF chunk that contains chunks: type, little-endian length, data and padding to an even length (RFC 9649, section 2). */
import { demand, Reader, uint, type Writer } from './bytes.ts'
import { orientationOnly } from './exif.ts'

const pixelChunks = ['VP8 ', 'VP8L', 'ALPH']
/** The flags of `VP8X` that announce other chunks. */
const [exifFlag, xmpFlag] = [0b1000, 0b0100]
const [featureBytes, frameHeaderBytes] = [10, 16]

export function cleanWebp(file: Uint8Array, out: Writer): void {
  const header = new Reader(file.subarray(4))
  const riff = new Reader(header.take(header.uint(4, true)))
  /** The length of a chunk is known only after its data is written. */
  const write = (type: string, writeData: () => void) => {
    out.write(type, uint(0, 4))
    const start = out.bytes.length
    writeData()
    const length = out.bytes.length - start
    out.bytes.set(uint(length, 4).reverse(), start - 4)
    if (length % 2 === 1) out.write('\0')
  }
  const copy = (type: string, data: Uint8Array) => write(type, () => out.write(data))
  write('RIFF', () => {
    out.write(riff.take(4))
    let features: Uint8Array | null = null
    let exif: Uint8Array | null | undefined
    for (const { type, data } of chunks(riff)) {
      if (pixelChunks.includes(type) || type === 'ICCP' || type === 'ANIM') copy(type, data)
      else if (type === 'EXIF' && exif === undefined) exif = orientationOnly(data)
      else if (type === 'VP8X') {
        demand(data.length === featureBytes && features === null, 'The header is damaged.')
        copy(type, data)
        features = out.bytes.subarray(-featureBytes)
      } else if (type === 'ANMF')
        write(type, () => {
          const frame = new Reader(data)
          out.write(frame.take(frameHeaderBytes))
          for (const inner of chunks(frame))
            if (pixelChunks.includes(inner.type)) copy(inner.type, inner.data)
        })
    }
    // Without `VP8X`, decoders read only the pixels.
    if (features === null) return
    features[0] = ((features[0] ?? 0) & ~(exifFlag | xmpFlag)) | (exif ? exifFlag : 0)
    if (exif) copy('EXIF', exif)
  })
}

function* chunks(reader: Reader): Generator<{ type: string; data: Uint8Array }> {
  while (reader.left > 0) {
    const type = reader.text(4)
    const data = reader.take(reader.uint(4, true))
    reader.skip(Math.min(data.length % 2, reader.left))
    yield { type, data }
  }
}
