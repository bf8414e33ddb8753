import { open } from 'node:fs/promises'

/** Changes one byte of a file. A fixed value would now and then be the one that is there. */
export async function flipBit(path: string, position: number): Promise<void> {
  await using file = await open(path, 'r+')
  const { buffer } = await file.read(Buffer.alloc(1), 0, 1, position)
  await file.write(Buffer.of(buffer.readUInt8() ^ 1), 0, 1, position)
}
