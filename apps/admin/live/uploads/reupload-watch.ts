import type { Uploads } from './uploads.ts'

/** Notices that a message's files are uploaded again after a failover. The message must then carry their new IDs. */
export class ReuploadWatch {
  hasBegun = false
  stop = (): void => {}

  start(uploads: Uploads, messageId: string, onBegin: () => void): void {
    this.stop = uploads.subscribe(() => {
      this.hasBegun ||= uploads.at(messageId).some((file) => file.id === null)
      if (this.hasBegun) onBegin()
    })
  }
}
