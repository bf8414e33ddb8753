/** The parts of the latest release's interface that this version changes on purpose. Empty this list when you record a new release. */
export interface Break {
  /** Matches the sentences of the failing test. Keep it as narrow as the change. */
  pattern: RegExp
  /** A quotation of the step in CHANGELOG.md that tells the authors of programs what to change. */
  changelog: string
}

export const breaks: readonly Break[] = [
  {
    pattern:
      /^(commands pager (add|list) --json|procedures pagers\.add) output \.sites \[\] \.needsUpdate was removed/,
    changelog: '`sites` no longer have `needsUpdate`',
  },
  {
    pattern: /^commands security report --json .* no longer has the value "unsupported"/,
    changelog: 'no longer has the node state `unsupported`',
  },
  {
    pattern: /^(frames server|sdk client).* \.last \.source was removed/,
    changelog: '`last` no longer has the optional field `source`',
  },
  {
    pattern: /^(commands acks --json|procedures alarms\.recipients) output .* \.silenced was removed/,
    changelog: 'no longer have the optional field `silenced`',
  },
  {
    pattern: /^commands edge users --json output \.status no longer has the value "needs-update"/,
    changelog: 'no longer has the status `needs-update`',
  },
  {
    pattern:
      /^(routes \/trpc|limits (httpBounds (trpc\w+|subscriptionsPerSocket)|shares liveSockets)) was removed/,
    changelog: 'The WebSocket at `/trpc` is gone',
  },
]
