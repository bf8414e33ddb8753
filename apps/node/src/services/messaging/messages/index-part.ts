import type { Part } from '../../../data/part.ts'
import type { StateView } from '../../../data/state-view.ts'

/** The reader thread, and its search index, which is told when it is behind. */
export function indexPart({ reader, disk }: Pick<StateView, 'reader' | 'disk'>): Part {
  // The index would use the reserve, which is for signing in and for revoking.
  disk.onChange((level) => reader.pauseIndex(level === 'full'))
  return {
    name: 'index',
    // After a failure, `start` tries again and reports the error.
    prepare: () => void reader.start().catch(() => {}),
    start: () => reader.start(),
    jobs: reader.jobs,
    committed: {
      entries: (all) => {
        for (const { count, channelNo } of all) reader.entriesStored(count, channelNo)
      },
      messages: (all) => reader.entriesStored(all.length),
      expired: (all) => reader.entriesStored(all.length),
    },
    stop: () => reader.stop(),
  }
}
