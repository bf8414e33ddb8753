/** The queries of a member's chat. The `facility` benchmark simulates them, and a browser test compares them with a real tab's. */
export const chatTraffic = {
  /** Asked after each connect. */
  connected: ['alarms.list'],
  /** Subscribed while the page is open. */
  page: [
    'auth.me',
    'setup.state',
    'ca.check',
    'devices.mine',
    'notices.list',
    'messages.setAside',
    'alarmPolicy.templates',
    'duty.list',
    'duty.mine',
    'silences.list',
    'alarms.faults',
    'presence.states',
    'profiles.get',
  ],
  /** Subscribed while a conversation is open. */
  conversation: ['channels.membership', 'messages.marks', 'profiles.get'],
} as const
