import type { Part } from '../../../data/part.ts'
import type { StateView } from '../../../data/state-view.ts'

/** The reader and search threads, and the search index, which is told when it is behind. */
export function indexPart({ reader, searcher, disk }: Pick<StateView, 'reader' | 'searcher' | 'disk'>): Part {
  // The index would use the reserve, which is for signing in and for revoking.
  disk.onChange((level) => searcher.pauseIndex(level === 'full'))
  return {
    name: 'index',
    // After a failure, `start` tries again and reports the error.
    prepare: () => void searcher.start().catch(() => {}),
    start: () => searcher.start(),
    jobs: searcher.jobs,
    committed: {
      entries: (all) => {
        for (const { count, channelNo } of all) searcher.entriesStored(count, channelNo)
      },
      messages: (all) => searcher.entriesStored(all.length),
      expired: (all) => searcher.entriesStored(all.length),
    },
    async stop() {
      await Promise.all([reader.stop(), searcher.stop()])
    },
  }
}
