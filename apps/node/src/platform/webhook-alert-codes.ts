/** The rows of `alertCodes` for incoming and outgoing webhooks, and for their owners. */
export const webhookAlertCodes = [
  {
    codes: ['needs-owner:ID'],
    cause:
      'A person who was suspended, demoted or erased [owns](../operating/ownership.md) programs, delivery rules or outgoing connections. An alert if any of them is paused, otherwise a warning.',
    action: 'Take over or remove each of them.',
  },
  {
    codes: ['webhook-backlog-lost:NAME'],
    cause: 'Retention deleted messages that an outgoing webhook had not delivered.',
    action: 'Repair the webhook. Clears after 24 hours.',
  },
  {
    codes: ['webhook-outage', 'webhook-outage:NAME'],
    cause:
      'An edge node could neither queue nor forward a post, as during an [outage](../operating/edge-outages.md). Without a name (warning), it could not verify the token.',
    action: 'Check the sender for lost alarms, and replicate its channel at the site. Clears after 7 days.',
  },
  {
    codes: ['webhook-refused:NAME'],
    cause:
      "This node refused a program's [webhook or ntfy post](../operating/incoming-webhooks.md), or its API post because of a full disk.",
    action:
      'Fix the cause, and check the sender for lost alarms. Clears 5 minutes after the last refusal if a webhook or ntfy post has succeeded since, otherwise after 24 hours.',
  },
  {
    codes: ['webhook-skipped'],
    cause: 'The receiver of an outgoing webhook rejected a message 8 times.',
    action: "Read the receiver's log. Clears after 24 hours.",
  },
  {
    codes: ['webhook-stopped:NAME'],
    cause: "An outgoing webhook's program is suspended or was removed from a channel.",
    action: 'Undo that, or revoke its token. While it has other channels, a removal clears after 24 hours.',
  },
  {
    codes: ['webhook-stuck'],
    cause:
      'An [outgoing webhook](../operating/outgoing-webhooks.md) has had a backlog and no delivery for 1 minute. One that gets stuck while this alert is open also raises `webhook-stuck:NAME`.',
    action:
      "Check the receiver and its certificate; the leader's alert names the error. Revoke the token if the webhook is obsolete.",
  },
  {
    codes: ['webhook-unknown-token', 'webhook-unknown-token:ADDRESS'],
    cause:
      'This node refused a post with a revoked or unknown token. The first 5 senders have their own alert, and the rest share `:others`.',
    action: 'Give the sender a valid token, or stop it. Clears after 24 hours.',
  },
] as const
