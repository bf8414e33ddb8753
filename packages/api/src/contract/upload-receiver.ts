/** What a service provides to receive uploads of a purpose (uploads.ts). */
import type { Origin } from './calls.ts'

/** Authorises the upload of a backup, because nobody can sign in before set-up. */
export const setupCodeHeader = 'holdfast-setup-code'

/** Bytes of a file in one call between nodes; in base64 with its frame they stay below the limit of a call. */
export const callChunkBytes = 512 * 1024

export interface UploadSender {
  /** Empty if the request has none. */
  setupCode: string
  origin: Origin
}

export interface UploadReceiver {
  /** @returns the upload's ID */
  begin(size: number): Promise<string>
  progress(id: string): Promise<{ offset: number; size: number }>
  /** The bytes end within the upload's size, and are valid only until the promise settles. */
  append(id: string, offset: number, bytes: Uint8Array): Promise<void>
  cancel(id: string): Promise<void>
}

export interface ReceivesUploads {
  /** Called for each request, after the policy table has allowed it. @throws HoldfastError if the service refuses the sender */
  receiver(sender: UploadSender): UploadReceiver
}
