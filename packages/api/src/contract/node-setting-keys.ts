/** The node's schema and the UI's labels are both total over these keys, so a setting without a label does not compile. */
export type NodeSettingKey =
  | 'backupDir'
  | 'beaconPort'
  | 'clamdSocket'
  | 'clusterAddress'
  | 'clusterNodes'
  | 'dataDir'
  | 'etcdPath'
  | 'etcdPort'
  | 'failover'
  | 'fileCacheMb'
  | 'gatewayCodeFile'
  | 'headersTimeoutMs'
  | 'host'
  | 'hstsSeconds'
  | 'logFormat'
  | 'logLevel'
  | 'maxConnections'
  | 'maxConnectionsPerAddress'
  | 'metricsTokenFile'
  | 'mqttPort'
  | 'peerPort'
  | 'port'
  | 'publicNames'
  | 'publicPort'
  | 'raftElectionMs'
  | 'raftHeartbeatMs'
  | 'raftPort'
  | 'requestTimeoutMs'
  | 'services'
  | 'setupFile'
  | 'shutdownDelayMs'
  | 'smtpPort'
  | 'snmpPort'
  | 'syslogPort'
  | 'tlsCertFile'
  | 'tlsKeyFile'
  | 'tlsNames'
  | 'trustedProxies'
  | 'uiDir'

/** In stored units. The UI checks them too, to report a range in the unit that it displays. */
export const settingRanges = {
  connections: { min: 1, max: 1_000_000 },
  fileCacheMb: { min: 0, max: 10_000_000 },
  hstsSeconds: { min: 0, max: 63_072_000 },
  raftElectionMs: { min: 50, max: 50_000 },
  raftHeartbeatMs: { min: 10, max: 5000 },
  /** Service managers and the chart kill a node after 60 s. */
  shutdownDelayMs: { min: 0, max: 30_000 },
  /** 1 hour is more than any slow link needs for 1 request. */
  timeoutMs: { min: 1000, max: 3_600_000 },
}
