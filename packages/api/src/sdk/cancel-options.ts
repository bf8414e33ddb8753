export interface CancelOptions {
  /** Gives up waiting. A message that was on its way may still be stored. */
  signal?: AbortSignal
}
