import { HoldfastError } from '@holdfast/api/contract/errors'
import type { CourierApi, CourierImported } from '@holdfast/api/contract/local'
import type { Authority } from '../../../../data/authority.ts'
import { courierFile, courierKey, openCourier, writeCourier } from '../../../../edge/courier/courier-file.ts'
import { isRefusal, isUndecided, type StateFrame } from '../../../../edge/link/protocol.ts'
import { keptAuthorities } from '../../../../trust/files.ts'
import { notRoot, takeProof } from '../../../../trust/local-proof.ts'
import type { EdgeLinks } from '../link/edge-links.ts'

/** Home's part of a courier: takes in the file of an edge node, and puts the answer in its place. */
export function coreCourier(
  { folder, logger, disk, versionGuard }: Pick<Authority, 'folder' | 'logger' | 'disk' | 'versionGuard'>,
  edges: EdgeLinks,
): CourierApi {
  return {
    courierExport: async () => {
      throw new HoldfastError(
        'conflict',
        'A courier starts at an edge node. Export the file there, then import it here.',
      )
    },
    courierImport: async ({ proof }): Promise<CourierImported> => {
      if (!takeProof(folder.path, proof)) throw notRoot()
      const refusal = disk.refusal()
      if (refusal !== null) throw refusal
      const file = courierFile(folder.path)
      // One that was cut off while the CA was replaced has the key of before.
      const { header, key, frames } = await openCourier(file, ({ edge }) =>
        keptAuthorities(folder.path).map((authority) => courierKey(authority.key, edge)),
      )
      if (header.to !== 'home')
        throw new HoldfastError(
          'conflict',
          'This courier file is addressed to the edge node. Import it there.',
        )
      let [entries, refused] = [0, 0]
      async function* answers(): AsyncGenerator<StateFrame> {
        for await (const frame of edges.carried(header.edge, frames)) {
          for (const answer of frame.answers ?? []) {
            if (answer[0] <= 0 || isUndecided(answer)) continue
            entries += 1
            if (isRefusal(answer)) refused += 1
          }
          // A node that is too old cannot store the reply. It keeps its queue, and the core ignores the repeats.
          if (versionGuard.refusalOf(header.edge) === null) yield frame
        }
      }
      await writeCourier(file, { header: { ...header, to: 'edge' }, key }, answers())
      logger.info({ edge: header.edge, entries, refused }, 'imported a courier file from an edge node')
      const tooOld = versionGuard.refusalOf(header.edge)
      return { isHome: true, entries, refused, ...(tooOld !== null && { tooOld }) }
    },
  }
}
