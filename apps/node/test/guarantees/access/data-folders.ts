/** Searches the raw bytes of both nodes' data folders for texts and names that have ended. */
import { readdirSync, readFileSync } from 'node:fs'
import { join, relative } from 'node:path'
import { setTimeout as sleep } from 'node:timers/promises'
import type { Facility } from './facility.ts'
import { storedMarkers } from './model.ts'
import { markersIn } from './reader.ts'

/** A hang guard. Write-ahead logs and the search index are purged in the background. */
const guardMs = 90_000
const leafPageTypes = [0x0a, 0x0d]

/**
 * SQLite overwrites a deleted row, but not the copy that moving it may have left between a leaf page's cell pointers and its cells
 * (docs/reference/security-controls.md). The offsets are from https://www.sqlite.org/fileformat2.html, sections 1.3 and 1.6.
 */
function withoutPageGaps(file: Buffer): Buffer {
  if (file.toString('latin1', 0, 15) !== 'SQLite format 3') return file
  const pageBytes = file.readUInt16BE(16)
  for (let page = pageBytes; page + pageBytes <= file.length; page += pageBytes) {
    if (!leafPageTypes.includes(file.readUInt8(page))) continue
    const [start, end] = [8 + 2 * file.readUInt16BE(page + 3), file.readUInt16BE(page + 5)]
    if (start < end && end <= pageBytes) file.fill(0, page + start, page + end)
  }
  return file
}

function readIfPresent(path: string): string {
  try {
    return withoutPageGaps(readFileSync(path)).toString('latin1')
  } catch (error) {
    if ((error as NodeJS.ErrnoException).code === 'ENOENT') return ''
    throw error
  }
}

function endedMarkersIn(f: Facility, place: 'core' | 'edge'): string[] {
  const { dataDir } = place === 'core' ? f.core : f.edge.node
  // Only the core has an audit log.
  const kept = new Set([...storedMarkers(f.model), ...(place === 'core' ? f.audited : [])])
  return readdirSync(dataDir, { recursive: true, withFileTypes: true })
    .filter((entry) => entry.isFile())
    .flatMap(({ parentPath, name }) => {
      const path = join(parentPath, name)
      const ended = markersIn(readIfPresent(path)).filter((marker) => !kept.has(marker))
      return ended.length === 0
        ? []
        : `remains: ${relative(dataDir, path)} at the ${place} has ${ended.join(', ')}`
    })
}

export async function searchDataFolders(f: Facility): Promise<void> {
  const deadline = performance.now() + guardMs
  const search = () => [...endedMarkersIn(f, 'core'), ...endedMarkersIn(f, 'edge')]
  while (search().length > 0 && performance.now() < deadline && f.violations.length === 0) await sleep(1000)
  f.violations.push(...search())
}
