/** The queries of a member's chat. The `facility` benchmark simulates them, and a browser test compares them with a real tab's. */
export const chatTraffic = {
  /** Asked once, after the page has loaded. */
  loaded: ['setup.state', 'ca.check'],
  /** Asked after each connect. */
  connected: ['alarms.list'],
  /** Subscribed while the page is open. */
  page: [
    'auth.me',
    'devices.mine',
    'notices.list',
    'messages.setAside',
    'alarmPolicy.templates',
    'duty.list',
    'duty.mine',
    'silences.list',
    'presence.states',
    'profiles.get',
  ],
  /** Subscribed while a conversation is open. */
  conversation: ['channels.get', 'profiles.get'],
} as const
