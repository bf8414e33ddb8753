/** A large file that comes in parts, one after the other, and may go on after a break. */
import { statSync } from 'node:fs'
import { mkdir, open } from 'node:fs/promises'
import { dirname } from 'node:path'
import { HoldfastError } from '@holdfast/api/contract/errors'

const ownerOnlyFile = 0o600
const ownerOnlyFolder = 0o700

/** Bytes of a file that are here; 0 without it. */
export function bytesOf(path: string): number {
  return statSync(path, { throwIfNoEntry: false })?.size ?? 0
}

/**
 * Adds bytes at the end; 0 begins a file that the caller has removed.
 * @param what the file, for people: "backup"
 * @returns the bytes that are here then
 * @throws HoldfastError `conflict` when the bytes do not follow those that are here, `disk-full`
 */
export async function appendPart(
  path: string,
  { offset, bytes, what }: { offset: number; bytes: Uint8Array; what: string },
): Promise<number> {
  const there = bytesOf(path)
  if (there !== offset)
    throw new HoldfastError(
      'conflict',
      `The node has ${there} bytes of the ${what}: resume at that offset, or restart at 0.`,
    )
  try {
    await mkdir(dirname(path), { recursive: true, mode: ownerOnlyFolder })
    await using file = await open(path, 'a', ownerOnlyFile)
    await file.writeFile(bytes)
    return offset + bytes.length
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOSPC')
      throw new HoldfastError(
        'disk-full',
        `The disk has no space for the ${what}: free some space, or use a USB stick.`,
      )
    throw error
  }
}
