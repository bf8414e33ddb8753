/** Changes that the comparison reports and that are accepted. Keep each pattern as narrow as its reason. */
export interface Exception {
  /**
   * `security`: a deliberate break that closes a hole, announced under "Breaking" in CHANGELOG.md. No release after 0.4.0 has one.
   * `harmless`: no existing program is affected, which the comparison cannot prove.
   */
  kind: 'security' | 'harmless'
  /** The version that makes the change. Its own snapshot and later ones are compared without the exception. */
  since: string
  reason: string
  /** Matches the sentences of the failing test. */
  breaks: RegExp
}

export const exceptions: readonly Exception[] = [
  {
    kind: 'security',
    since: '0.2.0',
    reason: 'A stolen session must not be enough to gain rights, replace keys or erase data.',
    breaks:
      /^access (backups\.setKey|cluster\.(add|create|invite|recover|remove)|people\.(erase|setPassword|setRole)|settings\.update) now needs re-authentication/,
  },
  {
    kind: 'security',
    since: '0.2.0',
    reason: 'A new cluster member receives every message and key, so only owners admit one.',
    breaks:
      /^access cluster\.(add|create|invite|revokeInvitation) is no longer allowed for (installer|operator)/,
  },
  {
    kind: 'security',
    since: '0.2.0',
    reason: 'An invitation no longer yields the CA keys; voting members receive them over the peer link.',
    breaks: /^procedures cluster\.admit output \.(authority|interconnect) \.key became nullable/,
  },
  {
    kind: 'security',
    since: '0.2.0',
    reason: 'Control characters and direction marks in one-line texts can disguise the text around them.',
    breaks: /pattern=\^\[\^\\p\{Cc\}\\p\{Zl\}\\p\{Zp\}\\p\{Cs\}\\p\{Bidi_Control\}\\ufffd\]\*\$\.$/,
  },
  {
    kind: 'harmless',
    since: '0.2.0',
    reason: 'The name pattern is wider: it also accepts modifier letters and combining marks.',
    breaks:
      /to pattern=\^\[\\p\{Ll\}\\p\{Lo\}\\p\{Lm\}\\p\{N\}\]\[\\p\{Ll\}\\p\{Lo\}\\p\{Lm\}\\p\{M\}\\p\{N\}\._-\]\*\$\.$/,
  },
  {
    kind: 'harmless',
    since: '0.2.0',
    reason: 'In 0.1.0 the discovery service enforced the same limits after the schema.',
    breaks: /^procedures settings\.updateNode input \.discovery \.interfaces /,
  },
  {
    kind: 'harmless',
    since: '0.2.0',
    reason: 'Only the type changed: the token is still absent exactly when the caller asks for a cookie.',
    breaks: /^procedures auth\.(login|recover) output <token> \.token became optional/,
  },
  {
    kind: 'harmless',
    since: '0.2.0',
    reason: 'This happens only at an edge node during an outage, and 0.1.0 had no edge nodes.',
    breaks:
      /^commands (status --json output \.backups became nullable|tail --json output \.seq became optional)/,
  },
  {
    kind: 'harmless',
    since: '0.3.0',
    reason: 'These take every sequence number as before, and also the ID of a queued message.',
    breaks: /^commands ((delete|edit|pin) \(2\)|send --reply) no longer accepts integer/,
  },
  {
    kind: 'harmless',
    since: '0.3.0',
    reason: 'These link quotas were lifted, or merged into `lineCalls` and `allLineHour`.',
    breaks: /^limits rates line(Hour|Messages|Urgent|Past) was removed/,
  },
  {
    kind: 'harmless',
    since: '0.4.0',
    reason: 'A mail address may contain more characters, such as an apostrophe.',
    breaks: /^procedures alerts\.(saveRule|setRelay) input .* changed from pattern=\^\[\\w\.%\+=-\]\+@/,
  },
]
